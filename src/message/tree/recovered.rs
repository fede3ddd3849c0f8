//! The two readings of a malformed message. The strict tree is what a receiver decodes; the
//! recovered tree shows the same bytes as the diagnosis reads them.
//!
//! Invariant: decoding returns the strict tree, which is all that scripts and filters see. The
//! recovered tree is derived from it on first use, and again after it has changed.

use std::sync::{Arc, OnceLock};

use super::{NodeId, NodeProblem, RowFault, Tree, undo::undo};
use crate::protocol::decode::{Confidence, DiagnosisNote, Edit};
use crate::protocol::event::{Code, Problem, Severity};
use crate::protocol::wire::BufferId;

/// What a tree knows of its diagnosis and of its other reading.
#[derive(Clone, Debug, Default)]
pub(super) struct Diagnosis {
    notes: Vec<DiagnosisNote>,
    confidence: Option<Confidence>,
    /// With low confidence, the offset from which the fields may be something else.
    doubt_at: usize,
    recovery: Option<Arc<Recovery>>,
    recovered: OnceLock<Arc<Tree>>,
    /// In a recovered tree, the strict tree that it was derived from.
    strict: Option<Arc<Tree>>,
    /// The faulty rows of a recovered tree, sorted by node.
    pub faults: Vec<(NodeId, RowFault)>,
}

/// What a recovered tree is built from.
#[derive(Debug)]
pub(crate) struct Recovery {
    /// In order, the edits of each step and the bytes that they apply to.
    pub steps: Vec<(Vec<Edit>, Arc<Vec<u8>>)>,
    /// The decoded result of the last step.
    pub edited: Tree,
}

impl Tree {
    /// The tree that people see: the recovered one if there is one, or else this one.
    pub(crate) fn shown(&self) -> &Tree {
        self.shown_reading().and_then(|_| self.recovered()).unwrap_or(self)
    }

    /// Like [`Tree::shown`], by value.
    pub(crate) fn into_shown(self) -> Tree {
        match &self.diagnosis.recovery {
            Some(recovery) if !self.choice.shows_strict => self.recover(recovery),
            _ => self,
        }
    }

    /// The recovered tree of this strict one.
    pub(crate) fn recovered(&self) -> Option<&Tree> {
        let recovery = self.diagnosis.recovery.as_ref()?;
        Some(self.diagnosis.recovered.get_or_init(|| Arc::new(self.recover(recovery))))
    }

    /// The strict tree, given either reading.
    pub(crate) fn strict(&self) -> &Tree {
        self.diagnosis.strict.as_deref().unwrap_or(self)
    }

    pub(crate) fn is_recovered(&self) -> bool {
        self.diagnosis.strict.is_some()
    }

    pub(crate) fn has_recovery(&self) -> bool {
        self.diagnosis.recovery.is_some()
    }

    pub(crate) fn add_diagnosis(&mut self, note: DiagnosisNote) {
        self.add_problem(note.summary.clone());
        self.diagnosis.notes.push(note);
    }

    /// The separate faults that `problem` sums up, if it is a diagnosis of this strict tree.
    pub(crate) fn faults_of(&self, problem: &Problem) -> &[Problem] {
        let note = self.diagnosis.notes.iter().find(|note| note.summary == *problem);
        note.map_or(&[], |note| &note.faults)
    }

    /// Whether `problem` is a guess whose tree is not the one that is shown.
    pub(super) fn is_other_reading(&self, problem: &Problem) -> bool {
        self.choice.shows_strict && !self.readings().is_empty() && problem.code == Code::Diagnosis
    }

    /// How sure the diagnosis is; `None` without one.
    pub(crate) fn confidence(&self) -> Option<Confidence> {
        self.diagnosis.confidence
    }

    /// The confidence of `problem`, if it is part of the diagnosis.
    pub(crate) fn confidence_of(&self, problem: &Problem) -> Option<Confidence> {
        self.confidence().filter(|_| problem.code == Code::Diagnosis)
    }

    pub(crate) fn set_confidence(&mut self, confidence: Confidence, doubt_at: usize) {
        self.diagnosis.confidence = Some(confidence);
        self.diagnosis.doubt_at = doubt_at;
    }

    pub(crate) fn set_recovery(&mut self, recovery: Recovery) {
        if recovery.edited.has_secrets() {
            self.keep_secrets_of(&self.recover(&recovery));
        }
        self.diagnosis.recovery = Some(Arc::new(recovery));
        self.diagnosis.recovered.take();
    }

    /// What is wrong with node `id` of a recovered tree.
    pub(crate) fn fault(&self, id: NodeId) -> Option<&RowFault> {
        let idx = self.diagnosis.faults.binary_search_by_key(&id, |(id, _)| *id).ok()?;
        self.diagnosis.faults.get(idx).map(|(_, fault)| fault)
    }

    /// The faulty nodes of a recovered tree, in wire order.
    pub(crate) fn faults(&self) -> &[(NodeId, RowFault)] {
        &self.diagnosis.faults
    }

    /// Whether leaf `id` is exactly the bytes of an error or a fault that no edit corrects, such as a
    /// wrong CRC.
    pub(crate) fn is_blamed(&self, id: NodeId) -> bool {
        let is_cause = |it: &Problem| it.severity == Severity::Error || it.code == Code::Diagnosis;
        let mut problems = self.problems.iter().map(|found| &found.problem);
        self.is_recovered()
            && self.value(id).is_some()
            && problems.any(|it| it.span.len > 0 && it.span == self.span(id) && is_cause(it))
    }

