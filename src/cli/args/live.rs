//! `--interface` and `--write`, shared by the commands that can capture traffic themselves.

use std::path::PathBuf;

/// The options of a live capture.
#[derive(Clone, Debug, Default, clap::Args)]
pub(in crate::cli) struct LiveArgs {
    /// Capture on a network interface, such as lo, eth0 or any, with dumpcap or else tcpdump.
    /// --port becomes the capture filter; without it, all TCP ports except 22 are captured
    #[arg(long, short, value_name = "NAME", conflicts_with_all = ["inputs", "follow"])]
    pub interface: Option<String>,

    /// With --interface, also write the packets to FILE, which must not exist
    #[arg(long, short, value_name = "FILE", requires = "interface")]
    #[arg(conflicts_with = "inputs")]
    pub write: Option<PathBuf>,
}

impl LiveArgs {
    /// The first of these options that is given.
    pub(super) fn given(&self) -> Option<&'static str> {
        let write = self.write.as_ref().map(|_| "--write");
        self.interface.as_ref().map(|_| "--interface").or(write)
    }
}
