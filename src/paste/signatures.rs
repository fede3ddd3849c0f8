//! Recognises file types, other protocols and compression formats by their first bytes.

use crate::{capture::Format, kafka::Protocol, records::Codec};

/// The offset, bytes and name of each file signature. The first match wins.
const FILE_TYPES: &[(usize, &[u8], &str)] = &[
    (0, b"PK\x03\x04", "zip archive"),
    (0, b"PK\x05\x06", "zip archive"),
    (257, b"ustar", "tar archive"),
    (0, b"7z\xbc\xaf\x27\x1c", "7z archive"),
    (0, b"Rar!\x1a\x07", "RAR archive"),
    (0, b"!<arch>\n", "ar archive"),
    (0, b"\xfd7zXZ\0", "xz file"),
    (4, b"1AY&SY", "bzip2 file"),
    (0, b"\x89PNG\r\n\x1a\n", "PNG image"),
    (0, b"\xff\xd8\xff", "JPEG image"),
    (0, b"GIF87a", "GIF image"),
    (0, b"GIF89a", "GIF image"),
    (0, b"II*\0", "TIFF image"),
    (0, b"MM\0*", "TIFF image"),
    (8, b"WEBPVP8", "WebP image"),
    (0, b"RIFF", "RIFF media file"),
    (4, b"ftyp", "MP4 media file"),
    (0, b"%PDF-", "PDF document"),
    (0, b"\x7fELF", "ELF binary"),
    (0, b"MZ\x90\0", "Windows executable"),
    (0, b"\xcf\xfa\xed\xfe", "Mach-O binary"),
    (0, b"\0asm\x01", "WebAssembly module"),
    (0, b"\xca\xfe\xba\xbe", "Java class file"),
    (0, b"\xac\xed\0\x05", "Java serialisation stream"),
    (0, b"\xfe\xed\xfe\xed", "Java keystore"),
    (0, b"Obj\x01", "Avro container file"),
    (0, b"PAR1", "Parquet file"),
    (0, b"SQLite format 3\0", "SQLite database"),
];

/// The name of the file type or protocol that `bytes` start like.
pub(super) fn foreign(bytes: &[u8]) -> Option<&'static str> {
    let mut types = FILE_TYPES.iter();
    types
        .find(|(at, magic, _)| bytes.get(*at..).is_some_and(|rest| rest.starts_with(magic)))
        .map(|&(_, _, name)| name)
        .or_else(|| Format::detect(bytes).map(|_| "packet capture"))
        .or_else(|| Protocol::detect(bytes).map(Protocol::name))
}

/// The codec whose signature `bytes` start with. A raw Snappy block has none.
pub(super) fn codec(bytes: &[u8]) -> Option<Codec> {
    match bytes {
        [0x1f, 0x8b, 8, ..] => Some(Codec::Gzip),
        [0x82, b'S', b'N', b'A', b'P', b'P', b'Y', 0, ..] => Some(Codec::Snappy),
        [0x04, 0x22, 0x4d, 0x18, ..] => Some(Codec::Lz4),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => Some(Codec::Zstd),
        _ => None,
    }
}
