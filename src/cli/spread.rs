//! Text, or rows, that several threads make and one writes, in order.

use std::{
    collections::VecDeque,
    io,
    num::NonZero,
    sync::{Mutex, mpsc},
    thread,
};

/// Parts that a thread may be ahead of the writer, which bounds the memory.
const AHEAD: usize = 3;

/// More threads than this would only wait for the one that writes.
const MAX_THREADS: usize = 4;

/// Has the parts of something made by several threads, each with a state of its own, and written one
/// after the other. A part is made in what an earlier one was made in, or in a new one: `make`
/// leaves nothing of that. Whoever is free makes the next part, the writer too: so no thread waits for
/// a slower one, and none has to be woken for each part.
///
/// # Errors
/// What `write` returns; then no further parts are asked for.
pub(super) fn spread<S, P: Send>(
    n_parts: usize,
    state: impl Fn() -> S + Sync,
    empty: impl Fn() -> P,
    make: impl Fn(&mut S, usize, &mut P) + Sync,
    mut write: impl FnMut(&mut P) -> io::Result<()>,
) -> io::Result<()> {
    let n_threads = thread::available_parallelism().map_or(1, NonZero::get);
    let n_threads = n_threads.min(MAX_THREADS).min(n_parts);
    let (orders, open) = mpsc::channel::<Order<P>>();
    let open = Mutex::new(open);
    let fill = |state: &mut S, mut order: Order<P>| {
        make(state, order.part, &mut order.room);
        // Behind a failed write nobody wants it.
        let _ = order.done.send(order.room);
    };
    thread::scope(|scope| {
        // The others end when this is dropped.
        let orders = orders;
        for _ in 1..n_threads {
            scope.spawn(|| {
                let mut state = state();
                let next = || open.lock().ok()?.recv().ok();
                while let Some(order) = next() {
                    fill(&mut state, order);
                }
            });
        }
        let order = |part, room| {
            let (done, made) = mpsc::sync_channel(1);
            let _ = orders.send(Order { part, room, done });
            made
        };
        let mut parts = 0..n_parts;
        let first = parts.by_ref().take(AHEAD * n_threads);
        let mut awaited: VecDeque<_> = first.map(|part| order(part, empty())).collect();
        let mut state = state();
        // Who holds the lock may be waiting for an order, which only this thread gives.
        let untaken = || open.try_lock().ok()?.try_recv().ok();
        while let Some(next) = awaited.pop_front() {
            let mut made = next.try_recv();
            while made.is_err()
                && let Some(order) = untaken()
            {
                fill(&mut state, order);
                made = next.try_recv();
            }
            // A thread that drops an order has panicked, which the scope passes on.
            let Ok(mut made) = made.or_else(|_| next.recv()) else {
                break;
            };
            write(&mut made)?;
            // Memory that is new costs more than the text that is written to it.
            awaited.extend(parts.next().map(|part| order(part, made)));
        }
        Ok(())
    })
}

/// A part to be made, what it is made in, and where it goes then.
struct Order<P> {
    part: usize,
    room: P,
    done: mpsc::SyncSender<P>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic]
    fn nobody_waits_for_a_part_that_panicked() {
        let make = |(): &mut (), part, (): &mut ()| assert_ne!(part, 7);
        let _ = spread(100, || (), || (), make, |()| Ok(()));
    }

    #[test]
    fn parts_are_written_in_order_and_a_failed_write_ends_it() {
        for n_parts in [0, 1, 2, 7, 1000] {
            let mut all = Vec::new();
            let make = |made: &mut usize, part: usize, text: &mut Vec<u8>| {
                text.clear();
                *made += 1;
                text.extend_from_slice(format!("{part},").as_bytes());
            };
            spread(
                n_parts,
                || 0,
                Vec::new,
                make,
                |text| {
                    all.extend_from_slice(text);
                    Ok(())
                },
            )
            .unwrap();
            let expected: String = (0..n_parts).map(|part| format!("{part},")).collect();
            assert_eq!(String::from_utf8(all).unwrap(), expected);
            let mut n_written = 0;
            let ended = spread(
                n_parts,
                || 0,
                Vec::new,
                make,
                |_| {
                    n_written += 1;
                    match n_written {
                        3 => Err(io::ErrorKind::BrokenPipe.into()),
                        _ => Ok(()),
                    }
                },
            );
            assert_eq!(ended.is_err(), n_parts >= 3);
            assert_eq!(n_written, n_parts.min(3));
        }
    }
}
