//! The messages pasted during this run, with their edits and comments. They outlast the view that lists
//! them.

mod comments;
mod draw;
mod saving;
mod search;

use std::{collections::HashMap, ops::Range, sync::Arc};

use super::{
    DecodedMessage, PasteRequest, Pattern, RereadRequest, Step,
    message::{EditBuffer, ErrorField, MessagePanes, OpenMessage, main_error},
    widgets::scroll_to_show,
};
use crate::files::base_name;
use crate::message::annotate::Interpretation;
use crate::message::tree::{NodeProblem, Secrecy, Tree};
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Role, Severity, counted};
use crate::protocol::schema::Direction;
use crate::text::paste::{DecodedItem, EarlierRequest};
use search::MessageSnapshot;

pub(super) use draw::PasteListWidget;
pub(super) use saving::PastesFile;
pub use search::{PastedHit, PastedSearch};

/// The list of pasted messages.
#[derive(Debug, Default)]
pub(crate) struct Pastes {
    messages: Vec<Arc<DecodedMessage>>,
    /// The message that is shown, or was shown last.
    selected: usize,
    /// The messages of the latest paste. A repeated paste keeps its earlier place in the list.
    latest: Range<usize>,
    /// The first visible message in the list.
    scroll: usize,
    /// The file that the first messages were read from, and their number.
    pub file: Option<(String, usize)>,
    /// The edits of the messages that are not open.
    edits: HashMap<usize, StoredEdit>,
    /// The current tree of the selected message while it is open, and whether it has edits.
    open: Option<(Arc<Tree>, bool)>,
}

/// The edits to a closed message and their outcome.
#[derive(Debug)]
struct StoredEdit {
    buffer: EditBuffer,
    interpretation: Interpretation,
    decoding: Decoding,
}

/// Whether edited bytes had been decoded when their message was closed.
#[derive(Debug)]
enum Decoding {
    Done(Arc<Tree>, Option<Decoded>),
    Pending(RereadRequest),
}

impl Pastes {
    pub(super) fn has_messages(&self) -> bool {
        !self.messages.is_empty()
    }

    pub(super) fn len(&self) -> usize {
        self.messages.len()
    }

    pub(super) fn selected(&self) -> usize {
        self.selected
    }

    /// The index of the message in the `row`th visible row.
    pub(super) fn at_visible_row(&self, row: usize) -> usize {
        self.scroll + row
    }

    /// Records the state of the open message, if it is a pasted one.
    pub(super) fn observe(&mut self, open: Option<&OpenMessage>) {
        self.open = open.map(|open| (Arc::clone(&open.tree), open.is_edited()));
    }

    /// Pasted `text` with the requests of the earlier pastes, which it may answer.
    pub(super) fn with_requests(&self, text: String, open: Option<&OpenMessage>) -> PasteRequest {
        let mut items = Vec::from_iter(self.items(open));
        if let Some(from_latest) = items.get_mut(self.latest.start..) {
            from_latest.rotate_left(self.latest.len());
        }
        PasteRequest { text, mode: None, earlier: EarlierRequest::among(items.into_iter()) }
    }

