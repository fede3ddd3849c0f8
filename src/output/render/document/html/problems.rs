//! Lists a message's problems and error codes, each linked to its tree node.

use std::fmt;

use super::{Ids, severity_class, tree::node_of};
use crate::analysis::model::{ErrorExplanation, ErrorNote, error_notes, range_in};
use crate::message::tree::NodeId;
use crate::output::render::{
    document::section::MessageSection,
    message::{Rows, problem_label, reading_lines, receiver_lines},
    text::Markup,
};
use crate::protocol::event::Severity;

/// Problems listed per message. JSON output has all of them.
const MAX_PROBLEMS: usize = 1_000;

/// Writes the list, if it is not empty.
pub(super) fn problems(
    out: &mut dyn fmt::Write,
    message_section: &MessageSection<'_>,
    rows: &Rows<'_>,
    ids: &Ids<'_>,
) -> fmt::Result {
    let tree = message_section.tree;
    let notes = error_notes(tree);
    if tree.problems().is_empty() && notes.is_empty() && tree.readings().is_empty() {
        return Ok(());
    }
    writeln!(out, "<ul class=\"problems\">")?;
    for found in tree.problems().iter().take(MAX_PROBLEMS) {
        let problem = &found.problem;
        open_item(out, problem_label(tree, problem), problem.code.name())?;
        range_link(out, node_of(tree, found), &range_in(tree, problem.span), rows, ids)?;
        let path = tree.problem_path(found);
        if !path.is_empty() {
            write!(out, "<code>{}</code> ", Markup(path))?;
        }
        write!(out, "{}", Markup(&problem.message))?;
        if let Some(source) = message_section.source(found) {
            write!(out, " <span class=\"source\">({})</span>", Markup(source))?;
        }
        writeln!(out, "</li>")?;
    }
    for (severity, line) in receiver_lines(tree, message_section.cut).take(MAX_PROBLEMS) {
        writeln!(out, "<li class=\"{}\">{}</li>", severity_class(severity), Markup(line))?;
    }
    for line in reading_lines(tree, ":") {
        writeln!(
            out,
            "<li class=\"{}\">{}</li>",
            severity_class(Severity::Warning),
            Markup(line.text)
        )?;
    }
    let more = tree.problems().len().saturating_sub(MAX_PROBLEMS);
    if more > 0 {
        writeln!(out, "<li class=\"has-note\">{more} more problems</li>")?;
    }
    for ErrorNote { code, node, count } in notes {
        open_item(out, (Severity::Note.name(), Severity::Note), &format!("error {}", code.0))?;
        range_link(out, node, &range_in(tree, tree.span(node)), rows, ids)?;
        write!(out, "<code>{}</code> ", Markup(tree.path(node)))?;
        if count > 1 {
            write!(out, "and {} more ", count - 1)?;
        }
        let retriable = match code.is_retriable() {
            Some(true) => "retriable",
            _ => "not retriable",
        };
        let explanation = ErrorExplanation::of(tree, node, code);
        let quotation = explanation.quotation().map_or_default(|it| it + " ");
        writeln!(
            out,
            "<strong>{}</strong> ({retriable}). {}{} {}</li>",
            Markup(code.to_string()),
            Markup(quotation),
            Markup(explanation.texts.meaning),
            Markup(explanation.texts.advice)
        )?;
    }
    writeln!(out, "</ul>")
}

pub(super) fn open_item(
    out: &mut dyn fmt::Write,
    (word, severity): (&str, Severity),
    label: &str,
) -> fmt::Result {
    write!(
        out,
        "<li class=\"{}\"><strong class=\"severity\">{}</strong> <span class=\"code\">{}</span> ",
        severity_class(severity),
        word,
        Markup(label)
    )
}

fn range_link(
    out: &mut dyn fmt::Write,
    node: NodeId,
    range: &str,
    rows: &Rows<'_>,
    ids: &Ids<'_>,
) -> fmt::Result {
    if rows.has(node) {
        write!(out, "<a class=\"range\" href=\"#{}\">{}</a> ", ids.node(node), Markup(range))
    } else {
        write!(out, "<span class=\"range\">{}</span> ", Markup(range))
    }
}
