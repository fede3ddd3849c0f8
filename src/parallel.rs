//! Produces results on several threads and hands them over in order, in bounded memory.

use std::{
    collections::VecDeque,
    io,
    num::NonZero,
    panic::resume_unwind,
    sync::mpsc,
    thread::{self, Scope},
};

use parking_lot::Mutex;

/// Chunks in flight per thread. This bounds memory use.
const MAX_CHUNKS_PER_THREAD: usize = 3;

/// Additional threads would only wait for the writer.
const MAX_THREADS: usize = 4;

/// Threads of [`map_in_order`]. Each may hold a whole decompressed message.
const MAX_MAPPING_THREADS: usize = 16;

/// Input per chunk of [`map_in_order`], enough to amortise handing it over.
const CHUNK_BYTES: usize = 256 << 10;

/// The fixed cost of an item, as bytes of input.
const ITEM_BYTES: usize = 1 << 10;

/// Chunks whose items are held at once.
const WINDOW_CHUNKS: usize = 128;

/// Runs `work` on a thread of `scope` or, if no thread can start, at once on this one. The returned
/// function waits for the result.
pub(crate) fn spawn<'s, T: Send + 's>(
    scope: &'s Scope<'s, '_>,
    work: impl FnOnce() -> T + Copy + Send + 's,
) -> impl FnOnce() -> T {
    let started = thread::Builder::new().spawn_scoped(scope, work).map_err(|_| work());
    move || match started {
        Ok(thread) => thread.join().unwrap_or_else(|panic| resume_unwind(panic)),
        Err(result) => result,
    }
}

/// The error for a thread that is needed and did not start.
pub(crate) fn start_error(error: io::Error) -> io::Error {
    io::Error::other(format!("cannot start a thread: {error}"))
}

/// Calls `map` for each item in parallel, and `consume` with the item and its result in order. The
/// work is divided by `size`, an item's bytes of input. Only `map` runs on other threads.
///
/// # Errors
/// Returns the first error from `consume`.
pub(crate) fn map_in_order<T: Sync, R: Send>(
    items: impl Iterator<Item = T>,
    size: impl Fn(&T) -> usize,
    map: impl Fn(&T) -> R + Sync,
    mut consume: impl FnMut(&T, R) -> io::Result<()>,
) -> io::Result<()> {
    let mut items = items.fuse();
    let mut window: Vec<Vec<T>> = Vec::new();
    window.resize_with(WINDOW_CHUNKS, Vec::new);
    loop {
        for chunk in &mut window {
            chunk.clear();
            let mut n_bytes = 0;
            while n_bytes < CHUNK_BYTES
                && let Some(item) = items.next()
            {
                n_bytes += ITEM_BYTES + size(&item);
                chunk.push(item);
            }
        }
        let n_chunks = window.partition_point(|chunk| !chunk.is_empty());
        if n_chunks == 0 {
            return Ok(());
        }
        let fill = |(): &mut (), chunk: usize, results: &mut Vec<R>| {
            results.extend(window.get(chunk).into_iter().flatten().map(&map));
        };
        let mut pending = window.iter().flatten();
        let write = |results: &mut Vec<R>| {
            results.drain(..).zip(&mut pending).try_for_each(|(result, item)| consume(item, result))
        };
        write_in_order_on(MAX_MAPPING_THREADS, n_chunks, || (), Vec::new, fill, write)?;
    }
}

/// Calls `fill` for each chunk index in parallel and `write` for each result in order.
///
/// Each thread has its own state. Buffers are reused, so `fill` must overwrite or clear any
/// previous content. The calling thread also fills chunks while the next one is not ready, so no
/// thread waits for a slower one and none has to be woken per chunk.
///
/// # Errors
/// Returns the first error from `write`; no further chunks are then scheduled.
pub(crate) fn write_in_order<S, B: Send>(
    n_chunks: usize,
    new_state: impl Fn() -> S + Sync,
    new_buffer: impl Fn() -> B,
    fill: impl Fn(&mut S, usize, &mut B) + Sync,
    write: impl FnMut(&mut B) -> io::Result<()>,
) -> io::Result<()> {
    write_in_order_on(MAX_THREADS, n_chunks, new_state, new_buffer, fill, write)
}

