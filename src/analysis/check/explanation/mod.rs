//! What each kind of finding means, and how to confirm it. The tables in `docs/FINDINGS.md` have the
//! same text.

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
    use super::*;

    #[test]
    fn the_manual_has_every_explanation() {
        let manual = include_str!("../../../../docs/FINDINGS.md").replace('`', "");
        for (name, Explanation { meaning, command, confirmation }) in Explanation::all() {
            let run = command.map(|command| format!("Run {command}. ")).unwrap_or_default();
            let (start, end) =
                (format!("| {name} |"), format!("| {meaning} | {run}{confirmation} |"));
            let is_row = |line: &str| line.starts_with(&start) && line.ends_with(&end);
            assert!(manual.lines().any(is_row), "{start} … {end}");
        }
    }

    #[test]
    fn no_explanation_has_markup() {
        for (name, explanation) in Explanation::all() {
            let text = format!("{} {}", explanation.meaning, explanation.how_to_confirm());
            assert!(!text.contains(['`', '*', '[', '|']), "{name}: {text}");
        }
    }
}