    /// Whether a faulty row blames byte `at` of `buffer`.
    pub(crate) fn is_faulty_byte(&self, buffer: BufferId, at: usize) -> bool {
        let idx = self.faults().partition_point(|(_, fault)| fault.span.end() <= at);
        self.faults().get(idx).is_some_and(|(_, fault)| fault.span.contains(buffer, at))
    }

    /// Whether node `id` stands for a field that was not sent, and so has no value.
    pub(crate) fn is_missing(&self, id: NodeId) -> bool {
        self.fault(id).is_some() && self.span(id).len == 0
    }

    /// Whether this is a recovered tree that rests on a diagnosis with low confidence.
    pub(crate) fn is_guess(&self) -> bool {
        self.is_recovered() && self.confidence() == Some(Confidence::Low)
    }

    /// Whether node `id` is in the part of a recovered tree that is only a guess.
    pub(crate) fn is_guessed(&self, id: NodeId) -> bool {
        // Decompressed data has the position of the field that it came from.
        let mut spans = [id].into_iter().chain(self.ancestors(id)).map(|id| self.span(id));
        self.is_guess()
            && id != NodeId::ROOT
            && spans
                .find(|span| span.buffer == BufferId::FRAME)
                .is_some_and(|span| span.at >= self.diagnosis.doubt_at)
    }

    /// For a recovered tree, the sentence that says where the strict reading fails, and one for each
    /// further problem that only that reading has.
    pub(crate) fn receiver_failures(&self) -> impl Iterator<Item = (Severity, String)> {
        let strict = self.strict();
        let consequences = strict.causes.consequences.iter().filter(|_| self.is_recovered());
        let mut problems = Vec::from_iter(consequences.filter_map(|&idx| strict.problems.get(idx)));
        problems.sort_by_key(|found| std::cmp::Reverse(found.problem.severity));
        problems.into_iter().enumerate().map(|(idx, found)| {
            let Problem { severity, code, span, message, .. } = &found.problem;
            let lead = match (idx, severity) {
                (0, Severity::Error | Severity::Warning) => "a strict receiver fails",
                _ => "in the strict reading",
            };
            let place = format!("0x{:04x} {}", span.at, strict.problem_path(found));
            let (word, place) = (severity.name(), place.trim_end());
            (*severity, format!("{word} [{code}] {lead} at {place}: {message}"))
        })
    }

    /// Passes a change of this tree on to its other reading.
    pub(super) fn update_other_reading(&mut self, change: impl FnOnce(&mut Tree)) {
        self.diagnosis.recovered.take();
        if let Some(strict) = &mut self.diagnosis.strict {
            change(Arc::make_mut(strict));
        }
    }

    fn recover(&self, recovery: &Recovery) -> Tree {
        let mut undone: Option<Tree> = None;
        for (edits, bytes) in recovery.steps.iter().rev() {
            undone = Some(undo(undone.as_ref().unwrap_or(&recovery.edited), edits, bytes));
        }
        let mut tree = undone.unwrap_or_else(|| recovery.edited.clone());
        // The note would say that the broker responded in the version that only the repair has.
        tree.problems.retain(|found| found.problem.code != Code::VersionFallback);
        tree.secrecy = self.secrecy;
        tree.notes = self.notes.clone();
        tree.comments = Arc::clone(&self.comments);
        tree.capture_cluster = self.capture_cluster.clone();
        tree.repair = self.repair.clone();
        tree.diagnosis.confidence = self.diagnosis.confidence;
        tree.diagnosis.doubt_at = self.diagnosis.doubt_at;
        match self.confidence() {
            Some(Confidence::High) => tree.mask_content_like(self),
            _ => tree.keep_secrets_of(self),
        }
        if self.causes.is_accepted {
            tree.set_accepted();
        }
        tree.adopt_problems(self);
        tree.decode_payloads_like(self);
        let mut strict = self.clone();
        strict.diagnosis.recovered.take();
        tree.diagnosis.strict = Some(Arc::new(strict));
        tree
    }

    /// Copies the problems that decoding does not find. Each fault of the diagnosis becomes a
    /// problem of its row.
    fn adopt_problems(&mut self, strict: &Tree) {
        let problems =
            strict.problems.iter().flat_map(|found| match strict.faults_of(&found.problem) {
                [] => std::slice::from_ref(&found.problem),
                faults => faults,
            });
        for problem in problems {
            let is_row = |(id, fault): &&(NodeId, RowFault)| {
                let is_taken = |found: &NodeProblem| found.node == *id;
                fault.span.at == problem.span.at
                    && (fault.span.len == 0) == (problem.span.len == 0)
                    && !self.problems.iter().any(is_taken)
            };
            let (severity, row) = match problem.code {
                Code::Diagnosis => (self.fault_severity(), self.faults().iter().find(is_row)),
                Code::Orphan => (problem.severity, None),
                _ => continue,
            };
            let node = row.map_or(NodeId::ROOT, |(id, _)| *id);
            let problem = Problem { severity, ..problem.clone() };
            self.problems.push(NodeProblem { problem, node });
        }
    }
}
