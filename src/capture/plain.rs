//! A file that is no capture, mapped: log segments are as large as captures are. One that is compressed
//! is mapped as what it was before.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom, Write},
    path::Path,
};

use super::{
    Compression, Error,
    batch_framing::BatchFraming,
    fill::{CHUNK, Room, SPACE, Turns, make_room},
    limits,
    map::Map,
    resync::is_zero,
};

/// The bytes of a file.
#[derive(Debug)]
pub struct Plain {
    map: Map,
    /// How many of what is mapped there are.
    len: usize,
}

/// Pages behind a walk are given back in pieces of this size, which is a few milliseconds of
/// reading and nothing to hold.
const PIECE: usize = 16 << 20;

impl Plain {
    /// The first `len` bytes of a file, decompressed if need be.
    ///
    /// # Errors
    /// A file that cannot be opened, read or decompressed.
    pub fn lead(path: &Path, len: u64) -> io::Result<Vec<u8>> {
        let mut file = File::open(path)?;
        let mut raw = Vec::new();
        (&mut file).take(len).read_to_end(&mut raw)?;
        let compression = Compression::detect(&raw);
        let all = io::Cursor::new(raw).chain(file);
        let mut lead = Vec::new();
        decoder(all, compression)?
            .take(len)
            .read_to_end(&mut lead)?;
        Ok(lead)
    }

    /// Maps a regular file, or what it has when decompressed.
    ///
    /// # Errors
    /// A file that cannot be opened, decompressed or mapped, and what is none.
    pub fn open(path: &Path) -> Result<Plain, Error> {
        let name = path.display().to_string();
        let failed = |source| Error::Open {
            name: name.clone(),
            source,
        };
        let file = File::open(path).map_err(failed)?;
        let metadata = file.metadata().map_err(failed)?;
        if !metadata.is_file() {
            return Err(Error::Directory { name });
        }
        let map = Map::of(&file, metadata.len()).map_err(failed)?;
        match Compression::detect(map.bytes()) {
            Some(compression) => Plain::decompress(&name, file, compression),
            None => Ok(Plain {
                len: map.bytes().len(),
                map,
            }),
        }
    }

    /// Decompresses a log segment into a temporary file, up to its end or a limit.
    fn decompress(name: &str, file: File, compression: Compression) -> Result<Plain, Error> {
        let spooling = |source| Error::Spool {
            name: name.to_owned(),
            source,
        };
        let decompressing = |source| Error::Decompress {
            name: name.to_owned(),
            kind: compression.name(),
            source,
        };
        let (mut spool, map) = make_room(SPACE).map_err(spooling)?;
        let mut room = Room::new("compressed input is", &map, &Turns::new(1)).map_err(spooling)?;
        let mut framing = BatchFraming::new(limits::INVALID_BYTES.configured().map_err(spooling)?);
        let mut from = decoder(file, Some(compression)).map_err(decompressing)?;
        let mut chunk = vec![0; CHUNK];
        let mut len = 0;
        loop {
            let bytes = match from.read(room.clamp(&mut chunk)) {
                Ok(0) => break,
                Ok(n) => chunk.get(..n).unwrap_or_default(),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(decompressing(error)),
            };
            if let Err(error) = room
                .reserve(&spool, bytes.len())
                .and_then(|()| append_sparse(&mut spool, bytes))
            {
                limits::report(name, &error);
                break;
            }
            len += bytes.len() as u64;
            framing.push(bytes);
            if let Some((valid_len, message)) = framing.exceeded() {
                limits::report(name, &message);
                len = valid_len;
                break;
            }
        }
        spool.set_len(len).map_err(spooling)?;
        Ok(Plain {
            len: usize::try_from(len).unwrap_or(usize::MAX),
            map,
        })
    }

    /// All of it.
    pub fn bytes(&self) -> &[u8] {
        let bytes = self.map.bytes();
        bytes.get(..self.len).unwrap_or(bytes)
    }

    /// A walk that was at `before` is at `at` now, and has no need of what lies behind it.
    pub fn passed(&self, before: usize, at: usize) {
        let piece = |at: usize| at / PIECE;
        if piece(before) < piece(at) {
            let from = piece(before) * PIECE;
            self.map.release(from, piece(at) * PIECE - from);
        }
    }
}

fn decoder(
    from: impl Read + 'static,
    compression: Option<Compression>,
) -> io::Result<Box<dyn Read>> {
    Ok(match compression {
        None => Box::new(from),
        Some(Compression::Gzip) => Box::new(flate2::read::MultiGzDecoder::new(from)),
        Some(Compression::Zstd) => Box::new(super::format::unzstd(from)?),
    })
}

/// Appends `bytes`, as a hole if they are all zero: preallocated segments are mostly zeros.
fn append_sparse(file: &mut File, bytes: &[u8]) -> io::Result<()> {
    match is_zero(bytes) {
        true => file.seek(SeekFrom::Current(bytes.len() as i64)).map(drop),
        false => file.write_all(bytes),
    }
}
