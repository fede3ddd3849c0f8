//! Duplicate bytes, from retransmissions or from a second tap.

use super::*;

#[test]
fn detects_a_conflict_a_full_window_later() {
    // Also after the history ring has wrapped around.
    for n_before in [0, limits::MAX_HISTORY_RUNS as u32 - 100] {
        for (again, n_conflicts) in [(b"kask", 0), (b"kaSk", 1)] {
            let mut sim = Simulation::new();
            sim.handshake();
            for n in 0..n_before + 700 {
                sim.data(End::A, n * 3, Some(0), b"ask");
            }
            sim.data(End::A, n_before * 3 + 2, Some(0), again);
            assert_eq!(sim.end().conflicts, n_conflicts);
        }
    }
}

#[test]
fn evicted_runs_are_not_compared_with_other_data() {
    let mut sim = Simulation::new();
    sim.handshake();
    let n_runs = limits::MAX_HISTORY_RUNS as u32 + 10;
    sim.data(End::A, 0, Some(0), &vec![b'a'; n_runs as usize]);
    sim.data(End::A, n_runs, Some(0), b"last");
    for n in 0..n_runs {
        sim.data(End::B, n, Some(0), b"b");
    }
    sim.data(End::A, 0, Some(n_runs), &vec![b'a'; n_runs as usize]);
    assert_eq!(sim.log.conflicts, 0);
    sim.data(End::A, n_runs, Some(n_runs), b"LAST");
    assert_eq!(sim.end().conflicts, 1);
}

/// One exchange and an orderly close.
fn converse(sim: &mut Simulation) {
    let at = |n: u32| ISN.wrapping_add(1 + n);
    sim.data(End::A, 0, Some(0), b"ask");
    sim.data(End::B, 0, Some(3), b"answer");
    sim.send(End::A, at(3), Some(at(6)), Flags::FIN, b"");
    sim.send(End::B, at(6), Some(at(4)), Flags::FIN, b"");
}

#[test]
fn ignores_duplicates_from_a_tap_whose_clock_is_ahead() {
    for has_handshake in [false, true] {
        for (millis, n_flows) in [(3_000, 1), (50_000, 1), (70_000, 2)] {
            let mut sim = Simulation::new();
            for file in 0..2 {
                sim.file = file;
                if has_handshake {
                    sim.handshake();
                }
                converse(&mut sim);
                sim.packet += millis;
            }
            assert_eq!(sim.end().flows.len(), n_flows, "{has_handshake} {millis}");
        }
    }
}

#[test]
fn the_syn_ack_may_appear_only_on_the_second_tap() {
    let mut sim = Simulation::new();
    sim.send(End::A, ISN, None, Flags::SYN, b"");
    converse(&mut sim);
    sim.handshake();
    converse(&mut sim);
    assert_eq!(sim.end().flows.len(), 1);
}
