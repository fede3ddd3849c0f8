//! Decodes bytes into an object tree and, if they are malformed, attaches a diagnosis.
//!
//! Shared by captures, pastes and messages edited in the TUI.

mod guess;
mod preservation;
mod repair;

use std::cell::Cell;

use crate::message::tree::{Builder, Tree, TreeBudget};
use crate::protocol::decode::{
    DecodeAs, Decoded, Doubt, Edit, Fix, Framing, Premises, Repair, StructurePrefix, Subject,
    as_guesses, diagnose, diagnose_records, group_type_of, request, request_as, request_given,
    response, response_given, sasl_token, split_messages, structure, structure_from, topic_log,
};
use crate::protocol::event::{Context, Shape};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::protocol::wire::gaps;

/// How to decode a byte sequence.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Interpretation {
    /// As the capture identifies it. Bytes that do not come from a capture are a request.
    #[default]
    Captured,
    /// As a complete message of this type, overriding its header or its matching request.
    Message { direction: Direction, api: ApiKey, version: i16 },
    /// As the named structure, without frame or header, starting at offset `at`.
    Structure { name: String, version: i16, at: usize },
    /// As a size-prefixed SASL token, which no flags select.
    SizedToken,
    /// As `kafscope decode` does with these flags. Only the decoder of pastes applies them.
    Flags(String),
}

/// A decoded message or structure.
#[derive(Debug)]
pub struct Annotated {
    pub tree: Tree,
    /// The header fields; `None` for a structure, which has no header.
    pub decoded: Option<Decoded>,
}

/// Decodes bytes that do not belong to a capture, with a builder that may know cluster metadata.
/// Returns `None` if `interpretation` names an unknown structure, or is flags.
pub(crate) fn annotate(
    catalogue: &'static Catalogue,
    builder: Builder,
    budget: TreeBudget<'_>,
    framing: Framing<'_>,
    bytes: &[u8],
    interpretation: &Interpretation,
) -> Option<Annotated> {
    let (mut tree, decoded, subject) = match interpretation {
        Interpretation::Captured => {
            let (tree, decoded) = builder.decode_within(budget, bytes.to_vec(), |bytes, sink| {
                request(catalogue, framing, bytes, sink)
            });
            let subject = Subject::Message(DecodeAs::Requests, Framing::Sized);
            (tree, Some(decoded), Some(subject))
        }
        &Interpretation::Message { direction: Direction::Request, api, version } => {
            let (tree, decoded) = builder.decode_within(budget, bytes.to_vec(), |bytes, sink| {
                request_as(catalogue, framing, bytes, api, version, sink)
            });
            // The diagnosis would use the header's API and version, which are overridden here.
            (tree, Some(decoded), None)
        }
        &Interpretation::Message { direction: Direction::Response, api, version } => {
            let (mut tree, decoded) =
                builder.decode_within(budget, bytes.to_vec(), |bytes, sink| {
                    response(catalogue, framing, bytes, api, version, sink)
                });
            tree.judge((api, version), framing, None);
            let subject = Subject::Message(DecodeAs::Responses { api, version }, Framing::Sized);
            (tree, Some(decoded), Some(subject))
        }
        Interpretation::Structure { name, version, at } => {
            let plan = catalogue.plan(name, *version)?;
            let (tree, ()) =
                builder.decode_within(budget, bytes.to_vec(), |bytes, sink| match at {
                    0 => structure(plan, StructurePrefix::None, bytes, sink),
                    &at => structure_from(plan, at, bytes, sink),
                });
            // The diagnosis requires the structure to start at the first byte.
            let subject = (*at == 0).then_some(Subject::Structure(plan));
            (tree, None, subject)
        }
        Interpretation::SizedToken => {
            let (tree, ()) = builder.decode_within(budget, bytes.to_vec(), |bytes, sink| {
                sasl_token(framing, bytes, sink);
            });
            (tree, None, None)
        }
        Interpretation::Flags(_) => return None,
    };
    if let Some(subject) = subject
        && is_suspect(framing, &tree)
    {
        add_diagnosis(catalogue, subject, bytes, &mut tree);
    }
    Some(Annotated { tree, decoded })
}

