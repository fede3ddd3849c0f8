//! Where a capture ends must not decide what is reported of the time before.

use std::{collections::BTreeSet, fs, ops::Range};

use crate::support::{
    network_scene::{METADATA, SERVER, cluster, metadata},
    program::kafscope,
    raised::raised,
    random::Random,
    recording::{DIRECTORY, recordings},
    sweep,
};

const NETWORK: &str = "tests/data/network";

/// A little-endian pcap file, as its header and the time in milliseconds and bytes of each packet.
struct Pcap {
    header: Vec<u8>,
    packets: Vec<(usize, Vec<u8>)>,
}

impl Pcap {
    fn read(path: &str) -> Pcap {
        let file = zstd::decode_all(fs::File::open(path).unwrap()).unwrap();
        let (header, mut rest) = file.split_at(24);
        assert!(header.starts_with(b"\xd4\xc3\xb2\xa1"), "{path}");
        let mut packets = Vec::new();
        let mut start = None;
        while !rest.is_empty() {
            let [seconds, micros, len] =
                [0, 4, 8].map(|at| u32::from_le_bytes(*rest[at..].first_chunk().unwrap()) as usize);
            let time = seconds * 1_000 + micros / 1_000;
            let packet = rest.split_off(..16 + len).unwrap();
            packets.push((time.saturating_sub(*start.get_or_insert(time)), packet.to_vec()));
        }
        Pcap { header: header.to_vec(), packets }
    }

    fn length(&self) -> usize {
        self.packets.last().unwrap().0
    }

    fn cut(&self, start: usize, end: usize) -> Vec<u8> {
        let kept = self.packets.iter().filter(|(time, _)| (start..=end).contains(time));
        kept.fold(self.header.clone(), |mut file, (_, packet)| {
            file.extend(packet);
            file
        })
    }

    /// The kind and subject of what `check` raises from `start` to `end`, with or without notes.
    fn raised(&self, start: usize, end: usize, has_notes: bool) -> BTreeSet<[String; 2]> {
        let shown = raised(&self.cut(start, end))
            .into_iter()
            .filter(|[severity, ..]| has_notes || severity != "note");
        shown.map(|[_, kind, subject]| [kind, subject]).collect()
    }
}

#[test]
#[ignore = "slow"]
fn a_longer_capture_of_a_shared_cluster_keeps_every_warning_as_a_finding_of_its_own() {
    let pcap = Pcap::read(&format!("{NETWORK}/shared-cluster.pcap.zst"));
    let mut random = Random(5);
    let n_cuts = sweep::size(6, 60);
    let step = pcap.length() / n_cuts;
    let ends = (0..n_cuts).map(|idx| 10_000 + idx * step + random.below(step));
    let mut warned = BTreeSet::new();
    for end in ends.chain([pcap.length()]) {
        let all = pcap.raised(0, end, true);
        assert!(warned.is_subset(&all), "at {end} ms, {warned:?} became {all:?}");
        warned.extend(pcap.raised(0, end, false));
    }
    let kinds = Vec::from_iter(warned.iter().map(|[kind, _]| kind));
    assert_eq!(kinds, ["consumer-lag", "produce-failures", "slow-replication", "unknown-topic"]);
}

#[test]
#[ignore = "slow"]
fn a_cut_of_a_healthy_capture_gains_no_warning() {
    let mut random = Random(6);
    let controls = recordings().into_iter().filter(|name| name.contains("-healthy"));
    let controls = sweep::sample(controls.collect(), 8, &mut random);
    let mut paths = Vec::from_iter(controls.iter().map(|name| (format!("{DIRECTORY}/{name}"), 0)));
    for (name, earliest) in [
        ("ends-before-retry", 0),
        ("ends-before-response", 0),
        ("happy-eyeballs-franz-go", 0),
        ("retired-backend-tls-librdkafka", 0),
        // Until then, its consumer asks for a topic that does not exist.
        ("commits-at-markers", 7_000),
    ] {
        paths.push((format!("{NETWORK}/{name}.pcap.zst"), earliest));
    }
    for (path, earliest) in paths {
        let pcap = Pcap::read(&path);
        for idx in 0..sweep::size(4, 40) {
            let start = earliest + idx % 2 * random.below(pcap.length() / 2);
            let end = start + 1_000 + random.below(pcap.length() - start);
            let has_packets = pcap.packets.iter().any(|(time, _)| (start..=end).contains(time));
            let start = if has_packets { start } else { 0 };
            assert_eq!(
                pcap.raised(start, end, false),
                BTreeSet::new(),
                "{path}, {start} to {end} ms"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn no_cut_of_a_rolling_restart_claims_a_crash_or_blames_a_client() {
    /// The milliseconds from each SIGTERM until clients have settled after the broker's election.
    const RESTARTS: [Range<usize>; 3] = [13_000..78_000, 78_000..141_000, 141_000..192_000];
    let pcap = Pcap::read(&format!("{NETWORK}/rolling-restart.pcap.zst"));
    let mut random = Random(7);
    let mut cuts = Vec::from(RESTARTS);
    // These start in the last moments of a shutdown.
    cuts.extend((145_000..148_000).step_by(500).map(|start| start..start + 60_000));
    for _ in 0..sweep::size(30, 400) {
        let start = random.below(pcap.length() - 10_000);
        cuts.push(start..start + 10_000 + random.below(120_000));
    }
    for Range { start, end } in cuts {
        let text = kafscope(&["check", "-"], pcap.cut(start, end)).stdout;
        let splits = |time| RESTARTS.iter().any(|it| it.start < time && time < it.end);
        let warnings = text.lines().filter(|line| line.starts_with("warning ["));
        let n_warnings =
            warnings.filter(|it| !it.contains("[slow-") && !it.contains("[long-wait]")).count();
        assert!(n_warnings <= usize::from(splits(start) || splits(end)), "{start}..{end}: {text}");
        for claim in [
            "without handing over",
            "was fenced",
            "not sent again",
            "[duplicate-writes]",
            "[stale-leader]",
            "warning [advertised-listener]",
        ] {
            assert!(!text.contains(claim), "{start}..{end}: {text}");
        }
    }
}

#[test]
fn only_its_own_brokers_departure_excuses_the_close_of_an_old_connection() {
    for (remaining, warns) in [([1, 3], false), ([1, 2], true)] {
        let (mut net, mut sockets) = cluster(3);
        let mut old = net.socket(2, 9092);
        net.wait(4_000);
        net.ask(&mut old, METADATA, &metadata(&[1, 2, 3], 1));
        net.wait(100);
        net.close(&mut old, SERVER);
        for _ in 0..20 {
            net.wait(200);
            net.exchange(&mut sockets[0], METADATA, &metadata(&remaining, 1));
        }
        let findings = net.findings();
        assert_eq!(findings.iter().any(|it| it["kind"] == "unanswered"), warns, "{findings:?}");
    }
}
