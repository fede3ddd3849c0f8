//! Comments and interface names that a pcapng file attaches to a packet.
//!
//! They are reread from the blocks on demand, so nothing is stored per packet.

use super::format::pcapng::Block;
use super::format::recovery;
use super::{Capture, FileOffset, Format};

/// The pcapng metadata of a packet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Annotation {
    /// Comments on the packet.
    pub packet: Vec<String>,
    /// Comments on the interface that captured the packet.
    pub interface: Vec<String>,
    /// Comments on the section that contains the packet.
    pub section: Vec<String>,
    /// Name of the interface.
    pub interface_name: Option<String>,
}

impl Capture {
    /// The number of comments on packets, interfaces and sections in the blocks read so far.
    pub(crate) fn n_comments(&self) -> u64 {
        self.sources.iter().filter_map(|source| source.get()).map(|it| it.comments().total()).sum()
    }

    /// The metadata of the packet whose block is at `header`. Empty unless the input is pcapng.
    pub fn annotation(&self, header: FileOffset) -> Annotation {
        let mut annotation = Annotation::default();
        let Some(source) = self.source(header.file()) else {
            return annotation;
        };
        if source.format() != Format::Pcapng {
            return annotation;
        }
        let Some(section) = source.section(header.offset()) else {
            return annotation;
        };
        let block_at = |at: u64| section.block_bytes(source.bytes_from(at));
        if let Some(block) = block_at(section.at) {
            annotation.section = section.section_options(block).comments().collect();
        }
        let Some(block) = block_at(header.offset()) else {
            return annotation;
        };
        let block =
            section.parse(block).unwrap_or_else(|| recovery::salvage_block(&section, block));
        let Block::Packet(packet) = block else {
            return annotation;
        };
        annotation.packet = packet.options.comments().collect();
        if let Some(block) = section.interface_offset(packet.interface).and_then(block_at) {
            let options = section.interface_options(block);
            annotation.interface = options.comments().collect();
            annotation.interface_name = options.interface_name();
        }
        annotation
    }
}
