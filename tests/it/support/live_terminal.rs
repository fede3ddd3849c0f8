//! Runs the program on a terminal, with a capture that arrives in parts through a pipe.

use std::{
    fs::File,
    io::Write,
    ops::{Deref, DerefMut},
    process::Command,
};

use tempfile::TempDir;

use super::{capture_builder::Traffic, pty::Terminal};

/// The pipe stays open until this is dropped.
pub(crate) struct LiveTerminal {
    terminal: Terminal,
    pipe: File,
    n_sent: usize,
    _directory: TempDir,
}

impl LiveTerminal {
    pub(crate) fn start(arguments: &str, columns: u16, rows: u16) -> LiveTerminal {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("pipe");
        assert!(Command::new("mkfifo").arg(&path).status().unwrap().success());
        let line = format!("exec kafscope {arguments} - < {}", path.display());
        let terminal = Terminal::shell(&line, columns, rows);
        let pipe = File::options().write(true).open(path).unwrap();
        LiveTerminal { terminal, pipe, n_sent: 0, _directory: directory }
    }

    /// Sends the packets that were added to `traffic` since the last call.
    pub(crate) fn feed(&mut self, traffic: &Traffic) -> &mut LiveTerminal {
        self.feed_file(&traffic.file())
    }

    /// Sends what was appended to a capture `file` since the last call.
    pub(crate) fn feed_file(&mut self, file: &[u8]) -> &mut LiveTerminal {
        self.pipe.write_all(&file[self.n_sent..]).unwrap();
        self.n_sent = file.len();
        self
    }
}

impl Deref for LiveTerminal {
    type Target = Terminal;

    fn deref(&self) -> &Terminal {
        &self.terminal
    }
}

impl DerefMut for LiveTerminal {
    fn deref_mut(&mut self) -> &mut Terminal {
        &mut self.terminal
    }
}
