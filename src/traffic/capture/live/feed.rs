//! A live capture whose packets come from this process, and must never wait.
//!
//! The proxy drops packets instead. They have no bare ACKs and no handshake time, so no detector
//! needs to know that they are made up.

use std::io::{self, Read};
use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use parking_lot::Mutex;

use super::batching::BatchingReader;
use super::copy_file::{CopyFile, CopyOptions};
use super::queue::{self, QueueWriter};
use super::{LiveCapture, LiveMonitor, LiveSource, LiveStatus, POLL_INTERVAL, pump};
use crate::traffic::capture::{CaptureWriter, Format, LinkType, Packet, WriterProfile};

/// How long a warning is shown, and not repeated.
const WARNING_LIFETIME: Duration = Duration::from_secs(30);

const MAX_WARNINGS: usize = 32;

/// A line for each broker of a large cluster.
const MAX_INFORMATION: usize = 1024;

type EndHook = Box<dyn Fn() + Send + Sync>;

/// Takes packets and warnings from any thread.
pub(crate) struct PacketFeed {
    link: LinkType,
    /// The wall clock at one instant. Later times follow the monotonic clock.
    start: (i64, Instant),
    writer: Arc<Mutex<CaptureWriter<QueueWriter>>>,
    queue: QueueWriter,
    monitor: LiveMonitor,
    end_hook: Arc<OnceLock<EndHook>>,
}

impl PacketFeed {
    /// Starts a capture of packets of type `link`. The reader yields it as pcapng.
    pub(crate) fn start(
        (source, link): (LiveSource, LinkType),
        copy: Option<CopyOptions<'_>>,
        duration: Option<Duration>,
    ) -> io::Result<(PacketFeed, LiveCapture, Box<dyn Read + Send>)> {
        let copy = copy.map(CopyFile::create).transpose()?;
        let ((queue, packets), (spool, reader)) = (queue::new(), queue::new());
        let mut profile = WriterProfile::default().prefer(Format::Pcapng);
        profile.observe(&Packet::made_up(0, link, &[]));
        let writer = Arc::new(Mutex::new(CaptureWriter::new(queue.clone(), profile, &[])?));
        let monitor = LiveMonitor(Arc::new(Mutex::new(LiveStatus::new(source))));
        let packets = BatchingReader::of_queue(packets);
        let (reader, pump): (Box<dyn Read + Send>, _) = match copy {
            None => (Box::new(packets), None),
            copy => (Box::new(reader), Some(pump::spawn(packets, &spool, copy, &monitor))),
        };
        let deadline = duration.and_then(|it| Instant::now().checked_add(it));
        let (own_monitor, own_writer) = (monitor.clone(), Arc::clone(&writer));
        let end_hook: Arc<OnceLock<EndHook>> = Arc::default();
        let own_end_hook = Arc::clone(&end_hook);
        let supervisor = thread::spawn(move || {
            while !own_monitor.lock().is_stopping
                && deadline.is_none_or(|deadline| Instant::now() < deadline)
                && pump.as_ref().is_none_or(|pump| !pump.is_finished())
            {
                thread::sleep(POLL_INTERVAL);
                let warnings = &mut own_monitor.lock().warnings;
                warnings.retain(|(time, _)| time.elapsed() < WARNING_LIFETIME);
            }
            own_monitor.stop();
            spool.drain();
            if let Some(hook) = own_end_hook.get() {
                hook();
            }
            let n_dropped = own_monitor.lock().n_dropped.unwrap_or(0);
            let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
            // The lock is free only between two blocks.
            let mut writer = own_writer.lock();
            let _ = writer.drops(now.as_nanos() as i64, n_dropped);
            writer.output().close();
            drop(writer);
            let _ = pump.map(thread::JoinHandle::join);
            own_monitor.lock().has_ended = true;
        });
        let capture = LiveCapture { monitor: monitor.clone(), supervisor: Some(supervisor) };
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        let feed = PacketFeed {
            link,
            start: (now.as_nanos() as i64, Instant::now()),
            writer,
            queue,
            monitor,
            end_hook,
        };
        Ok((feed, capture, reader))
    }

    /// Sets the one function that runs when the capture ends. It can still add packets.
    pub(crate) fn before_end(&self, hook: impl Fn() + Send + Sync + 'static) {
        self.end_hook.get_or_init(|| Box::new(hook));
    }

    /// Whether the next packet has to be left out, in which case it is counted.
    pub(crate) fn drops_packet(&self) -> bool {
        let is_full = self.queue.is_full();
        if is_full {
            *self.monitor.lock().n_dropped.get_or_insert(0) += 1;
        }
        is_full
    }

    /// Adds packets with the current time.
    pub(crate) fn add(&self, packets: &[Vec<u8>]) {
        self.monitor.lock().last_delivery = Instant::now();
        let mut writer = self.writer.lock();
        let time = self.start.0 + self.start.1.elapsed().as_nanos() as i64;
        for bytes in packets {
            // Writing to the queue cannot fail.
            let _ = writer.packet(&Packet::made_up(time, self.link, bytes));
        }
    }

    pub(crate) fn add_host(&self, address: IpAddr, name: &str) {
        let _ = self.writer.lock().host(address, name);
    }

    /// Gives the user a line of information, once.
    pub(crate) fn inform(&self, text: String) {
        let lines = &mut self.monitor.lock().information;
        if lines.len() < MAX_INFORMATION && !lines.contains(&text) {
            lines.push(text);
        }
    }

    /// Warns the user, unless that has just been done. Clients retry several times a second.
    pub(crate) fn warn(&self, text: String) {
        let mut status = self.monitor.lock();
        let is_new = status.warnings.iter().all(|(_, earlier)| *earlier != text);
        if is_new && status.warnings.len() < MAX_WARNINGS {
            status.warnings.push((Instant::now(), text));
            status.n_warnings += 1;
        }
    }
}
