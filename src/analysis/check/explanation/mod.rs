//! What each kind of finding means, and how to confirm it. A test writes the meanings into the tables of
//! `docs/FINDINGS.md`.

mod incidents;
mod messages;

use super::incidents::IncidentKind;

/// The explanation of a kind of finding, in plain text.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Explanation {
    pub(crate) meaning: &'static str,
    /// The arguments of the command that confirms the finding, without the input.
    pub(crate) command: Option<&'static str>,
    /// What to look for, in the output of the command if there is one.
    pub(crate) confirmation: &'static str,
}

impl Explanation {
    fn new(
        meaning: &'static str,
        command: Option<&'static str>,
        confirmation: &'static str,
    ) -> Explanation {
        Explanation { meaning, command, confirmation }
    }

    /// Every kind's name and explanation. `tls` occurs twice, and first as an incident.
    pub(crate) fn all() -> impl Iterator<Item = (&'static str, Explanation)> {
        let incidents = IncidentKind::ALL.iter().map(|&it| (it.name(), incidents::explain(it)));
        incidents.chain(messages::KINDS.map(|it| (it.name(), messages::explain(it))))
    }

    /// How to confirm the finding, in sentences.
    pub(crate) fn how_to_confirm(&self) -> String {
        match self.command {
            Some(command) => format!("Run \"kafscope {command}\". {}", self.confirmation),
            None => self.confirmation.to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::{env, fs};

    use super::*;

    /// `TRYCMD=overwrite cargo test --lib explanation` writes the tables.
    #[test]
    fn the_manual_has_every_explanation() {
        let path = "docs/FINDINGS.md";
        let manual = fs::read_to_string(path).unwrap();
        let explanations = Vec::from_iter(Explanation::all());
        let (of_incidents, of_messages) = explanations.split_at(IncidentKind::ALL.len());
        let written = with_rows(&manual, "## Incidents", of_incidents);
        let written = with_rows(&written, "## Messages and the capture", of_messages);
        if env::var("TRYCMD").is_ok_and(|mode| mode == "overwrite") {
            fs::write(path, written).unwrap();
        } else {
            assert!(written == manual, "{path} is outdated; run this test with TRYCMD=overwrite");
        }
    }

    /// Writes the row of each kind below `heading`. A new row follows that of the preceding kind.
    fn with_rows(page: &str, heading: &str, explanations: &[(&str, Explanation)]) -> String {
        let (above, below) = page.split_once(heading).unwrap();
        let mut lines = Vec::from_iter(below.split('\n').map(str::to_owned));
        let mut row_idx = lines.iter().position(|line| line == "|---|---|").unwrap();
        for (name, explanation) in explanations {
            let start = format!("| `{name}` |");
            let row = format!("{start} {} |", explanation.meaning);
            if let Some(idx) = lines.iter().position(|line| line.starts_with(&start)) {
                row_idx = idx;
                lines[row_idx] = row;
            } else {
                row_idx += 1;
                lines.insert(row_idx, row);
            }
        }
        format!("{above}{heading}{}", lines.join("\n"))
    }

    #[test]
    fn a_row_is_rewritten_or_added() {
        let explanations = [("a", "First."), ("b", "Second.")]
            .map(|(name, meaning)| (name, Explanation::new(meaning, None, "")));
        let page = "| `a` | Above. |\n# Kinds\n|---|---|\n| `a` | Old. |\n\nText.\n";
        assert_eq!(
            with_rows(page, "# Kinds", &explanations),
            page.replace("| `a` | Old. |", "| `a` | First. |\n| `b` | Second. |")
        );
    }

    #[test]
    fn no_explanation_has_markup() {
        for (name, explanation) in Explanation::all() {
            let text = format!("{} {}", explanation.meaning, explanation.how_to_confirm());
            assert!(!text.contains(['`', '*', '[', '|']), "{name}: {text}");
        }
    }
}
