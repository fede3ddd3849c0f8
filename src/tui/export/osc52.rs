//! Sets the terminal's clipboard with the OSC 52 escape sequence, which works over SSH and in tmux.

use base64::{Engine, engine::general_purpose::STANDARD};

/// Maximum payload size. xterm limits a sequence to 100,000 characters, and other terminals follow
/// it.
pub(crate) const MAX_CLIPBOARD_BYTES: usize = 74_000;

/// The terminal multiplexer that the TUI runs in, if any.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Multiplexer {
    None,
    Tmux,
}

impl Multiplexer {
    /// Detects tmux from the environment.
    pub(crate) fn detect() -> Multiplexer {
        match std::env::var_os("TMUX") {
            Some(value) if !value.is_empty() => Multiplexer::Tmux,
            _ => Multiplexer::None,
        }
    }
}

/// The escape sequence that puts `text` on the clipboard.
pub(crate) fn sequence(text: &str, multiplexer: Multiplexer) -> String {
    let set = format!("\x1b]52;c;{}\x07", STANDARD.encode(text));
    match multiplexer {
        Multiplexer::None => set,
        // Depending on its settings, tmux either handles the plain sequence or passes the wrapped
        // one through. Sending both is harmless.
        Multiplexer::Tmux => format!("{set}\x1bPtmux;\x1b{set}\x1b\\"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_base64_encoded() {
        assert_eq!(sequence("\x07key", Multiplexer::None), "\x1b]52;c;B2tleQ==\x07");
        assert_eq!(
            sequence("key", Multiplexer::Tmux),
            "\x1b]52;c;a2V5\x07\x1bPtmux;\x1b\x1b]52;c;a2V5\x07\x1b\\"
        );
    }
}
