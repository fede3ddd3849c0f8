//! The top of a page that has several messages and no findings: their worst problems and error
//! codes, each linked to its field.

use std::{cmp::Reverse, fmt};

use super::{Limit, node_anchor, problems::open_item, tree::node_of};
use crate::analysis::model::error_notes;
use crate::output::render::{
    document::section::MessageSection,
    message::{Rows, opened_for_rows, problem_label},
    text::Markup,
};
use crate::protocol::event::Severity;

/// More would push the first message off the screen.
const MAX_LISTED: usize = 8;

#[derive(Clone, Default)]
pub(crate) struct ProblemSummary {
    /// The worst first, and otherwise in the order of the page, with omitted messages last.
    listed: Vec<Item>,
    n_items: usize,
}

#[derive(Clone)]
struct Item {
    /// The word for the severity, such as `fault`, and the severity.
    label: (&'static str, Severity),
    code: String,
    message_title: String,
    /// The id of the field's row, or else of its message; `None` if the page omits the message.
    anchor: Option<String>,
    path: String,
    text: String,
}

impl ProblemSummary {
    /// Adds what is wrong with a message. Notes are routine, and stay with their message.
    /// `limit` is how much of it the page shows, or `None` if the page omits it.
    pub(crate) fn add(&mut self, section: &MessageSection<'_>, limit: Option<Limit>) {
        // Opening batches renumbers the nodes, so this must be the tree that the page shows.
        let opened = limit.map(|limit| opened_for_rows(section.tree, limit.rows));
        let tree = opened.as_deref().unwrap_or(section.tree);
        let rows = limit.map(|limit| Rows::select(tree, limit.rows, &[]));
        let anchor = |node| {
            let message = &section.anchor;
            Some(if rows.as_ref()?.has(node) {
                node_anchor(message, node)
            } else {
                message.clone()
            })
        };
        let item = |label, code, node, path, text| Item {
            label,
            code,
            message_title: section.title.clone(),
            anchor: anchor(node),
            path,
            text,
        };
        for found in tree.problems().iter().filter(|it| it.problem.severity > Severity::Note) {
            let problem = &found.problem;
            let (label, code) = (problem_label(tree, problem), problem.code.name().to_owned());
            let (node, path) = (node_of(tree, found), tree.problem_path(found));
            self.push(item(label, code, node, path, problem.message.clone()));
        }
        for note in error_notes(tree) {
            let (label, code) =
                ((Severity::Note.name(), Severity::Note), format!("error {}", note.code.0));
            self.push(item(label, code, note.node, tree.path(note.node), note.code.to_string()));
        }
    }

    fn push(&mut self, item: Item) {
        self.n_items += 1;
        self.listed.push(item);
        self.listed.sort_by_key(|item| (Reverse(item.label.1), item.anchor.is_none()));
        self.listed.truncate(MAX_LISTED);
    }

    /// Writes the list, if it is not empty.
    pub(crate) fn write(&self, out: &mut dyn fmt::Write) -> fmt::Result {
        if self.listed.is_empty() {
            return Ok(());
        }
        writeln!(
            out,
            "<section class=\"findings\"><h2>Problems: {}</h2>\n<ul class=\"problems\">",
            self.n_items
        )?;
        for item in &self.listed {
            open_item(out, item.label, &item.code)?;
            let title = Markup(&item.message_title);
            let path = match item.path.as_str() {
                "" => String::new(),
                path => format!(", <code>{}</code>", Markup(path)),
            };
            match &item.anchor {
                None => write!(out, "{title} (omitted){path}: ")?,
                Some(anchor) => write!(out, "<a href=\"#{}\">{title}{path}</a>: ", Markup(anchor))?,
            }
            writeln!(out, "{}</li>", Markup(&item.text))?;
        }
        writeln!(out, "</ul>")?;
        if let n_more @ 1.. = self.n_items - self.listed.len() {
            writeln!(out, "<p class=\"more\">and {n_more} more</p>")?;
        }
        writeln!(out, "</section>")
    }
}