/// Decodes one request or response, or its outline, without diagnosing it.
pub(crate) fn decode_message(
    catalogue: &'static Catalogue,
    claim: DecodeAs,
    framing: Framing<'_>,
    bytes: &[u8],
) -> (Tree, Decoded) {
    decode_message_given(catalogue, claim, framing, Context::default(), TreeBudget::USUAL, bytes)
}

/// Like [`decode_message`], with what requests say about the content of its exchange.
pub(crate) fn decode_message_given(
    catalogue: &'static Catalogue,
    claim: DecodeAs,
    framing: Framing<'_>,
    context: Context,
    budget: TreeBudget<'_>,
    bytes: &[u8],
) -> (Tree, Decoded) {
    let holes = if let Framing::Cut { holes } = framing { holes } else { &[] };
    let bytes = gaps::copy(bytes, 0..bytes.len(), holes);
    Builder::new(Vec::new()).decode_within(budget, bytes, |bytes, sink| match claim {
        DecodeAs::Requests => request_given(catalogue, framing, bytes, context.group, sink),
        DecodeAs::Responses { api, version } => {
            response_given(catalogue, framing, bytes, (api, version), context, sink)
        }
    })
}

/// Decodes a standalone structure. A malformed one is diagnosed only if it has a prefix, which a
/// [`Subject`] cannot describe; for the others, call [`add_diagnosis`].
pub(crate) fn decode_plan(plan: &'static Plan, lead: StructurePrefix, bytes: &[u8]) -> Tree {
    let mut tree = strict_plan(plan, lead, bytes);
    if let Some(premises) = prefix_premises(lead, bytes, &tree) {
        let subject = Subject::Structure(plan);
        add_diagnosis_given(Catalogue::current(), subject, premises, bytes, &mut tree);
    }
    tree
}

/// Decodes a standalone structure without diagnosing it.
pub(crate) fn strict_plan(plan: &'static Plan, lead: StructurePrefix, bytes: &[u8]) -> Tree {
    Builder::build(bytes.to_vec(), |bytes, sink| structure(plan, lead, bytes, sink)).0
}

/// What the diagnosis of a structure with a prefix starts from, if its `tree` is malformed.
fn prefix_premises<'a>(lead: StructurePrefix, bytes: &[u8], tree: &Tree) -> Option<Premises<'a>> {
    if lead == StructurePrefix::None || !tree.has_errors() {
        return None;
    }
    Premises::with_prefix(lead, bytes)
}

/// Decodes and diagnoses standalone records, with the key and value formats of `topic`.
pub(crate) fn records_tree(
    topic: Option<&str>,
    budget: TreeBudget<'static>,
    bytes: Vec<u8>,
    is_text_doubtful: bool,
) -> Tree {
    let (mut tree, repairs) = examine_records(topic, budget, bytes);
    let repairs = as_guesses(repairs, is_text_doubtful.then_some(Doubt::DoubtfulText));
    if !tree.problems().is_empty() {
        guess::apply(&mut tree, repairs, || {
            Box::new(|_, bytes| {
                let (tree, repairs) = examine_records(topic, budget, bytes.to_vec());
                (vec![tree], repairs)
            })
        });
    }
    tree
}

fn examine_records(
    topic: Option<&str>,
    budget: TreeBudget<'_>,
    bytes: Vec<u8>,
) -> (Tree, Vec<Repair>) {
    let (tree, ()) = Builder::new(Vec::new()).decode_within(budget, bytes, |bytes, sink| {
        sink.set_topic(topic);
        topic_log(topic, bytes, sink);
    });
    // A corrupt size can look like mere truncation, which is not an error.
    let frame = tree.buffers().first();
    let suspect = frame.filter(|_| !tree.problems().is_empty());
    let repair = suspect.and_then(|frame| diagnose_records(&frame.raw_bytes));
    (tree, Vec::from_iter(repair))
}

/// Whether `tree` looks malformed and no bytes are missing from the capture.
pub(crate) fn is_suspect(framing: Framing<'_>, tree: &Tree) -> bool {
    !matches!(framing, Framing::Cut { .. }) && tree.needs_diagnosis()
}

/// Searches for the encoding mistakes that explain the errors in `tree` and adds them as problems.
/// Returns whether the best explanation is certain.
pub(crate) fn add_diagnosis(
    catalogue: &'static Catalogue,
    subject: Subject,
    bytes: &[u8],
    tree: &mut Tree,
) -> bool {
    add_diagnosis_given(catalogue, subject, Premises::default(), bytes, tree)
}

