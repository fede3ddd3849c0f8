//! A live capture whose packets come from this process, and must never wait.

use std::io;
use std::net::IpAddr;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use super::batching::BatchingReader;
use super::copy_file::{CopyFile, CopyOptions};
use super::queue::{self, QueueReader, QueueWriter};
use super::{LiveCapture, LiveMonitor, LiveSource, LiveStatus, POLL_INTERVAL, pump};
use crate::traffic::capture::{CaptureWriter, Format, LinkType, Packet, WriterProfile};

/// How long a warning is shown, and not repeated.
const WARNING_LIFETIME: Duration = Duration::from_secs(30);

const MAX_WARNINGS: usize = 32;

/// Takes packets and warnings from any thread.
pub(crate) struct PacketFeed {
    link: LinkType,
    /// The wall clock at one instant. Later times follow the monotonic clock.
    start: (i64, Instant),
    writer: Mutex<CaptureWriter<Vec<u8>>>,
    queue: QueueWriter,
    monitor: LiveMonitor,
}

impl PacketFeed {
    /// Starts a capture of packets of type `link`. The reader yields it as pcapng.
    pub(crate) fn start(
        (source, link): (LiveSource, LinkType),
        copy: Option<CopyOptions<'_>>,
        duration: Option<Duration>,
    ) -> io::Result<(PacketFeed, LiveCapture, QueueReader)> {
        let copy = copy.map(CopyFile::create).transpose()?;
        let ((queue, packets), (spool, reader)) = (queue::new(), queue::new());
        let mut profile = WriterProfile::default().prefer(Format::Pcapng);
        profile.observe(&Packet::made_up(0, link, &[]));
        let mut writer = CaptureWriter::new(Vec::new(), profile, &[])?;
        queue.push(writer.output());
        writer.output().clear();
        let monitor = LiveMonitor(Arc::new(Mutex::new(LiveStatus::new(source))));
        let pump = pump::spawn(BatchingReader::of_queue(packets), &spool, copy, &monitor);
        let deadline = duration.and_then(|it| Instant::now().checked_add(it));
        let (stop, stopped) = mpsc::channel();
        let (own_monitor, own_queue) = (monitor.clone(), queue.clone());
        let supervisor = thread::spawn(move || {
            while stopped.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout)
                && deadline.is_none_or(|deadline| Instant::now() < deadline)
                && !pump.is_finished()
            {
                let warnings = &mut own_monitor.lock().warnings;
                warnings.retain(|(time, _)| time.elapsed() < WARNING_LIFETIME);
            }
            spool.drain();
            own_queue.close();
            let _ = pump.join();
        });
        let capture = LiveCapture {
            monitor: monitor.clone(),
            stop,
            supervisor: Some(supervisor),
        };
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        let feed = PacketFeed {
            link,
            start: (now.as_nanos() as i64, Instant::now()),
            writer: Mutex::new(writer),
            queue,
            monitor,
        };
        Ok((feed, capture, reader))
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
        self.write(|writer| {
            let time = self.start.0 + self.start.1.elapsed().as_nanos() as i64;
            let add = |bytes: &Vec<u8>| writer.packet(&Packet::made_up(time, self.link, bytes));
            packets.iter().try_for_each(add)
        });
    }

    pub(crate) fn add_host(&self, address: IpAddr, name: &str) {
        self.write(|writer| writer.host(address, name));
    }

    fn write(&self, write: impl FnOnce(&mut CaptureWriter<Vec<u8>>) -> io::Result<()>) {
        let mut writer = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        // Writing to memory cannot fail.
        let _ = write(&mut writer);
        self.queue.push(writer.output());
        writer.output().clear();
    }

    /// Tells the user, unless that has just been done. Clients retry several times a second.
    pub(crate) fn warn(&self, text: String) {
        let mut status = self.monitor.lock();
        let is_new = status.warnings.iter().all(|(_, earlier)| *earlier != text);
        if is_new && status.warnings.len() < MAX_WARNINGS {
            status.warnings.push((Instant::now(), text));
            status.n_warnings += 1;
        }
    }
}
