//! Writes the packets of an excerpt, and counts how they differ from the capture's.

use std::{
    fs::File,
    io::{self, Write},
};

use super::{Excerpt, masks::Masks, patch::PatchingWriter};
use crate::files;
use crate::message::{redact::FILLER, tree::Secrecy};
use crate::source::session::{Session, rewrite::segments::SegmentScan, tls::TLS_KEY_LOG};
use crate::traffic::capture::{Capture, CaptureWriter};

/// What a written excerpt lacks.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Changes {
    pub(crate) n_omitted_packets: u64,
    pub(crate) n_masked_bytes: usize,
    /// Exchanges that are masked because they only share packets with selected ones.
    pub(crate) n_unselected: usize,
    /// Malformed messages whose faults are hidden.
    pub(crate) n_malformed: usize,
    /// Compressed batches that are masked whole because of a secret.
    pub(crate) n_compressed: usize,
    /// The count of dropped packets, if the format cannot state it.
    pub(crate) n_unstated_drops: u64,
}

/// An excerpt in a temporary file, with the TLS secrets of the original also if it is masked.
struct Spooled {
    file: File,
    changes: Changes,
}

impl Excerpt<'_> {
    /// Writes the packets in input order. The output is incomplete once `stop` returns true.
    pub(crate) fn write(
        &self,
        out: impl Write,
        secrecy: Secrecy,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<Changes> {
        let key_log = if secrecy == Secrecy::Show { self.key_log.as_slice() } else { &[] };
        self.write_with(key_log, out, secrecy, stop)
    }

    /// The excerpt as a capture of its own. It is read with the TLS secrets of the original.
    pub(crate) fn indexed(&self, secrecy: Secrecy, stop: &dyn Fn() -> bool) -> io::Result<Session> {
        self.index(&self.spool(secrecy, stop)?.file)
    }

    /// Does the work of [`Excerpt::write`] and [`Excerpt::indexed`] once. Only the index needs a
    /// temporary file, so the packets are written even if that fails.
    pub(crate) fn write_and_index(
        &self,
        out: impl Write,
        secrecy: Secrecy,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<(Changes, io::Result<Session>)> {
        let Spooled { file, mut changes } = match self.spool(secrecy, stop) {
            Ok(spooled) => spooled,
            Err(error) => return Ok((self.write(out, secrecy, stop)?, Err(error))),
        };
        if secrecy == Secrecy::Hide && self.needs_secrets() {
            changes = self.write(out, secrecy, stop)?;
        } else {
            files::copy_from_start(&file, out)?;
        }
        Ok((changes, self.index(&file)))
    }

    fn spool(&self, secrecy: Secrecy, stop: &dyn Fn() -> bool) -> io::Result<Spooled> {
        let file = files::temporary_file()?;
        let written = self.write_with(&self.key_log, files::bulk_writer(&file), secrecy, stop);
        Ok(Spooled { changes: written.map_err(files::in_temporary_directory)?, file })
    }

    fn index(&self, file: &File) -> io::Result<Session> {
        let capture = Capture::from_file("excerpt", file).map_err(io::Error::other)?;
        Ok(self.session.index_copy(capture, self.session.options.clone()))
    }

    fn write_with(
        &self,
        key_log: &[u8],
        out: impl Write,
        secrecy: Secrecy,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<Changes> {
        let n_packets = self.session.index().n_packets();
        let n_omitted_packets = n_packets.saturating_sub(self.numbers.len());
        let mut changes = Changes { n_omitted_packets, ..Changes::default() };
        let mut masks = match secrecy {
            Secrecy::Hide => {
                Some(Masks::new(self.session, |it| self.presence(it), &mut changes, stop)?)
            }
            Secrecy::Show => None,
        };
        let (capture, mut segments) = (self.session.capture(), SegmentScan::new(self.session));
        let secrets = Vec::from_iter((!key_log.is_empty()).then_some((TLS_KEY_LOG, key_log)));
        let mut writer = CaptureWriter::new(out, self.survey.clone(), &secrets)?;
        writer.hosts(capture.hosts().into_iter().filter(|(it, _)| self.hosts.contains(it)))?;
        let mut writer = PatchingWriter::new(writer);
        for packet in self.scan.packets().take_while(|_| !stop()) {
            if self.numbers.contains(packet.number) {
                writer.push(packet)?;
            }
            let Some(masks) = &mut masks else {
                continue;
            };
            for original in segments.read(packet) {
                let piece = original.segment.payload;
                let len = if self.numbers.contains(piece.packet) { piece.len } else { 0 };
                let payload = capture.bytes(piece.place, len as usize);
                if let Some(masked) = masks.apply(&original.segment, payload) {
                    let changed = payload.iter().zip(&masked).filter(|(old, new)| old != new);
                    changes.n_masked_bytes += changed.filter(|(_, new)| **new == FILLER).count();
                    writer.replace(capture, &original, payload, &masked);
                }
            }
        }
        let mut writer = writer.finish()?;
        changes.n_unstated_drops = writer.drops(self.end, capture.n_dropped())?;
        writer.finish()?;
        Ok(changes)
    }
}
