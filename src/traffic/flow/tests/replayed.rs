//! Replayed connections and reused ports.

use super::*;

/// Three requests with their responses.
fn exchanges(sim: &mut Simulation) {
    for n in 0..3 {
        sim.data(End::A, n * 3, Some(n * 6), b"ask");
        sim.data(End::B, n * 6, Some(n * 3 + 3), b"answer");
        sim.data(End::A, n * 3 + 3, Some(n * 6 + 6), b"");
    }
}

#[test]
fn a_replay_is_a_new_connection() {
    for is_closed in [false, true] {
        let mut sim = Simulation::new();
        for round in 0..2 {
            exchanges(&mut sim);
            if is_closed {
                let at = |n: u32| ISN.wrapping_add(1 + n);
                sim.send(End::A, at(9), Some(at(18)), Flags::FIN, b"");
                sim.send(End::B, at(18), Some(at(10)), Flags::FIN, b"");
                sim.data(End::A, 10, Some(19), b"");
            }
            // Half an hour.
            sim.packet += 1_800_000;
            if round == 1 {
                // A late retransmission with a current acknowledgment is not a replay.
                sim.data(End::A, 6, Some(18 + u32::from(is_closed)), b"ask");
            }
        }
        let log = sim.end();
        assert_eq!(log.flows.len(), 2, "closed: {is_closed}");
        for flow in &log.flows {
            assert_eq!(text(&flow.a), "askaskask");
            assert_eq!(text(&flow.b), "answeransweranswer");
        }
    }
}

#[test]
fn early_duplicates_and_retransmissions_are_not_replays() {
    let mut sim = Simulation::new();
    exchanges(&mut sim);
    // Copies from another interface.
    exchanges(&mut sim);
    // A retransmission after a lost acknowledgment.
    sim.packet += 10_000;
    sim.data(End::B, 12, Some(9), b"answer");
    sim.data(End::A, 9, Some(18), b"more");
    let log = sim.end();
    assert_eq!(log.flows.len(), 1);
    assert_eq!(text(&log.flows[0].a), "askaskaskmore");
}

#[test]
fn data_after_a_fin_opens_a_new_connection() {
    // The peer's FIN is not captured. The new connection starts slightly later, or at the very next
    // sequence number.
    for start in [9 + 65_538, 9 + 1] {
        let mut sim = Simulation::new();
        exchanges(&mut sim);
        let at = |n: u32| ISN.wrapping_add(1 + n);
        sim.send(End::A, at(9), Some(at(18)), Flags::FIN, b"");
        sim.data(End::A, start, Some(70_000), b"another");
        let log = sim.end();
        assert_eq!(log.flows.len(), 2, "{start}");
        assert_eq!(text(&log.flows[0].a), "askaskask");
        assert_eq!(text(&log.flows[1].a), "another");
    }
}

#[test]
fn a_replay_after_a_half_close_is_complete() {
    let mut sim = Simulation::new();
    for _ in 0..2 {
        exchanges(&mut sim);
        let at = |n: u32| ISN.wrapping_add(1 + n);
        sim.send(End::A, at(9), Some(at(18)), Flags::FIN, b"");
        // Half an hour.
        sim.packet += 1_800_000;
    }
    let log = sim.end();
    assert_eq!(log.flows.len(), 2);
    assert_eq!(text(&log.flows[1].a), "askaskask");
}

