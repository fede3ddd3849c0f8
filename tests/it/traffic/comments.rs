//! The text of a pcapng comment is shown only on request, because a recorder may put a password in it.

use std::fs;

use kafscope::internals::{schema::Catalogue, tui::SessionSource};

use crate::support::{
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, leaks},
    program::kafscope,
    timed_capture,
    tui_tree::Tui,
};

fn block(ty: u32, fields: &[u8], comment: &str) -> Vec<u8> {
    let padded =
        |bytes: &[u8]| [bytes, &[0; 3][..bytes.len().next_multiple_of(4) - bytes.len()]].concat();
    let option =
        [&[1, 0, comment.len() as u8, 0], &padded(comment.as_bytes())[..], &[0; 4]].concat();
    let body = [padded(fields), option].concat();
    let len = (body.len() as u32 + 12).to_le_bytes();
    [&ty.to_le_bytes()[..], &len, &body, &len].concat()
}

/// A capture with a comment on its section, its interface and each packet, and its number of packets.
fn commented() -> (Vec<u8>, usize) {
    let (pcap, comment) = (connected().file(), format!("kcat -X sasl.password={MARKER}"));
    let section = [&0x1a2b_3c4d_u32.to_le_bytes()[..], &[1, 0, 0, 0], &[0xff; 8]].concat();
    let mut file = block(0x0a0d_0d0a, &section, &comment);
    file.extend(block(1, &[&pcap[20..24], &[0; 4]].concat(), &comment));
    let (mut rest, mut n_packets) = (&pcap[24..], 0);
    while let Some((header, after)) = rest.split_first_chunk::<16>() {
        let (data, later) =
            after.split_at(u32::from_le_bytes(*header[8..].first_chunk().unwrap()) as usize);
        file.extend(block(6, &[&[0; 12], &header[8..], data].concat(), &comment));
        (rest, n_packets) = (later, n_packets + 1);
    }
    (file, n_packets)
}

#[test]
fn commands_count_the_comments() {
    let (file, n_packets) = commented();
    for args in
        [&["list", "-"][..], &["check", "-", "--all"], &["show", "-", "--filter", "true", "--json"]]
    {
        let run = kafscope(args, &file);
        let output = run.stdout + &run.stderr;
        assert!(
            output.contains(&format!("have {n_packets} comments")) && !leaks(&output),
            "{output}"
        );
    }
    for format in DOCUMENT_FORMATS.into_iter().chain(["pcap"]) {
        let (copy, stderr) = export(&file, format, &[]);
        assert!(!leaks(copy) && !leaks(&stderr), "{format}");
        assert!(
            stderr.contains(&format!("omitted the capture's {} comments", n_packets + 2)),
            "{stderr}"
        );
    }
}

#[test]
fn provenance_and_v_show_them() {
    let (file, n_packets) = commented();
    for flag in ["--wide", "--json"] {
        assert!(leaks(kafscope(&["show", "-", "1", "--provenance", flag], &file).stdout), "{flag}");
    }
    for (flags, n_comments) in
        [(&["--provenance"][..], n_packets), (&["--provenance", "--json"], n_packets), (&[], 0)]
    {
        let listed = kafscope(&[&["show", "-", "--connection", "1"], flags].concat(), &file).stdout;
        assert_eq!(listed.matches(MARKER).count(), n_comments, "{listed}");
    }
    let path = tempfile::NamedTempFile::with_suffix(".pcapng").unwrap();
    fs::write(&path, file).unwrap();
    let session = Box::leak(Box::new(timed_capture::session(path.path())));
    let mut tui = Tui::on(SessionSource::new(session, Catalogue::current()), 120, 40);
    assert!(!leaks(tui.text()));
    assert!(leaks(tui.press("v").text()));
    assert!(!leaks(tui.press("<esc> y").text()));
    assert!(leaks(tui.press("<esc> <tab> v").text()));
}
