//! Memory-maps a file that is not a capture, such as a log segment, decompressing it if necessary.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom, Write},
    path::Path,
};

use super::{
    batch_framing::BatchFraming,
    limits::{self, LimitReport},
    map::Map,
    quota::SpoolQuota,
    resync::is_zero,
    spool::CHUNK_LEN,
};
use crate::files::{in_temporary_directory, temporary_file};
use crate::traffic::capture::{
    Error,
    format::{Codec, SNIFF_LEN},
};

/// The memory-mapped, decompressed content of a file.
#[derive(Debug)]
pub struct MappedFile {
    map: Map,
    /// Number of valid bytes in `map`.
    len: usize,
    limit_report: LimitReport,
}

/// Pages are released in chunks of this size, which is a few milliseconds of reading.
const RELEASE_CHUNK_LEN: usize = 16 << 20;

impl MappedFile {
    /// Reads the first `len` decompressed bytes of a file.
    ///
    /// # Errors
    /// The file cannot be opened, read or decompressed.
    pub fn read_prefix(path: &Path, len: u64) -> io::Result<Vec<u8>> {
        let mut prefix = Vec::new();
        match MappedFile::decoder(path)?.take(len).read_to_end(&mut prefix) {
            // Later damage is reported when the file is opened.
            Err(error) if prefix.is_empty() => Err(error),
            _ => Ok(prefix),
        }
    }

    /// Reads a file sequentially, decompressing it if necessary.
    pub(crate) fn decoder(path: &Path) -> io::Result<Box<dyn Read + Send>> {
        let mut file = File::open(path)?;
        let mut prefix = Vec::new();
        (&mut file).take(SNIFF_LEN).read_to_end(&mut prefix)?;
        let codec = Codec::detect(&prefix);
        let all = io::Cursor::new(prefix).chain(file);
        match codec {
            Some(codec) => codec.decoder(all),
            None => Ok(Box::new(all)),
        }
    }

    /// Maps a regular file, decompressing it if necessary.
    ///
    /// # Errors
    /// The path is not a regular file, or cannot be opened, decompressed or mapped.
    pub fn open(path: &Path) -> Result<MappedFile, Error> {
        let name = path.display().to_string();
        let failed = |source| Error::Open { name: name.clone(), source };
        let file = File::open(path).map_err(failed)?;
        let metadata = file.metadata().map_err(failed)?;
        if !metadata.is_file() {
            return Err(Error::Directory { name });
        }
        let map = Map::new(&file, metadata.len()).map_err(failed)?;
        match Codec::detect(map.bytes()) {
            Some(codec) => MappedFile::decompress(&name, file, codec),
            None => {
                Ok(MappedFile { len: map.bytes().len(), map, limit_report: LimitReport::default() })
            }
        }
    }

    /// Content that is in no file.
    pub(crate) fn in_memory(bytes: Vec<u8>) -> MappedFile {
        MappedFile {
            len: bytes.len(),
            map: Map::Memory(bytes),
            limit_report: LimitReport::default(),
        }
    }

    /// Decompresses a log segment into a temporary file, up to its end or a limit.
    fn decompress(name: &str, file: File, codec: Codec) -> Result<MappedFile, Error> {
        let spooling = |source| Error::Spool { name: name.to_owned(), source };
        let decompressing =
            |source| Error::Decompress { name: name.to_owned(), kind: codec.name(), source };
        let mut spool = temporary_file().map_err(spooling)?;
        let mut quota =
            SpoolQuota::new("compressed input is", Default::default()).map_err(spooling)?;
        let mut framing = BatchFraming::new(limits::INVALID_BYTES.configured().map_err(spooling)?);
        let mut from = codec.decoder(file).map_err(decompressing)?;
        let mut chunk = vec![0; CHUNK_LEN];
        let mut len = 0;
        let limit_report = LimitReport::default();
        loop {
            let bytes = match from.read(quota.clamp(&mut chunk)) {
                Ok(0) => break,
                Ok(n) => chunk.get(..n).unwrap_or_default(),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(decompressing(error)),
            };
            if let Err(error) = quota
                .grow_to(len + bytes.len() as u64)
                .and_then(|()| append_sparse(&mut spool, bytes).map_err(in_temporary_directory))
            {
                limit_report.record(name, &error);
                break;
            }
            len += bytes.len() as u64;
            framing.push(bytes);
            if let Some((valid_len, message)) = framing.exceeded() {
                limit_report.record(name, &message);
                len = valid_len;
                break;
            }
        }
        spool.set_len(len).map_err(spooling)?;
        Ok(MappedFile {
            len: usize::try_from(len).unwrap_or(usize::MAX),
            map: Map::new(&spool, len).map_err(spooling)?,
            limit_report,
        })
    }

    /// The content of the file.
    pub fn bytes(&self) -> &[u8] {
        let bytes = self.map.bytes();
        bytes.get(..self.len).unwrap_or(bytes)
    }

    /// Whether a limit truncated the content.
    pub(crate) fn limit_report(&self) -> &LimitReport {
        &self.limit_report
    }

    /// Releases all pages, once a reader has reached the end.
    pub(crate) fn release_all_pages(&self) {
        self.map.release(0, self.bytes().len());
    }

    /// Releases the pages that a sequential reader has passed in moving from `before` to `at`.
    pub fn release_pages(&self, before: usize, at: usize) {
        let chunk_of = |at: usize| at / RELEASE_CHUNK_LEN;
        if chunk_of(before) < chunk_of(at) {
            let from = chunk_of(before) * RELEASE_CHUNK_LEN;
            self.map.release(from, chunk_of(at) * RELEASE_CHUNK_LEN - from);
        }
    }
}

/// Appends `bytes`, leaving a sparse region if they are all zero, as most of a preallocated segment
/// is.
fn append_sparse(file: &mut File, bytes: &[u8]) -> io::Result<()> {
    if is_zero(bytes) {
        file.seek(SeekFrom::Current(bytes.len() as i64)).map(drop)
    } else {
        file.write_all(bytes)
    }
}
