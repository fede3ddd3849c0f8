//! Strings whose escapes belong to one language or tool.

use super::*;

/// The request with a newline, a backslash, a `$` and many letters in it.
fn long() -> Vec<u8> {
    let mut bytes = b"\0\0\0\0\0\x03\0\0\0\0\x01\x2c\0\x04\\\n$o\0\0\0\x01\0\x50".to_vec();
    bytes.extend([b'a'; 80]);
    bytes.extend(b" #\"quoted\" // it's\x1b[0m\n\0");
    let size = bytes.len() - 4;
    bytes[3] = u8::try_from(size).unwrap();
    bytes
}

/// Emulates `sed -n l`, which wraps lines at 69 characters with a backslash.
fn sed(bytes: &[u8]) -> String {
    let mut lines = vec![String::new()];
    for &byte in bytes {
        let piece = match byte {
            b'\n' => {
                lines.last_mut().unwrap().push_str("$\n");
                lines.push(String::new());
                continue;
            }
            b'\\' => "\\\\".to_owned(),
            0x20..=0x7e => char::from(byte).to_string(),
            _ => format!("\\{byte:03o}"),
        };
        if lines.last().unwrap().len() + piece.len() > 69 {
            lines.last_mut().unwrap().push_str("\\\n");
            lines.push(String::new());
        }
        lines.last_mut().unwrap().push_str(&piece);
    }
    lines.concat() + "$\n"
}

#[test]
fn reads_sed_list_output() {
    assert_metadata("sed -n l", &sed(METADATA));
    let candidate = best(&sed(&long()));
    assert_eq!(candidate.notation, "sed -n l");
    assert_eq!(candidate.bytes(), long());
    // The final `$` is a line feed if the size prefix requires one.
    assert_eq!(parts("\\000\\000\\000\\002\\001$"), [b"\0\0\0\x02\x01\n".to_vec()]);
}

#[test]
fn display_escapes_keep_quotes_comments_and_line_breaks() {
    let shown = |style: &dyn Fn(u8) -> String| -> String {
        long().iter().map(|byte| style(*byte)).collect()
    };
    let caret = |byte: u8| match byte {
        0x20..=0x7e => char::from(byte).to_string(),
        _ => format!("^{}", char::from(byte ^ 0x40)),
    };
    let cat = |byte: u8| match byte {
        b'\n' => "\n".to_owned(),
        _ => caret(byte),
    };
    let cat_all = |byte: u8| match byte {
        b'\n' => "$\n".to_owned(),
        _ => caret(byte),
    };
    let mail = |byte: u8| match byte {
        b'\n' => "\n".to_owned(),
        0x20..=0x3c | 0x3e..=0x7e => char::from(byte).to_string(),
        _ => format!("={byte:02X}"),
    };
    let styles: [&dyn Fn(u8) -> String; 3] = [&cat, &cat_all, &mail];
    for style in styles {
        let paste = shown(style);
        assert_eq!(best(&paste).bytes(), long(), "{paste}");
    }
}

