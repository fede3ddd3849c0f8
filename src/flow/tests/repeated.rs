//! Bytes that come twice: from their sender, or from a second tap.

use super::*;

#[test]
fn other_bytes_are_told_a_window_later() {
    // Also once the history has gone round.
    for n_before in [0, limits::REMEMBERED_RUNS as u32 - 100] {
        for (again, n_conflicts) in [(b"kask", 0), (b"kaSk", 1)] {
            let mut talk = Talk::new();
            talk.handshake();
            for n in 0..n_before + 700 {
                talk.data(End::A, n * 3, Some(0), b"ask");
            }
            talk.data(End::A, n_before * 3 + 2, Some(0), again);
            assert_eq!(talk.end().conflicts, n_conflicts);
        }
    }
}

#[test]
fn what_is_forgotten_is_not_compared_with_the_bytes_of_others() {
    let mut talk = Talk::new();
    talk.handshake();
    let n_runs = limits::REMEMBERED_RUNS as u32 + 10;
    talk.data(End::A, 0, Some(0), &vec![b'a'; n_runs as usize]);
    talk.data(End::A, n_runs, Some(0), b"last");
    for n in 0..n_runs {
        talk.data(End::B, n, Some(0), b"b");
    }
    talk.data(End::A, 0, Some(n_runs), &vec![b'a'; n_runs as usize]);
    assert_eq!(talk.log.conflicts, 0);
    talk.data(End::A, n_runs, Some(n_runs), b"LAST");
    assert_eq!(talk.end().conflicts, 1);
}

/// What follows a handshake, to the end.
fn converse(talk: &mut Talk) {
    let at = |n: u32| ISN.wrapping_add(1 + n);
    talk.data(End::A, 0, Some(0), b"ask");
    talk.data(End::B, 0, Some(3), b"answer");
    talk.send(End::A, at(3), Some(at(6)), Flags::FIN, b"");
    talk.send(End::B, at(6), Some(at(4)), Flags::FIN, b"");
}

#[test]
fn a_tap_whose_clock_is_seconds_ahead_brings_nothing_new() {
    for has_handshake in [false, true] {
        for (millis, n_flows) in [(3_000, 1), (50_000, 1), (70_000, 2)] {
            let mut talk = Talk::new();
            for file in 0..2 {
                talk.file = file;
                if has_handshake {
                    talk.handshake();
                }
                converse(&mut talk);
                talk.packet += millis;
            }
            assert_eq!(talk.end().flows.len(), n_flows, "{has_handshake} {millis}");
        }
    }
}

#[test]
fn the_answer_to_a_syn_may_be_of_the_second_tap_alone() {
    let mut talk = Talk::new();
    talk.send(End::A, ISN, None, Flags::SYN, b"");
    converse(&mut talk);
    talk.handshake();
    converse(&mut talk);
    assert_eq!(talk.end().flows.len(), 1);
}
