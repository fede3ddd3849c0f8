//! The blocks of pcapng files, one by one.

use std::sync::Arc;

use super::super::note::Trouble;
use super::super::options;
use super::super::pcapng::{self, BlockHeader, Section};
use super::super::source::{Secret, Source};
use super::{FileWalk, Found, Packet, Place, Reader};

/// The longest pcapng block that is believed: room for a packet with options, or a large key log.
const MAX_BLOCK: u32 = 1 << 27;

/// Comments that are told; programs that write one on every packet would hide the troubles.
pub(super) const MAX_COMMENTS: usize = 3;

/// What is wrong with the length of a block by itself.
#[inline(always)]
pub(super) fn length_trouble(header: BlockHeader) -> Option<Trouble> {
    if header.len < 12 || !header.len.is_multiple_of(4) {
        Some(Trouble::BadBlock {
            block_type: header.block_type,
            length: header.len,
        })
    } else if header.len > MAX_BLOCK {
        Some(Trouble::AbsurdLength {
            claimed: header.len.into(),
            limit: MAX_BLOCK.into(),
        })
    } else {
        None
    }
}

impl FileWalk {
    /// The next block.
    pub(super) fn block<'a>(
        &mut self,
        section: Option<&Arc<Section>>,
        source: &'a Source,
        rest: &'a [u8],
        complete: bool,
    ) -> Found<'a> {
        // The type of a section header reads the same in either byte order.
        let starts = rest.starts_with(&pcapng::SECTION_HEADER.to_le_bytes());
        let fresh = if starts {
            if rest.len() < 12 {
                return Found::Needs(28);
            }
            Section::read(rest, self.offset).map(Arc::new)
        } else {
            None
        };
        let Some(section) = fresh.as_ref().or(section) else {
            return Found::Needs(28);
        };
        let Some(header) = section.header(rest) else {
            return Found::Needs(12);
        };
        if let Some(trouble) = length_trouble(header) {
            return self.resume(section, source, rest, complete, trouble);
        }
        let Some(block) = rest.get(..header.len as usize) else {
            // A wrong length may reach beyond the end although there are more blocks.
            return match complete {
                true => self
                    .resync(source, rest, complete, |bytes| {
                        section.starts_block(bytes, MAX_BLOCK)
                    })
                    .unwrap_or_else(|| self.cut_block(section, source, header, rest)),
                false => Found::Needs(header.len.into()),
            };
        };
        if let Err(found) = self.check_lengths(section, source, header, rest, complete) {
            return found;
        }
        match header.block_type {
            pcapng::ENHANCED_PACKET | pcapng::OLD_PACKET | pcapng::SIMPLE_PACKET => {
                return self.packet_block(section, header, block);
            }
            pcapng::SECTION_HEADER => match fresh {
                Some(section) => self.enter(section, source),
                None => {
                    return Found::Stop(Trouble::BadBlock {
                        block_type: header.block_type,
                        length: header.len,
                    });
                }
            },
            _ => self.describe(section, source, header, block),
        }
        self.offset += u64::from(header.len);
        Found::Other
    }

    /// Looks whether the length behind a block is that in front of it, or what follows is a block all
    /// the same; else says how to go on.
    fn check_lengths(
        &mut self,
        section: &Section,
        source: &Source,
        header: BlockHeader,
        rest: &[u8],
        complete: bool,
    ) -> Result<(), Found<'static>> {
        if section.has_two_lengths(rest) != Some(false) {
            return Ok(());
        }
        let trouble = Trouble::TwoLengths {
            block_type: header.block_type,
            length: header.len,
        };
        let behind = rest.get(header.len as usize..).unwrap_or_default();
        if behind.len() < pcapng::HEADER && !complete {
            return Err(Found::Needs(u64::from(header.len) + pcapng::HEADER as u64));
        }
        let is_section = behind.starts_with(&pcapng::SECTION_HEADER.to_le_bytes());
        if !behind.is_empty() && !is_section && !section.looks_like_block(behind) {
            return Err(self.resume(section, source, rest, complete, trouble));
        }
        self.note(trouble);
        Ok(())
    }

    /// What follows is of this section, which the source may know from an earlier walk.
    fn enter(&mut self, section: Arc<Section>, source: &Source) {
        let at = self.offset;
        let mut sections = source.sections();
        let known = sections
            .binary_search_by_key(&at, |section| section.at)
            .ok()
            .and_then(|idx| sections.get(idx));
        self.reader = Reader::Pcapng(known.map_or_else(|| Arc::clone(&section), Arc::clone));
        if sections.last().is_none_or(|last| last.at < at) {
            sections.push(section);
        }
    }

    /// Takes what a block says of others.
    fn describe(&self, section: &Section, source: &Source, header: BlockHeader, block: &[u8]) {
        let at = self.offset;
        match header.block_type {
            pcapng::INTERFACE => section.describe(block, at),
            pcapng::NAME_RESOLUTION => {
                let names = options::host_names(section, block);
                names.for_each(|(address, name)| source.add_host(at, address, name));
            }
            pcapng::DECRYPTION_SECRETS => {
                if let Some((kind, data)) = section.secrets(block) {
                    source.add_secret(Secret {
                        kind,
                        place: Place::new(self.file, at + 16),
                        len: data.len() as u32,
                    });
                }
            }
            _ => {}
        }
    }

    /// Goes on at the next block, or ends the file.
    fn resume(
        &mut self,
        section: &Section,
        source: &Source,
        rest: &[u8],
        complete: bool,
        trouble: Trouble,
    ) -> Found<'static> {
        let is_start = |bytes: &[u8]| section.starts_block(bytes, MAX_BLOCK);
        self.resync(source, rest, complete, is_start)
            .unwrap_or(Found::Stop(trouble))
    }

    fn packet_block<'a>(
        &mut self,
        section: &Section,
        header: BlockHeader,
        block: &'a [u8],
    ) -> Found<'a> {
        let Some((front, bytes)) = packet_data(section, header, block) else {
            // The block is there and what is in it is not.
            self.note(Trouble::BadBlock {
                block_type: header.block_type,
                length: header.len,
            });
            self.number += 1;
            self.offset += u64::from(header.len);
            return Found::Other;
        };
        let Some(interface) = section.interface(front.interface) else {
            self.note(Trouble::UnknownInterface {
                interface: front.interface,
            });
            self.number += 1;
            self.offset += u64::from(header.len);
            return Found::Other;
        };
        if has_options(&front, block) {
            self.comments(section, block);
        }
        // A simple packet block has no time: the packet was there when its neighbour was.
        if front.ticks.is_none() && !self.is_untimed {
            self.is_untimed = true;
            let is_first = self.last_time == 0;
            self.note(Trouble::NoTime { is_first });
        }
        let time = front
            .ticks
            .map_or(self.last_time, |ticks| interface.time(ticks));
        let packet = Packet {
            number: self.number,
            number_in_file: self.number,
            time,
            link: interface.link,
            bytes,
            original_len: front.original_len,
            record: Place::new(self.file, self.offset),
            header: Place::new(self.file, self.offset),
            place: Place::new(self.file, self.offset + front.data_at),
        };
        self.pass(&packet, block.len() as u64);
        Found::Packet(packet)
    }

    /// The packet in the last block of a file that ends inside the block: it is as good as any if only
    /// what stands behind its data is missing.
    fn cut_block<'a>(
        &mut self,
        section: &Section,
        source: &Source,
        header: BlockHeader,
        rest: &'a [u8],
    ) -> Found<'a> {
        let needed = u64::from(header.len);
        if packet_data(section, header, rest).is_none() {
            return Found::Needs(needed);
        }
        // Where decompression or reading failed, that is what is told at the end of the file. One file
        // of several may be looked at again.
        if !self.is_cut && source.failure().is_none() {
            let found = rest.len() as u64;
            self.note(Trouble::Cut { needed, found });
        }
        self.is_cut = true;
        self.packet_block(section, header, rest)
    }

    /// Tells of comments, as long as there are few.
    fn comments(&mut self, section: &Section, block: &[u8]) {
        if self.n_comments >= MAX_COMMENTS {
            return;
        }
        for text in options::comments(section, Some(block)) {
            self.n_comments += 1;
            let is_last = self.n_comments >= MAX_COMMENTS;
            self.note(Trouble::Comment { text, is_last });
            if is_last {
                return;
            }
        }
    }
}

/// The front and the data of a packet block, of which what stands behind the data need not be there.
#[inline(always)]
pub(super) fn packet_data<'a>(
    section: &Section,
    header: BlockHeader,
    block: &'a [u8],
) -> Option<(pcapng::PacketBlock, &'a [u8])> {
    let front = section.packet(header.block_type, block)?;
    let from = front.data_at as usize;
    let to = from.checked_add(front.captured_len as usize)?;
    // The length stands once more behind the data.
    let last = (header.len as usize).checked_sub(4)?;
    Some((front, block.get(from..to.min(last))?)).filter(|_| to <= last)
}

/// Whether more stands behind the data of a packet block than its length.
pub(super) fn has_options(front: &pcapng::PacketBlock, block: &[u8]) -> bool {
    let padded = u64::from(front.captured_len.next_multiple_of(4));
    block.len() as u64 >= front.data_at + padded + 8
}