#[test]
fn only_known_data_counts_as_a_replay_of_a_finished_connection() {
    // An aborted connection whose grace period has expired.
    let abort = |sim: &mut Simulation| {
        exchanges(sim);
        sim.send(End::A, ISN.wrapping_add(10), None, Flags::RST, b"");
        sim.packet += 10_000;
        sim.data(End::A, 9, Some(18), b"");
        assert_eq!(sim.log.counts.len(), 1);
        sim.packet += 100_000;
    };
    for (at, bytes, n_flows) in
        [(6, b"ask".as_slice(), 2), (6, b"ask more", 1), (u32::MAX - 5, b"asked ask", 1)]
    {
        let mut sim = Simulation::new();
        abort(&mut sim);
        let seq = ISN.wrapping_add(1).wrapping_add(at);
        let ack = Some(ISN.wrapping_add(7));
        sim.send(End::A, seq, ack, Flags::PSH, bytes);
        assert_eq!(sim.end().flows.len(), n_flows, "{at}");
    }
    // The peer's data was never acknowledged.
    let mut sim = Simulation::new();
    for n in 0..3 {
        sim.data(End::B, n * 6, Some(9), b"answer");
    }
    sim.send(End::A, ISN.wrapping_add(1), None, Flags::PSH, b"askaskask");
    sim.send(End::A, ISN.wrapping_add(10), None, Flags::RST, b"");
    sim.packet += 10_000;
    sim.data(End::A, 9, None, b"");
    assert_eq!(sim.log.counts.len(), 1);
    sim.packet += 100_000;
    let ack = Some(ISN.wrapping_sub(20));
    sim.send(End::A, ISN.wrapping_add(1), ack, Flags::PSH, b"ask");
    assert_eq!(sim.end().flows.len(), 1);
}

/// A connection on reused ports whose handshake was not captured.
fn reuse_ports(sim: &mut Simulation, start: Both<u32>) {
    for n in 0..3u32 {
        let (asked, answered) = (start.a.wrapping_add(n * 3), start.b.wrapping_add(n * 6));
        sim.send(End::A, asked, Some(answered), Flags::PSH, b"ASK");
        sim.send(End::B, answered, Some(asked.wrapping_add(3)), Flags::PSH, b"ANSWER");
    }
}

#[test]
fn one_unreachable_number_indicates_port_reuse_after_an_idle_period() {
    let near = ISN.wrapping_add(5_000_000);
    let before = ISN.wrapping_sub(1 << 29);
    let beyond = ISN.wrapping_add(3 << 29);
    for (a, b) in [(near, before), (before, near), (near, beyond), (beyond, near)] {
        for at in [0, 20 << 20] {
            // Also with the client's number well ahead.
            let mut sim = Simulation::new();
            exchanges(&mut sim);
            let start = Both { a: a.wrapping_add(at), b };
            sim.packet += 60_000;
            reuse_ports(&mut sim, start);
            let log = sim.end();
            assert_eq!(log.flows.len(), 2, "{a:#x} {b:#x}");
            assert_eq!(text(&log.flows[0].a), "askaskask");
            assert_eq!(text(&log.flows[1].a), "ASKASKASK");
            assert_eq!(text(&log.flows[1].b), "ANSWERANSWERANSWER");
        }
    }
}

#[test]
fn loss_during_an_idle_period_keeps_the_connection() {
    // One end sent a lot of data that was not captured.
    let far = ISN.wrapping_add(1 + 18 + (900 << 20));
    let mut sim = Simulation::new();
    exchanges(&mut sim);
    sim.packet += 60_000;
    reuse_ports(&mut sim, Both { a: ISN.wrapping_add(1 + 9), b: far });
    let log = sim.end();
    assert_eq!(log.flows.len(), 1);
    assert_eq!(text(&log.flows[0].a), "askaskaskASKASKASK");
    // A single corrupt packet after an idle period does not end the connection.
    let mut sim = Simulation::new();
    exchanges(&mut sim);
    sim.packet += 60_000;
    sim.send(End::B, ISN.wrapping_sub(1 << 29), Some(ISN.wrapping_add(10)), Flags::PSH, b"damaged");
    sim.data(End::B, 18, Some(9), b"more");
    sim.data(End::A, 9, Some(22), b"more");
    assert_eq!(text(&sim.end().flows[0].b), "answeransweranswermore");
}

#[test]
fn numbers_that_diverge_in_both_directions_indicate_port_reuse() {
    let (ahead, before) = (ISN.wrapping_add(29 << 20), ISN.wrapping_sub(4 << 20));
    for (a, b) in [(ahead, before), (before, ahead)] {
        let mut sim = Simulation::new();
        exchanges(&mut sim);
        reuse_ports(&mut sim, Both { a, b });
        let log = sim.end();
        assert_eq!(text(&log.flows[0].b), "answeransweranswer");
        assert_eq!(text(&log.flows[1].a), "ASKASKASK");
    }
}
