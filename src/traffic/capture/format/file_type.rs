//! Names common file types by their signatures.

/// The offset, bytes and name of each signature. The first match wins.
const SIGNATURES: &[(usize, &[u8], &str)] = &[
    (0, b"PK\x03\x04", "zip archive"),
    (0, b"PK\x05\x06", "zip archive"),
    (257, b"ustar", "tar archive"),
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
    (0, b"JAVA PROFILE ", "Java heap dump"),
    (0, b"FLR\0", "Java Flight Recorder file"),
    (0, b"Obj\x01", "Avro container file"),
    (0, b"PAR1", "Parquet file"),
    (0, b"SQLite format 3\0", "SQLite database"),
    (0, b"-----BEGIN ", "PEM file"),
    (0, b"version https://git-lfs", "Git LFS pointer"),
    (0, b"<!DOCTYPE html", "HTML page"),
    (0, b"<!doctype html", "HTML page"),
    (0, b"<html", "HTML page"),
    (0, b"<?xml", "XML document"),
];

/// Formats that may contain a capture but are not opened.
const UNSUPPORTED_CONTAINERS: &[(usize, &[u8], &str)] = &[
    (0, b"7z\xbc\xaf\x27\x1c", "7z archive"),
    (0, b"Rar!\x1a\x07", "RAR archive"),
    (0, b"MSCF\0\0\0\0", "cabinet archive"),
    (0, b"LZIP\x01", "lzip file"),
    (0, b"\x89LZO\0", "lzop file"),
    (0, b"\x5d\0\0\x80\0", "legacy LZMA file"),
    (0, b"\x02\x21\x4c\x18", "legacy LZ4 file"),
    (0, b"\x1f\x9d\x90", "compress (.Z) file"),
];

/// The type of a file that starts with `prefix`, such as `PNG image`.
pub(crate) fn file_type(prefix: &[u8]) -> Option<&'static str> {
    find(SIGNATURES, prefix).or_else(|| find(UNSUPPORTED_CONTAINERS, prefix))
}

/// The file type with its article, and advice if the file may contain a capture.
pub(super) fn describe(prefix: &[u8]) -> Option<String> {
    let name = with_article(file_type(prefix)?);
    Some(match find(UNSUPPORTED_CONTAINERS, prefix) {
        Some(_) => format!("{name}; unpack it first"),
        None => name,
    })
}

/// Prefixes the name of a file type with "a" or "an". A single word, such as `TLS`, takes neither.
pub(crate) fn with_article(name: &str) -> String {
    const VOWEL_SOUNDS: [&str; 9] = ["A", "E", "HT", "MP", "SQ", "XM", "ar ", "lz", "xz"];
    match VOWEL_SOUNDS.iter().any(|start| name.starts_with(start)) {
        _ if !name.contains(' ') => name.to_owned(),
        true => format!("an {name}"),
        false => format!("a {name}"),
    }
}

fn find(signatures: &[(usize, &[u8], &'static str)], prefix: &[u8]) -> Option<&'static str> {
    let matches = |at: usize, magic| prefix.get(at..).is_some_and(|rest| rest.starts_with(magic));
    let found = signatures.iter().find(|(at, magic, _)| matches(*at, magic));
    found.map(|&(_, _, name)| name)
}
