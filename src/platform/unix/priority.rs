//! Keeps long computations from delaying the event loop when all cores are busy.

/// Lowers the scheduling priority of the calling thread and of the threads that it starts.
pub(crate) fn lower_priority() {
    // Only Linux has a nice value per thread; elsewhere it would apply to the event loop too.
    #[cfg(target_os = "linux")]
    {
        const NICE_INCREMENT: i32 = 10;
        // Best effort: a failure only affects key latency.
        let _ = rustix::process::nice(NICE_INCREMENT);
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::thread;

    use super::*;

    #[test]
    fn affects_only_the_calling_thread_and_its_children() {
        let nice = || rustix::process::getpriority_process(None).unwrap();
        let before = nice();
        let lowered = thread::spawn(move || {
            lower_priority();
            thread::spawn(nice).join().unwrap()
        });
        assert_eq!(lowered.join().unwrap(), (before + 10).min(19));
        assert_eq!(nice(), before);
    }
}