/// Like [`add_diagnosis`], with further knowledge about the bytes.
pub(crate) fn add_diagnosis_given(
    catalogue: &'static Catalogue,
    subject: Subject,
    premises: Premises<'_>,
    bytes: &[u8],
    tree: &mut Tree,
) -> bool {
    let repairs = diagnose(catalogue, subject, premises, bytes);
    let is_confident = repairs.first().is_some_and(Repair::is_confident);
    apply_diagnosis(catalogue, subject, premises, repairs, tree);
    is_confident
}

/// Adds the same problems as [`add_diagnosis_given`] to the tree of a size-prefixed message. The
/// repair and its tree are built only if the repaired bytes have a further fault.
pub(crate) fn add_diagnosis_problems(
    catalogue: &'static Catalogue,
    subject: Subject,
    premises: Premises<'_>,
    bytes: &[u8],
    tree: &mut Tree,
) {
    let repairs = diagnose(catalogue, subject, premises, bytes);
    let has_further_fault = repairs
        .first()
        .and_then(|best| best.fix.as_ref())
        .filter(|fix| fix.is_drawable() && !fix.is_partial)
        .and_then(|fix| Edit::apply(&fix.edits, bytes))
        .is_some_and(|fixed| !diagnose(catalogue, subject, premises, &fixed).is_empty());
    if has_further_fault {
        apply_diagnosis(catalogue, subject, premises, repairs, tree)
    } else {
        repair::report(tree, repairs)
    }
}

pub(crate) fn apply_diagnosis(
    catalogue: &'static Catalogue,
    subject: Subject,
    premises: Premises<'_>,
    repairs: Vec<Repair>,
    tree: &mut Tree,
) {
    let (context, budget) = (group_context(tree), tree.budget());
    let has_request = tree.has_request();
    guess::apply(tree, repairs, || {
        // A fix may add a size prefix, which later steps must expect.
        let subject = Cell::new(subject);
        Box::new(move |fix, bytes| {
            let (mut trees, now) =
                decode_repaired(catalogue, subject.get(), premises, context, budget, fix, bytes);
            subject.set(now);
            if has_request {
                // They take over the masks of `tree`, in which the quotes have been found.
                trees.iter_mut().for_each(Tree::set_has_request);
            }
            let is_final =
                fix.is_several || fix.is_partial || !trees.iter().any(Tree::needs_diagnosis);
            (trees, if is_final { Vec::new() } else { diagnose(catalogue, now, premises, bytes) })
        })
    });
}

/// The protocol type with which `tree` was decoded, which may have come from its request.
fn group_context(tree: &Tree) -> Context {
    let group = tree.nodes().find_map(|id| match tree.node(id)?.shape {
        Shape::Content { ty, .. } => group_type_of(ty),
        _ => None,
    });
    Context { group: group.unwrap_or_default(), ..Context::default() }
}

/// Decodes the bytes of `subject` after a repair, and returns what they are now: the repair may
/// have added a size prefix.
fn decode_repaired(
    catalogue: &'static Catalogue,
    mut subject: Subject,
    premises: Premises<'_>,
    context: Context,
    budget: TreeBudget<'_>,
    fix: &Fix,
    bytes: &[u8],
) -> (Vec<Tree>, Subject) {
    let tree = match subject {
        Subject::Structure(plan) => {
            let at = premises.prefix_len;
            Builder::build(bytes.to_vec(), |bytes, sink| structure_from(plan, at, bytes, sink)).0
        }
        Subject::Message(claim, framing) => {
            let decode = |framing, bytes| {
                decode_message_given(catalogue, claim, framing, context, budget, bytes).0
            };
            if fix.is_several {
                let frames = split_messages(catalogue, claim, bytes).into_iter();
                let frames = frames.filter_map(|frame| bytes.get(frame.range));
                let trees = frames.map(|frame| decode(Framing::Sized, frame));
                return (trees.collect(), subject);
            }
            let tree = decode(framing, bytes);
            let sized = (framing == Framing::Bare && (fix.is_sized || tree.has_errors()))
                .then(|| decode(Framing::Sized, bytes))
                .filter(|sized| fix.is_sized || !sized.has_errors());
            if sized.is_some() {
                subject = Subject::Message(claim, Framing::Sized);
            }
            sized.unwrap_or(tree)
        }
    };
    (vec![tree], subject)
}
