//! The options of live capture, shared by the commands that can capture traffic themselves.

use std::{path::PathBuf, time::Duration};

use crate::traffic::capture::{WindowSize, parse_size};

/// The options of a live capture.
#[derive(Clone, Debug, Default, clap::Args)]
#[command(group(clap::ArgGroup::new("live").multiple(true)))]
pub(in crate::cli) struct LiveArgs {
    /// Capture on a network interface, such as lo, eth0 or any. Uses dumpcap or else tcpdump.
    /// --port becomes the capture filter; without it, all TCP ports except 22 are captured
    #[arg(long, short, value_name = "NAME", group = "live", conflicts_with = "inputs")]
    pub interface: Option<String>,

    /// With --interface, capture what this BPF expression selects, e.g. 'udp port 4789' for
    /// mirrored traffic in VXLAN. --port then applies to the TCP inside
    #[arg(
        long,
        value_name = "BPF",
        requires = "interface",
        conflicts_with_all = ["inputs", "proxy", "command_config"]
    )]
    pub capture_filter: Option<String>,

    /// With --interface or --proxy, stop after this time, e.g. 30, 90s or 5m
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    #[arg(requires = "live", conflicts_with = "inputs")]
    pub duration: Option<Duration>,

    /// With --interface or --proxy, also write the packets to FILE. It must not exist
    #[arg(long, short, value_name = "FILE", requires = "live")]
    #[arg(conflicts_with = "inputs")]
    pub write: Option<PathBuf>,

    /// With --write, start a new numbered file at this size, e.g. 500M
    #[arg(long, value_name = "SIZE", value_parser = parse_bytes)]
    #[arg(requires = "write", conflicts_with = "inputs")]
    pub rotate_size: Option<u64>,

    /// With --rotate-size, keep only the newest N files
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    #[arg(requires = "rotate_size", conflicts_with = "inputs")]
    pub rotate_files: Option<u64>,

    #[command(flatten)]
    pub proxy: super::proxy::ProxyArgs,
}

impl LiveArgs {
    /// The first of these options that is given. The others require one of them.
    pub(super) fn given(&self) -> Option<&'static str> {
        let write = self.write.as_ref().map(|_| "--write");
        let proxy = (!self.proxy.proxy.is_empty()).then_some("--proxy");
        let config = self.proxy.command_config.as_ref().map(|_| "--command-config");
        self.interface.as_ref().map(|_| "--interface").or(proxy).or(config).or(write)
    }

    /// Whether there is an interface or a proxy in the place of inputs.
    pub(in crate::cli) fn has_source(&self) -> bool {
        self.interface.is_some() || self.is_proxy()
    }

    pub(in crate::cli) fn is_proxy(&self) -> bool {
        !self.proxy.proxy.is_empty() || self.proxy.command_config.is_some()
    }
}

/// `--window`, for the commands that need only recent traffic.
#[derive(Clone, Copy, Debug, Default, clap::Args)]
pub(in crate::cli) struct WindowArg {
    /// Temporary space for an interface, the proxy, a pipe or --follow. The oldest traffic is discarded to stay
    /// within it [default: 1G in the TUI, otherwise 192M]
    #[arg(long, value_name = "SIZE", value_parser = parse_window)]
    pub window: Option<u64>,
}

impl WindowArg {
    /// The window of a command that prints rows. It only has to hold incomplete messages.
    pub(in crate::cli) fn for_rows(self) -> Option<WindowSize> {
        WindowSize::fitted(self.window.unwrap_or(192 << 20))
    }

    pub(in crate::cli) fn for_screen(self) -> Option<WindowSize> {
        WindowSize::fitted(self.window.unwrap_or(1 << 30))
    }
}

fn parse_bytes(text: &str) -> Result<u64, &'static str> {
    parse_size(text).ok_or("expected a size such as 500M or 2G")
}

fn parse_window(text: &str) -> Result<u64, String> {
    match parse_bytes(text)? {
        ..WindowSize::MIN => Err(format!("expected at least {}M", WindowSize::MIN >> 20)),
        bytes => Ok(bytes),
    }
}

fn parse_duration(text: &str) -> Result<Duration, &'static str> {
    let duration = match text.parse() {
        Ok(seconds) => Duration::try_from_secs_f64(seconds).ok(),
        Err(_) => (text.parse::<jiff::SignedDuration>().ok()).and_then(|it| it.try_into().ok()),
    };
    let positive = duration.filter(|duration| !duration.is_zero());
    positive.ok_or("expected a positive time such as 30, 90s, 5m or 2h")
}
