//! Treats the console's Ctrl-C and Ctrl-Break events as SIGINT.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
};

use parking_lot::Mutex;
use windows_sys::{
    Win32::System::Console::{CTRL_BREAK_EVENT, CTRL_C_EVENT, SetConsoleCtrlHandler},
    core::BOOL,
};

pub(crate) const CAN_SUSPEND: bool = false;

const SIGINT: usize = 2;

/// Returns whether the process goes on.
type Action = Box<dyn Fn() -> bool + Send>;

static ACTIONS: Mutex<Vec<Action>> = Mutex::new(Vec::new());

pub(crate) fn catch_termination(number: &Arc<AtomicUsize>) -> io::Result<()> {
    let number = Arc::clone(number);
    register(Box::new(move || {
        number.store(SIGINT, Ordering::Relaxed);
        true
    }))
}

pub(crate) fn catch_first_interrupt(is_signalled: &Arc<AtomicBool>) -> io::Result<()> {
    let is_signalled = Arc::clone(is_signalled);
    register(Box::new(move || !is_signalled.swap(true, Ordering::Relaxed)))
}

pub(crate) fn keep_sigterm_fatal() -> io::Result<()> {
    Ok(())
}

#[allow(clippy::exit)]
pub(crate) fn exit(status: i32) -> ! {
    std::process::exit(status)
}

pub(crate) fn suspend() -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(crate) fn survive_file_size_limit() -> io::Result<()> {
    Ok(())
}

pub(crate) fn ignore_suspension() -> io::Result<()> {
    Ok(())
}

fn register(action: Action) -> io::Result<()> {
    let mut actions = ACTIONS.lock();
    // SAFETY: the handler has the required signature, and lives as long as the process.
    #[allow(unsafe_code)]
    if actions.is_empty() && unsafe { SetConsoleCtrlHandler(Some(on_event), 1) } == 0 {
        return Err(io::Error::last_os_error());
    }
    actions.push(action);
    Ok(())
}

/// Runs on a thread of its own. If it returns false, the default handler ends the process.
extern "system" fn on_event(event: u32) -> BOOL {
    let actions = ACTIONS.lock();
    let is_interrupt = matches!(event, CTRL_C_EVENT | CTRL_BREAK_EVENT);
    (is_interrupt && actions.iter().all(|action| action())).into()
}
