//! Child processes and their pipes.
//!
//! A child belongs to a job object, which Windows ends when this process closes it, however it ends.

#![allow(unsafe_code)]

use std::{
    fs::File,
    io,
    os::windows::{
        io::{AsRawHandle, HandleOrNull, OwnedHandle},
        process::CommandExt,
    },
    process::{Child, ChildStdout, Command},
    ptr,
};

use windows_sys::Win32::System::{
    Console::{CTRL_BREAK_EVENT, GenerateConsoleCtrlEvent},
    JobObjects::{
        AssignProcessToJobObject, CreateJobObjectW, JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE,
        JOBOBJECT_EXTENDED_LIMIT_INFORMATION, JobObjectExtendedLimitInformation,
        SetInformationJobObject, TerminateJobObject,
    },
    Threading::CREATE_NEW_PROCESS_GROUP,
};

#[derive(Debug)]
pub(crate) struct Group {
    job: OwnedHandle,
    /// The id of the console's process group, which is that of the child.
    id: u32,
}

impl Group {
    pub(crate) fn spawn(command: &mut Command) -> io::Result<(Child, Group)> {
        let job = create_job()?;
        let mut child = command.creation_flags(CREATE_NEW_PROCESS_GROUP).spawn()?;
        // SAFETY: both handles are open.
        if unsafe { AssignProcessToJobObject(job.as_raw_handle(), child.as_raw_handle()) } == 0 {
            let error = io::Error::last_os_error();
            // A child that has already ended cannot be assigned, and its messages say why it did.
            if child.try_wait()?.is_none() {
                return child.kill().and(Err(error));
            }
        }
        let id = child.id();
        Ok((child, Group { job, id }))
    }

    /// Sends Ctrl-Break, because a new process group ignores Ctrl-C. That needs a console.
    pub(crate) fn terminate(&self) {
        // SAFETY: the arguments are plain numbers.
        unsafe { GenerateConsoleCtrlEvent(CTRL_BREAK_EVENT, self.id) };
    }

    pub(crate) fn kill(&self) {
        // SAFETY: the handle is open.
        unsafe { TerminateJobObject(self.job.as_raw_handle(), 1) };
    }
}

fn create_job() -> io::Result<OwnedHandle> {
    // SAFETY: null selects the defaults. The result is null or a handle that nothing else owns.
    let job = unsafe { HandleOrNull::from_raw_handle(CreateJobObjectW(ptr::null(), ptr::null())) };
    let job = OwnedHandle::try_from(job).map_err(|_| io::Error::last_os_error())?;
    let mut limits = JOBOBJECT_EXTENDED_LIMIT_INFORMATION::default();
    limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
    let (class, len) = (JobObjectExtendedLimitInformation, size_of_val(&limits) as u32);
    let limits = ptr::from_ref(&limits).cast();
    // SAFETY: the handle is open, and `limits` points to `len` bytes of the type that `class` names.
    match unsafe { SetInformationJobObject(job.as_raw_handle(), class, limits, len) } {
        0 => Err(io::Error::last_os_error()),
        _ => Ok(job),
    }
}

pub(crate) fn request_statistics(_: &Child, _: &File) -> bool {
    false
}

pub(crate) fn pipe_as_file(pipe: ChildStdout) -> File {
    OwnedHandle::from(pipe).into()
}

pub(crate) fn enlarge_pipe(_: &File) -> bool {
    false
}

pub(crate) fn is_root() -> bool {
    false
}