/// Like [`write_in_order`] with up to `max_threads` threads, for chunks that take much longer to
/// fill than to write.
pub(crate) fn write_in_order_on<S, B: Send>(
    max_threads: usize,
    n_chunks: usize,
    new_state: impl Fn() -> S + Sync,
    new_buffer: impl Fn() -> B,
    fill: impl Fn(&mut S, usize, &mut B) + Sync,
    mut write: impl FnMut(&mut B) -> io::Result<()>,
) -> io::Result<()> {
    let n_threads = thread::available_parallelism().map_or(1, NonZero::get);
    let n_threads = n_threads.min(max_threads).min(n_chunks);
    let (sender, queue) = mpsc::channel::<Job<B>>();
    let queue = Mutex::new(queue);
    let run = |state: &mut S, mut job: Job<B>| {
        fill(state, job.chunk, &mut job.buffer);
        // The receiver is gone after a failed write.
        let _ = job.done.send(job.buffer);
    };
    thread::scope(|scope| {
        // Moved into the scope because dropping it stops the workers.
        let sender = sender;
        for _ in 1..n_threads {
            // This thread does the work of any that cannot start.
            drop(thread::Builder::new().spawn_scoped(scope, || {
                let mut state = new_state();
                let next = || queue.lock().recv().ok();
                while let Some(job) = next() {
                    run(&mut state, job);
                }
            }));
        }
        let schedule = |chunk, buffer| {
            let (done, result) = mpsc::sync_channel(1);
            let _ = sender.send(Job { chunk, buffer, done });
            result
        };
        let mut chunks = 0..n_chunks;
        let first = chunks.by_ref().take(MAX_CHUNKS_PER_THREAD * n_threads);
        let mut pending: VecDeque<_> = first.map(|chunk| schedule(chunk, new_buffer())).collect();
        let mut state = new_state();
        // Must not block: the lock holder may be waiting for a job, which only this thread sends.
        let try_take_job = || queue.try_lock()?.try_recv().ok();
        while let Some(next) = pending.pop_front() {
            let mut result = next.try_recv();
            while result.is_err()
                && let Some(job) = try_take_job()
            {
                run(&mut state, job);
                result = next.try_recv();
            }
            // A job is dropped only if its worker panicked; the scope propagates the panic.
            let Ok(mut buffer) = result.or_else(|_| next.recv()) else {
                break;
            };
            write(&mut buffer)?;
            // Reuse the buffer: touching fresh memory costs more than formatting the text.
            pending.extend(chunks.next().map(|chunk| schedule(chunk, buffer)));
        }
        Ok(())
    })
}

/// A chunk to produce, the buffer to fill and the channel that returns it.
struct Job<B> {
    chunk: usize,
    buffer: B,
    done: mpsc::SyncSender<B>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic]
    fn propagates_a_panic_instead_of_hanging() {
        let fill = |(): &mut (), chunk, (): &mut ()| assert_ne!(chunk, 7);
        let _ = write_in_order(100, || (), || (), fill, |()| Ok(()));
    }

    #[test]
    fn writes_in_order_and_stops_on_error() {
        for n_chunks in [0, 1, 2, 7, 1000] {
            let mut all = Vec::new();
            let fill = |n_filled: &mut usize, chunk: usize, text: &mut Vec<u8>| {
                text.clear();
                *n_filled += 1;
                text.extend_from_slice(format!("{chunk},").as_bytes());
            };
            write_in_order(
                n_chunks,
                || 0,
                Vec::new,
                fill,
                |text| {
                    all.extend_from_slice(text);
                    Ok(())
                },
            )
            .unwrap();
            let expected: String = (0..n_chunks).map(|chunk| format!("{chunk},")).collect();
            assert_eq!(String::from_utf8(all).unwrap(), expected);
            let mut n_written = 0;
            let result = write_in_order(
                n_chunks,
                || 0,
                Vec::new,
                fill,
                |_| {
                    n_written += 1;
                    match n_written {
                        3 => Err(io::ErrorKind::BrokenPipe.into()),
                        _ => Ok(()),
                    }
                },
            );
            assert_eq!(result.is_err(), n_chunks >= 3);
            assert_eq!(n_written, n_chunks.min(3));
        }
    }
}
