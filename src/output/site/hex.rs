//! Inline hex bytes, coloured by message section.

use std::fmt::{self, Write};

use crate::output::render::html::section_class;
use crate::protocol::event::Section;

/// Writes each run of bytes in the colour of its section.
pub(super) fn hex(out: &mut String, runs: &[(Section, &[u8])]) -> fmt::Result {
    write!(out, "<span class=\"hex\">")?;
    let runs = runs.iter().filter(|(_, bytes)| !bytes.is_empty());
    for (idx, (section, bytes)) in runs.enumerate() {
        let space = if idx > 0 { " " } else { "" };
        let digits: Vec<String> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        write!(out, "{space}<i class=\"{}\">{}</i>", section_class(*section), digits.join(" "))?;
    }
    write!(out, "</span>")
}
