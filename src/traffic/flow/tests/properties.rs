//! Properties that hold for arbitrary segments.

use super::*;

proptest! {
    /// The fast path delivers and counts the same as the general path.
    #[test]
    fn fast_path_matches_general_path(turns in prop::collection::vec((any::<bool>(), 0..4_u32, 0..60_u8), 1..60)) {
        let mut sim = Simulation::new();
        sim.handshake();
        let mut sent = Both { a: ISN.wrapping_add(1), b: ISN.wrapping_add(1) };
        for (is_a, len, fate) in turns {
            let from = if is_a { End::A } else { End::B };
            let (seq, ack) = (*sent.of(from), Some(*sent.of(from.other())));
            let bytes = &[fate; 4][..len as usize];
            match fate {
                0 => {}
                1 => sim.send(from, seq, ack, Flags::FIN, bytes),
                2 => sim.send(from, seq, ack, Flags::RST, bytes),
                3 => sim.send(from, seq.wrapping_sub(2), ack, Flags::PSH, &[bytes, b"ab"].concat()),
                4 => sim.send_truncated(from, seq, ack, Flags::PSH, b"", len),
                _ => sim.send(from, seq, ack, Flags::PSH, bytes),
            }
            *sent.of_mut(from) = seq.wrapping_add(len);
            sim.packet += u64::from(fate) * 10;
        }
        let mut general = Simulation::new();
        general.log.capture = sim.log.capture.clone();
        for (segment, sender) in sim.segments.iter().zip(general.pairs.senders(&sim.segments)) {
            general.flows.push(segment, sender, Default::default(), &mut general.log);
        }
        prop_assert_eq!(sim.end(), general.end());
    }

    /// In any arrival order, every captured byte is delivered at its offset and the others are
    /// gaps.
    #[test]
    fn reassembles_a_stream_in_any_order(
        ranges in segments(200),
        tail in 0usize..3,
        wrap in prop::bool::ANY,
    ) {
        let sent: Vec<u8> = (0..200u8).collect();
        let isn = if wrap { u32::MAX - 50 } else { 1000 };
        let mut sim = Simulation::new();
        sim.send(End::A, isn, None, Flags::SYN, b"");
        let mut captured = [false; 200];
        for (at, len) in ranges {
            let end = (at + len).min(200);
            captured[at..end].fill(true);
            let seq = isn.wrapping_add(1 + at as u32);
            sim.send(End::A, seq, None, Flags::PSH, &sent[at..end]);
        }
        // The peer's acknowledgments do not affect the bytes.
        for _ in 0..tail {
            sim.send(End::B, 5, Some(isn.wrapping_add(1)), Flags::ACK, b"");
        }
        let log = sim.end();
        prop_assert_eq!(log.conflicts, 0);
        let last = captured.iter().rposition(|&is| is).map_or(0, |at| at + 1);
        let expected: Vec<Option<u8>> = (0..last)
            .map(|at| captured[at].then_some(sent[at]))
            .collect();
        prop_assert_eq!(&log.flows[0].a.bytes, &expected);
    }

    /// A lossless conversation is delivered in causal order, however its packets are shuffled.
    #[test]
    fn restores_causal_order(order in Just((0usize..40).collect::<Vec<_>>()).prop_shuffle()) {
        let mut sim = Simulation::new();
        sim.handshake();
        for idx in order {
            let turn = (idx / 2) as u32;
            let byte = [idx as u8];
            if idx % 2 == 0 {
                sim.data(End::A, turn, Some(turn), &byte);
            } else {
                sim.data(End::B, turn, Some(turn + 1), &byte);
            }
        }
        let log = sim.end();
        let delivered: Vec<u8> = log.order.iter().map(|&(_, byte)| byte).collect();
        prop_assert_eq!(delivered, (0..40).collect::<Vec<u8>>());
    }

    #[test]
    fn random_segments_do_not_panic(packets in prop::collection::vec(
        (prop::bool::ANY, any::<u32>(), any::<Option<u32>>(), any::<u8>(), 0usize..20, 0u32..5), 0..60,
    )) {
        let mut sim = Simulation::new();
        for (from, seq, ack, flags, len, missing) in packets {
            let from = if from { End::A } else { End::B };
            // Cluster some of the numbers and leave the others random.
            let seq = if seq % 3 == 0 { seq % 64 } else { seq };
            sim.send_truncated(from, seq, ack.map(|ack| if ack % 3 == 0 { ack % 64 } else { ack }), Flags(flags), &vec![7; len], missing);
        }
        sim.end();
    }
}

/// `Log` panics on inconsistent events, such as a stream that ends twice.
#[test]
fn stray_segments_and_a_reset_before_two_syns_do_not_panic() {
    let mut sim = Simulation::new();
    sim.send_truncated(End::B, 425_052_631, None, Flags(0xd8), b"", 1);
    sim.send(End::B, 0, Some(2_058_392_755), Flags::RST, &[7]);
    sim.send(End::B, 0, None, Flags(0), b"");
    // SYN with ACK, then SYN with URG and another initial sequence number.
    sim.send(End::B, 0, None, Flags(0x12), b"");
    sim.send(End::B, 1, None, Flags(0x22), b"");
    sim.end();
}
