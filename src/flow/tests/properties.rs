//! What holds for any segments.

use super::*;

proptest! {
    /// Most segments of a conversation go the short way; the long one delivers and counts the same.
    #[test]
    fn the_short_way_is_the_long_one(turns in prop::collection::vec((any::<bool>(), 0..4_u32, 0..60_u8), 1..60)) {
        let mut talk = Talk::new();
        talk.handshake();
        let mut sent = Both { a: ISN.wrapping_add(1), b: ISN.wrapping_add(1) };
        for (is_a, len, fate) in turns {
            let from = if is_a { End::A } else { End::B };
            let (seq, ack) = (*sent.of(from), Some(*sent.of(from.other())));
            let bytes = &[fate; 4][..len as usize];
            match fate {
                0 => {}
                1 => talk.send(from, seq, ack, Flags::FIN, bytes),
                2 => talk.send(from, seq, ack, Flags::RST, bytes),
                3 => talk.send(from, seq.wrapping_sub(2), ack, Flags::PSH, &[bytes, b"ab"].concat()),
                4 => talk.send_cut(from, seq, ack, Flags::PSH, b"", len),
                _ => talk.send(from, seq, ack, Flags::PSH, bytes),
            }
            *sent.of_mut(from) = seq.wrapping_add(len);
            talk.packet += u64::from(fate) * 10;
        }
        let mut long = Talk::new();
        long.log.capture = talk.log.capture.clone();
        for (segment, sender) in talk.segments.iter().zip(long.pairs.senders(&talk.segments)) {
            long.flows.push(segment, sender, &[], &mut long.log);
        }
        prop_assert_eq!(talk.end(), long.end());
    }

    /// Whatever arrives in whatever order: all bytes that were captured come out at their places,
    /// the others as gaps, against a bitmap.
    #[test]
    fn any_order_gives_the_stream(
        cuts in segments(200),
        tail in 0usize..3,
        wrap in prop::bool::ANY,
    ) {
        let sent: Vec<u8> = (0..200u8).collect();
        let isn = if wrap { u32::MAX - 50 } else { 1000 };
        let mut talk = Talk::new();
        talk.send(End::A, isn, None, Flags::SYN, b"");
        let mut captured = [false; 200];
        for (at, len) in cuts {
            let end = (at + len).min(200);
            captured[at..end].fill(true);
            let seq = isn.wrapping_add(1 + at as u32);
            talk.send(End::A, seq, None, Flags::PSH, &sent[at..end]);
        }
        // What the other end has acknowledged changes nothing in the bytes.
        for _ in 0..tail {
            talk.send(End::B, 5, Some(isn.wrapping_add(1)), Flags::ACK, b"");
        }
        let log = talk.end();
        prop_assert_eq!(log.conflicts, 0);
        let last = captured.iter().rposition(|&is| is).map_or(0, |at| at + 1);
        let expected: Vec<Option<u8>> = (0..last)
            .map(|at| captured[at].then_some(sent[at]))
            .collect();
        prop_assert_eq!(&log.flows[0].a.bytes, &expected);
    }

    /// A conversation in which each side answers the other comes out in its order however its
    /// packets were shuffled, if none is missing.
    #[test]
    fn any_order_gives_the_conversation(order in Just((0usize..40).collect::<Vec<_>>()).prop_shuffle()) {
        let mut talk = Talk::new();
        talk.handshake();
        for idx in order {
            let turn = (idx / 2) as u32;
            let byte = [idx as u8];
            if idx % 2 == 0 {
                talk.data(End::A, turn, Some(turn), &byte);
            } else {
                talk.data(End::B, turn, Some(turn + 1), &byte);
            }
        }
        let log = talk.end();
        let heard: Vec<u8> = log.order.iter().map(|&(_, byte)| byte).collect();
        prop_assert_eq!(heard, (0..40).collect::<Vec<u8>>());
    }

    /// Segments that make no sense at all.
    #[test]
    fn nothing_panics(packets in prop::collection::vec(
        (prop::bool::ANY, any::<u32>(), any::<Option<u32>>(), any::<u8>(), 0usize..20, 0u32..5), 0..60,
    )) {
        let mut talk = Talk::new();
        for (from, seq, ack, flags, len, missing) in packets {
            let from = if from { End::A } else { End::B };
            // Some of the numbers close together, the others anywhere.
            let seq = if seq % 3 == 0 { seq % 64 } else { seq };
            talk.send_cut(from, seq, ack.map(|ack| if ack % 3 == 0 { ack % 64 } else { ack }), Flags(flags), &vec![7; len], missing);
        }
        talk.end();
    }
}
