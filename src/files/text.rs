//! Reads text of a limited size in UTF-8 or UTF-16, with or without a byte order mark. Windows
//! editors add the mark, and PowerShell's `>` writes UTF-16. A lone CR ends a line, like LF.

use std::{
    fs::File,
    io::{self, ErrorKind, Read, Seek, SeekFrom},
    path::{Path, PathBuf},
};

/// Size limit for a schema, message definition or configuration file. Kafka's largest definition
/// has 30 kB, and a registry accepts schemas of about 1 MB.
pub(crate) const MAX_TEXT_BYTES: u64 = 4 << 20;

/// Reads a file of at most [`MAX_TEXT_BYTES`].
pub(crate) fn read_text(path: &Path) -> io::Result<String> {
    read_text_up_to(path, MAX_TEXT_BYTES)
}

pub(crate) fn read_text_up_to(path: &Path, limit: u64) -> io::Result<String> {
    decode_text(&read_limited(File::open(path)?, limit)?)
}

/// Reads to the end, or fails with [`ErrorKind::FileTooLarge`] after `limit` bytes.
pub(crate) fn read_limited(reader: impl Read, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let mut reader = reader.take(limit);
    reader.read_to_end(&mut bytes)?;
    if bytes.len() as u64 == limit && reader.into_inner().read(&mut [0])? > 0 {
        let message = format!("larger than the limit of {} MiB", limit >> 20);
        return Err(io::Error::new(ErrorKind::FileTooLarge, message));
    }
    Ok(bytes)
}

/// Decodes a whole text. The error names the line of the first invalid character.
pub(crate) fn decode_text(bytes: &[u8]) -> io::Result<String> {
    let encoding = Encoding::detect(bytes);
    let (text, first_invalid) = encoding.decode(bytes);
    let Some(at) = first_invalid else {
        return Ok(normalise(text));
    };
    let line = 1 + text.bytes().take(at).filter(|&byte| byte == b'\n').count();
    let message = format!("line {line} is not valid {}", encoding.name());
    Err(io::Error::new(ErrorKind::InvalidData, message))
}

/// A log-like file, which may grow and may have irrelevant lines in any encoding. Invalid
/// characters become U+FFFD.
#[derive(Clone, Debug)]
pub(crate) struct TextFile {
    path: PathBuf,
    limit: u64,
    encoding: Encoding,
    /// Number of bytes decoded so far.
    len: u64,
    /// The last of those bytes. If the file no longer has them, it has been replaced.
    tail: Vec<u8>,
}

impl TextFile {
    /// Reads the present content of `path`.
    pub(crate) fn read(path: &Path, limit: u64) -> io::Result<(TextFile, String)> {
        let mut file = TextFile::new(path, limit);
        file.read_appended().map(|text| (file, text))
    }

