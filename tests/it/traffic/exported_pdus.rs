//! Wireshark's exported PDUs, as tshark 4.0 and 4.6 write them after decrypting TLS.

use crate::support::{
    program::kafscope,
    tls_fixtures::{fixture, fixture_path, stored},
};

/// The sorted rows of a command that reports no problem.
fn rows(args: &[&str], input: &[u8]) -> Vec<String> {
    let run = kafscope(args, input);
    assert_eq!((run.status, run.stderr.as_str()), (0, ""), "{args:?}");
    let mut rows = Vec::from_iter(run.stdout.lines().map(str::to_owned));
    rows.sort();
    rows
}

#[test]
#[ignore = "slow"]
fn exchanges_equal_those_decrypted_with_the_key_log() {
    let dir = tempfile::tempdir().unwrap();
    // The SMPP dissector, which takes some messages for its own, withholds their last bytes.
    for (pdus, tls, more) in [
        ("pdus40_tls12", "tls12", ",request.body,response.body"),
        ("pdus46_tls13_heuristic", "tls13", ""),
    ] {
        let columns = &format!("--columns=client,server,api{more}");
        let keys = stored(dir.path(), "keys", &fixture(&format!("{tls}.keylog")));
        let pcap = fixture_path(&format!("{tls}_kafka.pcap"));
        let expected = rows(&["list", &pcap, "--json", columns, "--keylog", &keys], b"");
        let name = format!("{pdus}.pcapng");
        for input in [&fixture_path(&name), "-"] {
            let found = rows(&["list", input, "--json", columns], &fixture(&name));
            assert!(found == expected && found.len() > 100, "{pdus} {input}");
        }
    }
}

#[test]
fn messages_of_several_records_are_read_once_and_can_be_exported() {
    let dir = tempfile::tempdir().unwrap();
    let sizes = [10, 40_000, 10, 100, 100, 20_000, 10, 20_000, 20_000, 100, 70_000, 10];
    let value = |&n: &usize| format!("value-{n} ").repeat(n)[..n].to_owned();
    let values = |path: &str| {
        let rows = kafscope(&["records", path, "--columns=value", "--csv"], "").stdout;
        Vec::from_iter(rows.lines().skip(1).map(|row| row.trim_matches('"').to_owned()))
    };
    for name in ["pdus40_ipv6", "pdus46_ipv6"] {
        let path = fixture_path(&format!("{name}.pcapng"));
        assert!(values(&path) == Vec::from_iter(sizes.iter().map(value)), "{name}");
        let out = dir.path().join(format!("{name}.pcap"));
        let out = out.to_str().unwrap();
        assert_eq!(kafscope(&["export", &path, "11", "-o", out], "").status, 0);
        assert!(values(out) == [value(&70_000)], "{name}");
    }
}

#[test]
fn truncation_and_pdus_without_tcp_ports_are_reported() {
    let mut file = fixture("pdus46_ipv6.pcapng");
    let tcp = [0, 24, 0, 4, 0, 0, 0, 2];
    let at = file.windows(8).position(|tag| tag == tcp).unwrap();
    file[at + 7] = 3;
    let run = kafscope(&["list", "-"], &file[..file.len() - 200]);
    for note in ["link type 252", "the file is truncated"] {
        assert!(run.stderr.contains(note), "{}", run.stderr);
    }
}