    /// The messages as they are decoded now. `open` is the selected one.
    pub(super) fn items<'a>(
        &'a self,
        open: Option<&'a OpenMessage>,
    ) -> impl Iterator<Item = DecodedItem<'a>> {
        self.messages.iter().enumerate().map(move |(nth, original)| {
            match (open, self.edits.get(&nth).map(|edit| &edit.decoding)) {
                (Some(open), _) if nth == self.selected => (&*open.tree, open.decoded.as_ref()),
                (_, Some(Decoding::Done(tree, decoded))) => (&**tree, decoded.as_ref()),
                _ => (original.tree.shown(), original.decoded.as_ref()),
            }
        })
    }

    /// Counts the messages, those with a problem or else an error code, and unrecognised pastes.
    pub(super) fn summary(&self) -> String {
        let trees = (0..self.len()).map(|nth| self.current(nth).1);
        let (unknown, messages): (Vec<_>, Vec<_>) =
            trees.partition(|tree| tree.is_some_and(is_unrecognised));
        let n_problems = messages.iter().flatten().filter_map(|it| worst_problem_text(it));
        let n_errors = messages.iter().flatten().filter_map(|it| main_error(it)).count();
        let known = match (messages.len(), n_problems.count()) {
            (1, 0) if n_errors > 0 => "1 message, with an error code".to_owned(),
            (n, 0) if n_errors > 0 => format!("{n} messages, {n_errors} with an error code"),
            (1, 0) => "1 message, no problems".to_owned(),
            (1, _) => "1 message, with a problem".to_owned(),
            (n, 0) => format!("{n} messages, no problems"),
            (n, n_problems) => format!("{n} messages, {n_problems} with a problem"),
        };
        let pastes = counted(unknown.len(), "paste");
        match (unknown.len(), messages.len()) {
            (0, _) => known,
            (1, 0) => format!("{pastes} not recognised; a decodes it as a type you name"),
            (_, 0) => format!("{pastes} not recognised; a decodes one as a type you name"),
            _ => format!("{pastes} not recognised; {known}"),
        }
    }

    /// Whether any closed message has edits or written comments that no file has.
    pub(super) fn has_edits(&self) -> bool {
        self.edits.values().any(|edit| edit.buffer.is_unsaved())
    }

    /// Appends messages, unless they are listed already, and returns the index of the first.
    pub(super) fn append(&mut self, messages: Vec<DecodedMessage>) -> usize {
        let is_listed_at = |first: &usize| {
            messages.iter().zip(*first..).all(|(new, nth)| {
                matches!(self.current(nth), (false, Some(tree)) if is_same(tree, new.tree.shown()))
            })
        };
        let first = (0..self.len()).find(is_listed_at).unwrap_or(self.len());
        self.latest = first..first + messages.len();
        if first == self.len() {
            self.messages.extend(messages.into_iter().map(Arc::new));
        }
        first
    }

    /// Shows message `nth` in the empty `panes`. Returns whether it has edits that must be decoded.
    pub(super) fn open(&mut self, nth: usize, panes: &mut MessagePanes) -> bool {
        (self.selected, self.open) = (nth, None);
        let original = self.messages.get(nth);
        let mut message =
            original.map(|original| panes.prepare_pasted(DecodedMessage::clone(original)));
        if let Some(message) = &mut message {
            message.request = self.request_of(nth);
        }
        let mut is_pending = false;
        if let (Some(message), Some(edit)) = (&mut message, self.edits.remove(&nth))
            && message.restore_edits((edit.buffer, edit.interpretation))
        {
            match edit.decoding {
                Decoding::Done(tree, decoded) => {
                    message.replace_tree(tree, decoded, panes.secrecy());
                }
                Decoding::Pending(_) => is_pending = true,
            }
        }
        panes.open_pasted(message);
        is_pending
    }

    /// The latest request before message `nth` that has its correlation id, if it is a response.
    fn request_of(&self, nth: usize) -> Option<EarlierRequest> {
        let header = self.messages.get(nth)?.decoded.as_ref()?;
        let id = header.correlation_id.filter(|_| header.direction == Direction::Response)?;
        let earlier = Vec::from_iter(self.items(None).take(nth));
        let request =
            EarlierRequest::among(earlier.into_iter()).into_iter().rfind(|it| it.has_id(id))?;
        Some(request.unanswered())
    }

    /// Whether the messages are one request and one response, of which either has a diagnosis.
    pub(super) fn is_one_faulty_exchange(&self) -> bool {
        let directions = self.messages.iter().map(|it| it.decoded.as_ref().map(|it| it.direction));
        directions.eq([Direction::Request, Direction::Response].map(Some))
            && self.messages.iter().any(|it| it.tree.confidence().is_some())
    }

    /// Removes the selected message, which must be closed, and its edits.
    pub(super) fn remove_selected(&mut self) {
        let removed = self.selected;
        if removed >= self.len() {
            return;
        }
        self.messages.remove(removed);
        self.edits.remove(&removed);
        let shifted = |nth: usize| nth - usize::from(nth > removed);
        self.edits = self.edits.drain().map(|(nth, edit)| (shifted(nth), edit)).collect();
        self.latest = shifted(self.latest.start)..shifted(self.latest.end);
        self.file = self.file.take().map(|(name, n)| (name, shifted(n))).filter(|(_, n)| *n > 0);
        self.selected = removed.min(self.len().saturating_sub(1));
        self.open = None;
    }

    /// The first of these messages with a fault to repair, or else an error, or else a warning. Failing
    /// that, the first with an error code, preferring one that is not a normal step of the protocol.
    pub(super) fn first_faulty(&self, messages: Range<usize>) -> usize {
        let first_with = |test: fn(&Tree) -> bool| {
            messages.clone().find(|&nth| self.current(nth).1.is_some_and(test))
        };
        first_with(|tree| tree.confidence().is_some() && tree.needs_repair())
            .or_else(|| first_with(|tree| tree.root_cause().is_some()))
            .or_else(|| first_with(|tree| worst_problem_text(tree).is_some()))
            .or_else(|| first_with(|tree| main_error(tree).is_some_and(|it| !it.is_protocol_step)))
            .or_else(|| first_with(|tree| main_error(tree).is_some()))
            .unwrap_or(messages.start)
    }

    /// Whether message `nth` has a warning, an error or an error code.
    pub(super) fn has_problem(&self, nth: usize) -> bool {
        self.state(nth).1.is_some() || self.current(nth).1.and_then(main_error).is_some()
    }

    /// The nearest other message that has a problem.
    pub(super) fn next_with_problem(&self, step: Step) -> Option<usize> {
        let has_problem = |&nth: &usize| self.has_problem(nth);
        match step {
            Step::Forward => (self.selected + 1..self.len()).find(has_problem),
            Step::Back => (0..self.selected).rev().find(has_problem),
        }
    }

    /// A search that starts at the cursor of `open`, the selected message.
    pub(super) fn search(
        &self,
        open: &OpenMessage,
        pattern: Pattern,
        secrecy: Secrecy,
        step: Step,
    ) -> PastedSearch {
        let snapshot = |(nth, original)| match self.edits.get(&nth) {
            _ if nth == self.selected && open.is_decoded() => {
                MessageSnapshot::Tree(Arc::clone(&open.tree))
            }
            _ if nth == self.selected => MessageSnapshot::Edited(open.reread_request(None)),
            None => MessageSnapshot::Original(Arc::clone(original)),
            Some(edit) => match &edit.decoding {
                Decoding::Done(tree, _) => MessageSnapshot::Tree(Arc::clone(tree)),
                Decoding::Pending(request) => MessageSnapshot::Edited(request.clone()),
            },
        };
        PastedSearch {
            pattern,
            secrecy,
            step,
            messages: self.messages.iter().enumerate().map(snapshot).collect(),
            from: (self.selected, (open.buffer().0, open.byte)),
        }
    }

    pub(super) fn reset_scroll(&mut self) {
        self.scroll = 0;
    }

    /// Scrolls the selected message into `height` visible rows.
    pub(super) fn scroll_to_selection(&mut self, height: usize) {
        self.scroll = scroll_to_show(self.scroll, self.selected, height, self.len());
    }

    /// Takes the selected message out of `panes`, and keeps its edits.
    pub(super) fn close(&mut self, panes: &mut MessagePanes) {
        let Some(mut message) = panes.take_pasted() else {
            return;
        };
        let decoding = if message.is_decoded() {
            Decoding::Done(Arc::clone(&message.tree), message.decoded.clone())
        } else {
            Decoding::Pending(message.reread_request(None))
        };
        if let Some((buffer, interpretation)) = message.take_edits() {
            let edit = StoredEdit { buffer, interpretation, decoding };
            self.edits.insert(self.selected, edit);
        }
    }

    /// What the title of the tree calls the selected message. Only a list can say more.
    pub(super) fn label(&self) -> &str {
        match &self.file {
            Some((file, _)) if self.len() == 1 => base_name(file),
            _ => "pasted",
        }
    }

    /// The name and suffix of the list title: `dump.txt` and `: message 1 of 2` for a message from
    /// the file, or `pasted` and ` message 3 of 3`, which also counts the file's messages.
    fn heading(&self) -> (&str, String) {
        let nth = self.selected + 1;
        match &self.file {
            Some((file, in_file)) if nth <= *in_file => {
                (base_name(file), format!(": message {nth} of {in_file}"))
            }
            _ => ("pasted", format!(" message {nth} of {}", self.len())),
        }
    }

    /// Whether message `nth` has edited bytes, and its tree unless it is still being decoded.
    fn current(&self, nth: usize) -> (bool, Option<&Tree>) {
        match (&self.open, self.edits.get(&nth)) {
            (Some((tree, is_edited)), _) if nth == self.selected => (*is_edited, Some(tree)),
            (_, Some(edit)) => match &edit.decoding {
                Decoding::Done(tree, _) => (edit.buffer.is_changed(), Some(tree)),
                Decoding::Pending(_) => (edit.buffer.is_changed(), None),
            },
            (_, None) => (false, self.messages.get(nth).map(|it| it.tree.shown())),
        }
    }

    /// Whether message `nth` has edited bytes, and its worst problem.
    fn state(&self, nth: usize) -> (bool, Option<String>) {
        let (is_edited, tree) = self.current(nth);
        let unknown = || tree.filter(|it| is_unrecognised(it)).map(|_| "not recognised".into());
        (is_edited, tree.and_then(worst_problem_text).or_else(unknown))
    }

    /// The error code that the list names for message `nth`. That of a malformed one may be misread.
    fn listed_error(&self, nth: usize) -> Option<ErrorField> {
        let tree = self.current(nth).1.filter(|tree| tree.root_cause().is_none())?;
        main_error(tree).filter(|error| !tree.is_hidden(error.id))
    }
}

