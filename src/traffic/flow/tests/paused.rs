//! Live captures that go idle.

use super::*;

#[test]
fn the_second_pause_turns_an_acknowledged_hole_into_a_gap() {
    for (acked, n_delivered) in [(106, 6), (102, 2)] {
        let mut sim = Simulation::new();
        sim.send(End::A, 99, None, Flags::SYN, b"");
        sim.send(End::B, 499, Some(100), Flags::SYN, b"");
        sim.send(End::A, 100, Some(500), Flags::PSH, b"ab");
        sim.send(End::A, 104, Some(500), Flags::PSH, b"ef");
        sim.send(End::B, 500, Some(acked), Flags::ACK, b"");
        for expected in [2, n_delivered] {
            sim.flows.pause(&mut sim.log);
            assert_eq!(sim.log.flows[0].a.bytes.len(), expected);
        }
    }
}
