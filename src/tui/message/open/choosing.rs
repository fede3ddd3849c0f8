//! Steps through the readings of an open message, and applies the one that is shown.

use std::sync::Arc;

use super::{editing::detected_interpretation, open_message::OpenMessage};

use crate::message::tree::{ReadingType, Secrecy};
use crate::tui::keys::{Action, Keymap};

impl OpenMessage {
    /// Shows the next reading, and the strict tree after the last. Returns false if there is none.
    pub(crate) fn next_reading(&mut self, secrecy: Secrecy) -> bool {
        if self.tree.n_readings() == 0 || !self.is_decoded() {
            return false;
        }
        let mut tree = self.tree.strict().clone();
        if !tree.choose_reading(tree.shown_reading().map_or(0, |idx| idx + 1)) {
            tree.choose_reading(0);
            if tree.recovered().is_some() {
                tree.show_strict();
            }
        }
        let decoded = match tree.reading_type() {
            Some(ReadingType::Message(header)) => Some(header.clone()),
            Some(ReadingType::Structure(_)) => None,
            None => self.decoded.clone(),
        };
        if tree.reading_type().is_some() {
            self.detected = detected_interpretation(&tree, decoded.as_ref());
        }
        self.replace_tree(tree.into_shown().into(), decoded, secrecy);
        self.select_blamed();
        true
    }

    /// Makes the repair of the shown reading as one change, and returns the lines that describe it.
    /// One that is in doubt is only offered the first time.
    pub(crate) fn repair(&mut self, keymap: &Keymap) -> Result<Vec<String>, String> {
        self.check_decoded()?;
        if self.follow_typed_bytes() {
            return Ok(vec!["updated the lengths that enclose the edit".to_owned()]);
        }
        let tree = Arc::clone(&self.tree);
        let repaired = tree.repaired_as_chosen().map_err(|reason| reason.to_string())?;
        if let Some((doubt, _)) = repaired.doubt.as_ref().filter(|_| !self.is_repair_offered) {
            let [next, again] = [Action::NextReading, Action::Repair].map(|it| keymap.name_of(it));
            let idx = tree
                .shown_reading()
                .ok_or_else(|| format!("no reading is shown; {next} shows one"))?;
            self.is_repair_offered = true;
            return Err(format!("{doubt}; {again} again applies reading {}", idx + 1));
        }
        let pairs = self.raw_frame().iter().zip(&repaired.bytes);
        let at = pairs.take_while(|(old, new)| old == new).count();
        // The offsets of a step are those before it, so its last change is made first.
        let changes = repaired.steps.iter().flat_map(|step| step.changes.iter().rev());
        self.edit_buffer().make(changes.map(|(edit, _)| edit));
        self.move_to_change(at);
        Ok(repaired.report(tree.secrecy() == Secrecy::Hide))
    }
}
