//! The object tree as an HTML table with one row per node, indented by depth.
//!
//! The table works without JavaScript. The script collapses rows using `data-end`, which is one
//! past the number of a node's last descendant.

use std::{collections::HashMap, fmt};

use super::{Ids, Limit, copy_data::CopyData, grid::first_run, section_class, severity_class};
use crate::analysis::model::{NodeText, full_meaning, node_text};
use crate::message::tree::{NodeId, NodeProblem, Tree};
use crate::output::render::{
    document::section::MessageSection,
    message::{Row, Rows},
    text::Markup,
};
use crate::protocol::event::{FieldRef, Role, Severity};

/// Deeper nodes are not indented further.
const MAX_INDENT_DEPTH: usize = 24;

/// Writes the table. Only the bytes within `limit` are in a grid and can be linked to.
pub(super) fn tree(
    out: &mut dyn fmt::Write,
    section: &MessageSection<'_>,
    rows: &Rows<'_>,
    limit: Limit,
    ids: &Ids<'_>,
    records_url: Option<&str>,
) -> fmt::Result {
    if section.tree.is_empty() {
        return Ok(());
    }
    writeln!(
        out,
        "<table class=\"tree\"><thead><tr><th scope=\"col\">Name</th><th scope=\"col\">Type</th>\
         <th scope=\"col\">Value</th><th scope=\"col\">Bytes</th><th scope=\"col\">Meaning</th>\
         </tr></thead><tbody>"
    )?;
    let table = Table {
        section,
        rows,
        n_bytes: limit.bytes,
        ids,
        severities: severities(section.tree),
        copy_data: CopyData::new(section.tree, rows, limit),
        records_url,
    };
    table.subtree(out, NodeId::ROOT, 0)?;
    writeln!(out, "</tbody></table>")?;
    rows.omitted().map_or(Ok(()), |more| {
        writeln!(
            out,
            "<p class=\"more\">{more} omitted; use <code>--wide</code> to include them.</p>"
        )
    })
}

struct Table<'a> {
    section: &'a MessageSection<'a>,
    rows: &'a Rows<'a>,
    n_bytes: usize,
    ids: &'a Ids<'a>,
    severities: HashMap<NodeId, Severity>,
    copy_data: CopyData<'a>,
    records_url: Option<&'a str>,
}

impl Table<'_> {
    fn subtree(&self, out: &mut dyn fmt::Write, id: NodeId, depth: usize) -> fmt::Result {
        let &MessageSection { tree, wording, cut, .. } = self.section;
        let Some(columns) = node_text(tree, id, wording, cut) else {
            return Ok(());
        };
        let row =
            TreeRow { tree, id, depth, severity_mark: self.severities.get(&id).copied(), columns };
        row.start(out, self.ids, &self.copy_data)?;
        row.name(out)?;
        row.value(out)?;
        row.range(out, self.n_bytes, self.ids)?;
        // HTML wraps long lines, so the meaning is not truncated.
        let meaning = full_meaning(tree, id, wording).unwrap_or_default();
        let class = if tree.is_commented(id) { "about comment" } else { "about" };
        write!(out, "<td class=\"{class}\">{}", Markup(&meaning))?;
        if let Some(url) = self.records_url
            && tree.node(id).is_some_and(|node| node.role == Role::Records)
        {
            write!(out, " <a href=\"{}\">Record format</a>", Markup(url))?;
        }
        writeln!(out, "</td></tr>")?;
        let depth = MAX_INDENT_DEPTH.min(depth + 1);
        self.rows.children(id).try_for_each(|child| match child {
            Row::Node(child) => self.subtree(out, child, depth),
            Row::Omitted(first, Some(text)) => writeln!(
                out,
                "<tr id=\"{}\" class=\"d{depth}\"><th scope=\"row\" colspan=\"5\"><span \
                 class=\"name\">... {text}</span></th></tr>",
                self.ids.node(first)
            ),
            Row::Omitted(_, None) => Ok(()),
        })
    }
}

