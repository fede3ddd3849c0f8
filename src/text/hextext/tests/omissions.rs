//! Markers for omitted bytes.

use super::*;

const MARKERS: [(&str, Option<u64>); 18] = [
    ("...", None),
    ("\u{2026}", None),
    ("[...]", None),
    ("[snip]", None),
    ("<snip>", None),
    ("(truncated)", None),
    ("...[truncated]...", None),
    ("<64 bytes omitted>", Some(64)),
    ("(12 more)", Some(12)),
    ("... 20 more bytes ...", Some(20)),
    ("... (94 bytes)", None),
    ("... +12 more", Some(12)),
    ("..", None),
    (". . .", None),
    ("-- snip --", None),
    ("--- 8< ---", None),
    ("\u{2702}", None),
    ("<...>", None),
];

/// Asserts that a paste has the eight expected bytes, with a gap before index `at`.
#[track_caller]
fn assert_gap(paste: &str, at: usize, len: Option<u64>) {
    let candidate = best(paste);
    assert_eq!(candidate.parts.len(), 1, "{paste}");
    let part = &candidate.parts[0];
    assert_eq!(part.bytes, [0, 0, 0, 0x70, 0, 3, 0, 1], "{paste}");
    let holes: Vec<_> = part.holes.iter().map(|hole| (hole.at, hole.len)).collect();
    assert_eq!(holes, [(at, len)], "{paste}");
}

#[test]
fn markers_in_hex_become_gaps() {
    for (mark, len) in MARKERS {
        assert_gap(&format!("00 00 00 70 00 03 00 01 {mark}"), 8, len);
        assert_gap(&format!("00 00 00 70 {mark} 00 03 00 01"), 4, len);
        assert_gap(&format!("00 00 00 70\n{mark}\n00 03 00 01"), 4, len);
    }
    assert_gap("00 00 00 70\n*\n00 03 00 01", 4, None);
    assert_gap("00 00 00 70\nand so on\n00 03 00 01", 4, None);
}

#[test]
fn markers_in_lists_become_gaps() {
    for (mark, len) in MARKERS {
        assert_gap(&format!("[0, 0, 0, 112, 0, 3, 0, 1, {mark}]"), 8, len);
        assert_gap(&format!("[0, 0, 0, 112, {mark}, 0, 3, 0, 1]"), 4, len);
    }
}

#[test]
fn markers_at_the_end_of_strings_become_gaps() {
    for (mark, len) in MARKERS {
        // Inside a string these are ordinary text.
        if matches!(mark, ".." | ". . .") {
            continue;
        }
        let string = r"\x00\x00\x00\x70\x00\x03\x00\x01";
        assert_gap(&format!("b'{string}{mark}'"), 8, len);
    }
    // strace puts its truncation marker after the closing quote.
    assert_gap(r#"write(5, "\0\0\0\160\0\3\0\1"..., 26) = 26"#, 8, Some(18));
    // Only decoding can show that the dots are data, even if they complete the frame.
    for size in [0x05, 0x50] {
        let paste = format!(r"b'\x00\x00\x00\x{size:02x}ab...'");
        let ParseOutcome::Bytes(both) = read(paste.as_bytes()) else {
            panic!("expected bytes");
        };
        assert_eq!(both[0].bytes(), [0, 0, 0, size, b'a', b'b']);
        assert_eq!(both[1].bytes(), [&both[0].bytes()[..], b"..."].concat());
    }
}

#[test]
fn markers_in_dumps_become_gaps() {
    for mark in ["...", "[snip]", "<32 bytes omitted>", "-- 8< --", "and so on"] {
        let paste = format!(
            "00000000: 0000 0012 0003 0001 0000 0000 0000 0000\n{mark}\n\
             00000030: 0000 0000 0000 0000 0000 0000 0000 0000\n"
        );
        let part = best(&paste).parts[0].clone();
        assert_eq!(part.bytes.len(), 32, "{paste}");
        assert_eq!((part.holes[0].at, part.holes[0].len), (16, Some(32)), "{paste}");
    }
    // `*` also works in a quoted dump.
    let paste = "> 00000000: 0000 0012 0003 0001 0000 0000 0000 0000\n> *\n\
                 > 00000030: 0000 0000 0000 0000 0000 0000 0000 0000\n";
    assert_eq!(best(paste).bytes().len(), 64);
}
