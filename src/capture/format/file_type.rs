//! Names common file types that are not captures, for error messages.

/// Magic numbers at the start of a file.
const SIGNATURES: &[(&[u8], &str)] = &[
    (b"\x89PNG\r\n\x1a\n", "a PNG image"),
    (b"\xff\xd8\xff", "a JPEG image"),
    (b"GIF87a", "a GIF image"),
    (b"GIF89a", "a GIF image"),
    (b"%PDF-", "a PDF document"),
    (b"\x7fELF", "an ELF binary"),
    (b"\xca\xfe\xba\xbe", "a Java class file"),
    (b"JAVA PROFILE ", "a Java heap dump"),
    (b"\xfe\xed\xfe\xed", "a Java key store"),
    (b"FLR\0", "a Java Flight Recorder file"),
    (b"Obj\x01", "an Avro container file"),
    (b"PAR1", "a Parquet file"),
    (b"SQLite format 3\0", "an SQLite database"),
    (b"-----BEGIN ", "a PEM file"),
    (b"version https://git-lfs", "a Git LFS pointer"),
    (b"<!DOCTYPE html", "an HTML page"),
    (b"<!doctype html", "an HTML page"),
    (b"<html", "an HTML page"),
    (b"<?xml", "an XML document"),
    (b"7z\xbc\xaf\x27\x1c", "a 7z archive; unpack it first"),
    (b"Rar!\x1a\x07", "a RAR archive; unpack it first"),
    (b"MSCF\0\0\0\0", "a cabinet archive; unpack it first"),
    (b"LZIP\x01", "lzip data; decompress it first"),
    (b"\x89LZO\0", "lzop data; decompress it first"),
    (b"\x5d\0\0\x80\0", "legacy LZMA data; decompress it first"),
    (b"\x02\x21\x4c\x18", "legacy LZ4 data; decompress it first"),
    (b"\x1f\x9d\x90", "compress (.Z) data; decompress it first"),
];

/// Describes a file that starts with `prefix`, with advice if it may contain a capture.
pub(super) fn describe(prefix: &[u8]) -> Option<&'static str> {
    let found = SIGNATURES
        .iter()
        .find(|(magic, _)| prefix.starts_with(magic));
    found.map(|&(_, name)| name)
}