    /// A file that has not been read and need not exist.
    pub(crate) fn new(path: &Path, limit: u64) -> TextFile {
        TextFile {
            path: path.to_owned(),
            limit,
            encoding: Encoding::Utf8,
            len: 0,
            tail: Vec::new(),
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Reads what has been appended since the last read, or a line break and all of a file that
    /// has been replaced.
    pub(crate) fn read_appended(&mut self) -> io::Result<String> {
        let mut file = File::open(&self.path)?;
        // A pipe cannot seek, but is read only once.
        if self.len > 0 {
            file.seek(SeekFrom::Start(self.len - self.tail.len() as u64))?;
        }
        let bytes = read_limited(file, self.limit)?;
        let Some(new) = bytes.strip_prefix(self.tail.as_slice()) else {
            *self = TextFile::new(&self.path, self.limit);
            return Ok(format!("\n{}", self.read_appended()?));
        };
        if self.len == 0 {
            self.encoding = Encoding::detect(new);
        }
        Ok(self.decode(new))
    }

    /// Leaves half a UTF-16 code unit for the next read.
    fn decode(&mut self, bytes: &[u8]) -> String {
        let whole = match self.encoding {
            Encoding::Utf8 => bytes,
            Encoding::Utf16(_) => bytes.as_chunks::<2>().0.as_flattened(),
        };
        self.len += whole.len() as u64;
        self.tail.extend(whole.rchunks(64).next().unwrap_or_default());
        self.tail.drain(..self.tail.len().saturating_sub(64));
        normalise(self.encoding.decode(whole).0)
    }
}

#[derive(Clone, Copy, Debug)]
enum Encoding {
    Utf8,
    /// With the conversion for its byte order.
    Utf16(fn([u8; 2]) -> u16),
}

impl Encoding {
    /// UTF-16 starts with a byte order mark or an ASCII character.
    fn detect(bytes: &[u8]) -> Encoding {
        match bytes {
            [0xff, 0xfe, ..] | [1..=0x7f, 0, ..] => Encoding::Utf16(u16::from_le_bytes),
            [0xfe, 0xff, ..] | [0, 1..=0x7f, ..] => Encoding::Utf16(u16::from_be_bytes),
            _ => Encoding::Utf8,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Encoding::Utf8 => "UTF-8",
            Encoding::Utf16(_) => "UTF-16",
        }
    }

    /// The text, and the offset in it of the first invalid character, which was replaced.
    fn decode(self, bytes: &[u8]) -> (String, Option<usize>) {
        let Encoding::Utf16(unit) = self else {
            let first_invalid = str::from_utf8(bytes).err().map(|error| error.valid_up_to());
            return (String::from_utf8_lossy(bytes).into_owned(), first_invalid);
        };
        let (pairs, odd) = bytes.as_chunks();
        let characters = char::decode_utf16(pairs.iter().copied().map(unit)).map(Result::ok);
        let (mut text, mut first_invalid) = (String::new(), None);
        for character in characters.chain(odd.iter().map(|_| None)) {
            if character.is_none() {
                first_invalid.get_or_insert(text.len());
            }
            text.push(character.unwrap_or(char::REPLACEMENT_CHARACTER));
        }
        (text, first_invalid)
    }
}

/// Replaces each lone CR with LF, and removes byte order marks from the start of every line, where
/// concatenated files have them.
fn normalise(text: String) -> String {
    const MARK: char = '\u{feff}';
    if !text.contains([MARK, '\r']) {
        return text;
    }
    let pieces = text.split("\r\n").map(|piece| piece.replace('\r', "\n"));
    let text = pieces.collect::<Vec<_>>().join("\r\n");
    let lines = text.split_inclusive('\n');
    lines.map(|line| line.trim_start_matches(MARK)).collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(unit).collect()
    }

    #[test]
    fn all_encodings_give_the_same_text() {
        let text = "{\"größe\": \"\u{1f4e6}\u{feff}\"}\r\n";
        for text_with_mark in [text.to_owned(), format!("\u{feff}{text}")] {
            for bytes in [
                utf16(&text_with_mark, u16::to_le_bytes),
                utf16(&text_with_mark, u16::to_be_bytes),
                text_with_mark.into_bytes(),
            ] {
                assert_eq!(decode_text(&bytes.repeat(2)).unwrap(), text.repeat(2));
            }
        }
    }

    #[test]
    fn an_invalid_character_is_reported_with_its_line() {
        let error = |bytes: &[u8]| decode_text(bytes).unwrap_err().to_string();
        assert_eq!(error(b"a\nb\ngr\xf6\xdfe\n"), "line 3 is not valid UTF-8");
        assert_eq!(error(b"a\0\n\0\x00\xd8b\0"), "line 2 is not valid UTF-16");
        assert_eq!(error(b"a\0b"), "line 1 is not valid UTF-16");
    }

    #[test]
    fn the_limit_is_inclusive() {
        assert_eq!(read_limited(&b"abc"[..], 3).unwrap(), b"abc");
        let error = read_limited(io::repeat(0), 2 << 20).unwrap_err();
        assert_eq!(error.to_string(), "larger than the limit of 2 MiB");
    }

    #[test]
    fn a_file_may_grow_in_the_middle_of_a_code_unit() {
        let dir = tempfile::tempdir().unwrap();
        let (path, bytes) = (dir.path().join("a"), utf16("\u{feff}ab\nc", u16::to_le_bytes));
        fs::write(&path, &bytes[..5]).unwrap();
        let (mut file, text) = TextFile::read(&path, 100).unwrap();
        assert_eq!(text, "a");
        fs::write(&path, &bytes).unwrap();
        assert_eq!(file.read_appended().unwrap(), "b\nc");
        assert_eq!(file.read_appended().unwrap(), "");
    }
}