/// Whether the `new` tree decodes the same bytes in the same way as the `listed`, and adds no comment.
fn is_same(listed: &Tree, new: &Tree) -> bool {
    let frames = [listed, new].map(|tree| tree.buffers().first().map(|it| &it.raw_bytes));
    listed.len() == new.len()
        && frames[0] == frames[1]
        && listed.nodes().all(|id| listed.node(id) == new.node(id))
        && (new.comments().is_empty() || listed.comments() == new.comments())
}

/// Whether `tree` only displays its bytes, some of which may be masked.
fn is_unrecognised(tree: &Tree) -> bool {
    let mut fields = tree.nodes().skip(1).filter_map(|id| tree.node(id));
    tree.len() > 1
        && !tree.has_errors()
        && fields.all(|node| matches!(node.role, Role::Undecoded | Role::Secret))
}

/// The diagnosis, or else the first of the most severe problems, ignoring notes.
fn worst_problem_text(tree: &Tree) -> Option<String> {
    if let Some(cause) = tree.root_cause() {
        return Some(cause.problem.message.clone());
    }
    let problems = tree.problems().iter();
    let problems = problems.filter(|found: &&NodeProblem| found.problem.severity > Severity::Note);
    let worst = problems.rev().max_by_key(|found| found.problem.severity)?;
    Some(worst.problem.message.clone())
}
