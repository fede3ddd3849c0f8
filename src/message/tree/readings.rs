//! The numbered readings of a message whose faults or type are a guess, and the choice among them.
//!
//! Invariant: every reading masks the secrets that the first one masks.

use std::sync::Arc;

use super::{NoRepair, Tree};
use crate::protocol::decode::{Confidence, Decoded};
use crate::protocol::event::Severity;
use crate::protocol::schema::Plan;

/// The most readings that a message has.
pub(crate) const MAX_READINGS: usize = 4;

/// One way to read a message.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    /// How it differs from the other readings.
    pub summary: String,
    /// Its strict tree, with its diagnosis.
    pub tree: Tree,
    /// `None` if all readings have the same type.
    pub ty: Option<ReadingType>,
    /// The note on why it has that type, which the tree has while this reading is chosen.
    pub note: Option<String>,
}

#[derive(Clone, Debug)]
pub(crate) enum ReadingType {
    Message(Decoded),
    Structure(&'static Plan),
}

/// The readings of a tree, and which of them it has.
#[derive(Clone, Debug, Default)]
pub(super) struct Choice {
    readings: Arc<[Reading]>,
    /// The faults that all readings have.
    shared: Arc<[String]>,
    idx: usize,
    /// Whether outputs show the strict tree in place of the recovered one.
    pub shows_strict: bool,
    type_guess: Option<TypeGuess>,
}

/// Why the API or structure of a message is a guess.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TypeGuess {
    WithoutRequest,
    /// A request has its correlation id, but does not settle its type.
    DespiteRequest,
}

impl TypeGuess {
    /// What the root of the tree says about it.
    pub(crate) fn remark(self) -> &'static str {
        match self {
            TypeGuess::WithoutRequest => "if it is a response, paste its request first",
            TypeGuess::DespiteRequest => "it may answer another request with this id",
        }
    }
}

impl Reading {
    pub(crate) fn new(summary: String, tree: Tree, ty: Option<ReadingType>) -> Reading {
        Reading { summary, tree, ty, note: None }
    }

    /// Whether it has a fault that a repair would leave, even if the user chose it.
    pub(crate) fn lacks_repair(&self) -> bool {
        self.tree.needs_repair() && !self.tree.has_repair()
    }
}

impl Tree {
    /// The readings, likeliest first; none if the message is valid or its diagnosis certain.
    pub(crate) fn readings(&self) -> &[Reading] {
        &self.strict().choice.readings
    }

    /// The faults that all readings have.
    pub(crate) fn shared_faults(&self) -> &[String] {
        &self.strict().choice.shared
    }

    /// The index of the reading that outputs show; `None` if they show what a receiver sees.
    pub(crate) fn shown_reading(&self) -> Option<usize> {
        let choice = &self.strict().choice;
        (!choice.shows_strict).then_some(choice.idx)
    }

    /// The number of readings to choose from. A certain diagnosis is one.
    pub(crate) fn n_readings(&self) -> usize {
        self.readings().len().max(usize::from(self.strict().has_recovery()))
    }

    /// Whether the API or structure of the message is a guess.
    pub(crate) fn is_type_guessed(&self) -> bool {
        self.type_guess().is_some()
    }

    pub(crate) fn type_guess(&self) -> Option<TypeGuess> {
        self.strict().choice.type_guess
    }

    /// The severity whose colour the faulty rows and bytes have.
    pub(crate) fn fault_severity(&self) -> Severity {
        match self.confidence() {
            Some(Confidence::Low) => Severity::Warning,
            _ => Severity::Error,
        }
    }

    /// Makes outputs show this strict tree, with all of its errors.
    pub(crate) fn show_strict(&mut self) {
        self.choice.shows_strict = true;
    }

    /// Gives this strict tree its `readings`, of which it is the first, and their `shared` faults.
    pub(crate) fn set_readings(&mut self, mut readings: Vec<Reading>, shared: Vec<String>) {
        self.choice.shared = shared.into();
        readings.truncate(MAX_READINGS);
        for Reading { tree, .. } in &mut readings {
            tree.choice = Choice::default();
            tree.keep_secrets_of(self);
            // The repaired bytes would be decoded afresh, as a type that shows the secret.
            if tree.has_secrets() && tree.repaired_as_chosen().is_ok_and(|it| !it.has_secrets) {
                tree.set_repair(Err(NoRepair::Unknown(
                    "another reading has a secret here".to_owned(),
                )));
            }
        }
        self.choice.readings = readings.into();
        self.update_other_reading(|_| {});
    }

    pub(crate) fn set_type_guess(&mut self, guess: TypeGuess) {
        self.choice.type_guess = Some(guess);
        self.update_other_reading(|_| {});
    }

    /// Turns this strict tree into reading `idx`. Returns false if there are not so many.
    pub(crate) fn choose_reading(&mut self, idx: usize) -> bool {
        if idx >= self.n_readings() {
            return false;
        }
        let choice = Choice { idx, shows_strict: false, ..self.choice.clone() };
        if let Some(reading) = choice.readings.get(idx).filter(|_| idx != self.choice.idx) {
            let mut tree = reading.tree.clone();
            tree.keep_secrets_of(self);
            tree.secrecy = self.secrecy;
            tree.notes = std::mem::take(&mut self.notes);
            (tree.comments, tree.omissions) = (Arc::clone(&self.comments), self.omissions);
            let outdated = choice.readings.get(self.choice.idx).and_then(|it| it.note.as_ref());
            if let Some(note) = tree.notes.iter_mut().find(|note| Some(&**note) == outdated) {
                *note = reading.note.clone().unwrap_or_default();
            }
            tree.decode_payloads_like(self);
            *self = tree;
        }
        self.choice = choice;
        self.update_other_reading(|_| {});
        true
    }

    /// The type of the reading that this tree has, if the readings differ in it.
    pub(crate) fn reading_type(&self) -> Option<&ReadingType> {
        self.readings().get(self.strict().choice.idx)?.ty.as_ref()
    }
}
