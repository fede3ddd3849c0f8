//! Running captures that bring nothing for a while.

use super::*;

#[test]
fn the_second_pause_gives_up_a_hole_that_was_acknowledged() {
    for (acked, n_delivered) in [(106, 6), (102, 2)] {
        let mut talk = Talk::new();
        talk.send(End::A, 99, None, Flags::SYN, b"");
        talk.send(End::B, 499, Some(100), Flags::SYN, b"");
        talk.send(End::A, 100, Some(500), Flags::PSH, b"ab");
        talk.send(End::A, 104, Some(500), Flags::PSH, b"ef");
        talk.send(End::B, 500, Some(acked), Flags::ACK, b"");
        for expected in [2, n_delivered] {
            talk.flows.pause(&mut talk.log);
            assert_eq!(talk.log.flows[0].a.bytes.len(), expected);
        }
    }
}