#[test]
fn reads_short_decimal_escapes() {
    assert_metadata("string with decimal escapes", r#""\0\0\0\18\0\3\0\0\0\0\1,\0\4demo\0\0\0\0""#);
    // Without an 8 or 9, both octal (C, strace) and decimal (Lua) are candidates.
    let ParseOutcome::Bytes(both) = read(br#""\0\0\0\22\0\3\0\1""#) else {
        panic!("expected bytes");
    };
    assert_eq!(both[0].bytes(), [0, 0, 0, 0o22, 0, 3, 0, 1]);
    assert_eq!(both[0].notation, "string with octal escapes");
    let lua = [0, 0, 0, 22, 0, 3, 0, 1];
    assert!(both[1..].iter().any(|other| other.bytes() == lua));
    // Rust's NUL, and a digit.
    assert_eq!(parts(r#"b"\0\x01\09""#), [[0, 1, 0, b'9']]);
}

#[test]
fn expands_gdb_repeats_in_strings() {
    assert_eq!(
        parts(
            r#"$1 = "\000\000\000\022\000\003", '\000' <repeats 4 times>, "\001,\000\004demo", '\000' <repeats 4 times>"#
        ),
        [METADATA]
    );
    assert_eq!(
        parts(r#"$1 = '\000' <repeats 3 times>, "\004", 'a' <repeats 4 times>"#),
        [b"\0\0\0\x04aaaa"]
    );
    // Without a repeat marker, the strings stay separate.
    assert_eq!(parts(r#"["\000\001\002\003", "\000\001"]"#).len(), 2);
    let part = best(r#"$1 = "\000\000", '\000' <repeats 14 times>..."#).parts[0].clone();
    assert_eq!((part.bytes.len(), part.holes[0].at), (16, 16));
}

#[test]
fn collapses_doubled_backslashes() {
    let doubled = |print: &dyn Fn(u8) -> String| -> String {
        METADATA.iter().map(|byte| print(*byte)).collect()
    };
    let print = |byte: u8| match byte {
        b'a'..=b'z' => char::from(byte).to_string(),
        _ => format!("\\\\{byte:03o}"),
    };
    assert_eq!(parts(&format!("E'{}'", doubled(&print))), [METADATA]);
    let print = |byte: u8| format!("\\\\x{byte:02x}");
    assert_eq!(parts(&doubled(&print)), [METADATA]);
    // PostgreSQL's hex format has a single `\x` and is plain hex.
    let hex: String = METADATA.iter().map(|byte| format!("{byte:02x}")).collect();
    assert_metadata("hex stream", &format!("1\t\\\\x{hex}"));
}

#[test]
fn reads_quoted_printable() {
    assert_metadata(
        "quoted-printable",
        "=00=00=00=12=00=03=00=00=00=00=01,=00=\n=04demo=00=00=00=00=\n",
    );
    assert_metadata(
        "quoted-printable",
        "=00=00=00=12=00=03=00=00=00=00=01,=00=\r\n=04demo=00=00=00=00=\r\n",
    );
    assert_eq!(parts("=00=00=00=06=00\t=3D\nb=01"), [b"\0\0\0\x06\0\t=\nb\x01".to_vec()]);
}

#[test]
fn reads_angle_bracket_escapes_among_letters() {
    let print = |byte: u8| match byte {
        b'a'..=b'z' => char::from(byte).to_string(),
        _ => format!("<{byte:02X}>"),
    };
    let paste: String = METADATA.iter().map(|byte| print(*byte)).collect();
    assert_metadata("hex in angle brackets", &paste);
    // Carets are escapes only if the size prefix then matches.
    assert_eq!(parts("<00><00><00>^D<00>a^Lb"), [b"\0\0\0\x04\0a\x0cb".to_vec()]);
    assert_eq!(parts("<00><00><00><04><00>a^L"), [b"\0\0\0\x04\0a^L".to_vec()]);
    // Bracketed pairs alone are plain hex.
    assert_metadata(
        "hex bytes",
        &METADATA.iter().map(|b| format!("<{b:02x}> ")).collect::<String>(),
    );
}

/// The variable's value is unknown, and its name is not data.
#[test]
fn a_variable_in_a_string_is_a_gap() {
    for (paste, bytes, at) in [
        (r#"printf "$header\x00\x12ab""#, &b"\0\x12ab"[..], 0),
        (r#"echo -ne "\x00\x01${len}\x00\x12""#, b"\0\x01\0\x12", 2),
        (r#"req="\x00\x01$(size 3)\x00\x12""#, b"\0\x01\0\x12", 2),
        (r#"my $req = "\x00$header\x00\x12\x03";"#, b"\0\0\x12\x03", 1),
        (r#"$req .= "\x00$h{len}\x00\x12\x03";"#, b"\0\0\x12\x03", 1),
        (r#"fwrite($sock, "\x00$a[0]\x00\x12\x03");"#, b"\0\0\x12\x03", 1),
        (r"send(`\x00\x12${header}\x00\x03`)", b"\0\x12\0\x03", 2),
    ] {
        let candidate = best(paste);
        assert_eq!(candidate.bytes(), bytes, "{paste}");
        let [hole] = candidate.parts[0].holes[..] else {
            panic!("{candidate:?}");
        };
        assert_eq!((hole.at, hole.len), (at, None), "{paste}");
        let sign = paste.rfind('$').unwrap();
        let sign = paste.rfind("$h{").unwrap_or(sign);
        assert_eq!(hole.place.column as usize, sign + 1, "{paste}");
        let expected = "is a variable whose value is not in the paste";
        assert!(candidate.warnings[0].text.ends_with(expected), "{candidate:?}");
    }
    // A trailing variable leaves a gap after the last byte.
    let candidate = best(r#"printf "\x00\x12$header""#);
    assert_eq!(candidate.parts[0].holes[0].at, 2);
}

#[test]
fn a_dollar_sign_without_interpolation_is_a_byte() {
    for paste in
        [r#"printf '\x00$header\x00'"#, r#"printf "\x00\$header\x00""#, r#"b"\x00$header\x00""#]
    {
        let candidate = best(paste);
        assert_eq!(candidate.bytes(), b"\0$header\0", "{paste}");
        assert_eq!(candidate.warnings, [], "{paste}");
    }
    // An unknown language produces a warning.
    let candidate = best(r#"send("\x00$header\x00")"#);
    assert_eq!(candidate.bytes(), b"\0$header\0");
    assert!(candidate.warnings[0].text.starts_with("`$header` is read literally"));
    // A self-reference appends, so it leaves no gap.
    assert_eq!(parts(r#"req="$req\x00\x12""#), [b"\0\x12"]);
    let other = best(r#"req="$eq\x00\x12""#);
    assert_eq!((other.bytes(), other.parts[0].holes.len()), (vec![0, 0x12], 1));
}