/// One row of the table.
struct TreeRow<'a> {
    tree: &'a Tree,
    id: NodeId,
    depth: usize,
    /// The severity of the node's worst problem.
    severity_mark: Option<Severity>,
    columns: NodeText,
}

impl TreeRow<'_> {
    fn is_compound(&self) -> bool {
        self.tree.value(self.id).is_none()
    }

    /// One past the index of the node's last descendant.
    fn end(&self) -> usize {
        let after = self.tree.after(self.id);
        after.map_or(self.tree.len(), NodeId::idx)
    }

    fn start(
        &self,
        out: &mut dyn fmt::Write,
        ids: &Ids<'_>,
        copy_data: &CopyData<'_>,
    ) -> fmt::Result {
        let node = self.tree.node(self.id);
        let section = node.map_or_default(|node| node.section);
        write!(
            out,
            "<tr id=\"{}\" class=\"d{} {}",
            ids.node(self.id),
            self.depth,
            section_class(section)
        )?;
        if let Some(severity) = self.severity_mark {
            write!(out, " {}", severity_class(severity))?;
        }
        if self.tree.is_guessed(self.id) {
            write!(out, " doubtful")?;
        }
        if self.is_compound() {
            write!(out, " c")?;
        }
        write!(out, "\"")?;
        let end = self.end();
        if end > self.id.idx() + 1 {
            write!(out, " data-end=\"{end}\"")?;
        }
        copy_data.write(out, self.id, self.columns.value.as_deref().unwrap_or_default())?;
        write!(out, ">")
    }

    fn name(&self, out: &mut dyn fmt::Write) -> fmt::Result {
        write!(
            out,
            "<th scope=\"row\"><span class=\"name\">{}</span>",
            Markup(&self.columns.name)
        )?;
        if let Some(severity) = self.severity_mark {
            write!(out, " <em class=\"badge\">{}</em>", severity.name())?;
        }
        write!(out, "</th>")
    }

    fn value(&self, out: &mut dyn fmt::Write) -> fmt::Result {
        write!(
            out,
            "<td class=\"type\">{}</td><td class=\"value\">{}</td>",
            Markup(&self.columns.ty),
            Markup(self.columns.value.as_deref().unwrap_or_default()),
        )
    }

    /// Writes the byte range, linked to the grid if its first byte is shown there.
    fn range(&self, out: &mut dyn fmt::Write, n_bytes: usize, ids: &Ids<'_>) -> fmt::Result {
        let is_in_grid = self.tree.span(self.id).at < n_bytes;
        let range = Markup(&self.columns.range);
        write!(out, "<td class=\"range\">")?;
        match first_run(self.tree, self.id).filter(|_| is_in_grid) {
            Some(run) => write!(out, "<a href=\"#{}\">{range}</a>", ids.bytes(run))?,
            None => write!(out, "{range}")?,
        }
        write!(out, "</td>")
    }
}

/// The worst severity for each node that has problems.
fn severities(tree: &Tree) -> HashMap<NodeId, Severity> {
    let faults = tree.faults().iter().map(|&(id, _)| (id, tree.fault_severity()));
    let mut severities: HashMap<NodeId, Severity> = faults.collect();
    for found in tree.problems() {
        let worst = severities.entry(node_of(tree, found)).or_insert(found.problem.severity);
        *worst = found.problem.severity.max(*worst);
    }
    severities
}

/// The node that a problem refers to: the field or element it names if present, else the parent.
pub(super) fn node_of(tree: &Tree, found: &NodeProblem) -> NodeId {
    let is_target = |&child: &NodeId| {
        let node = tree.node(child);
        node.is_some_and(|node| match found.problem.place {
            FieldRef::Here => false,
            FieldRef::Field(name) => node.index.is_none() && node.name == name,
            FieldRef::Element(index) => node.index == Some(index),
        })
    };
    match found.problem.place {
        FieldRef::Here => found.node,
        _ => tree.children(found.node).find(is_target).unwrap_or(found.node),
    }
}
