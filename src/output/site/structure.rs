//! The page of a definition other than a request or response, with all its versions, newest first.

use std::fmt::{self, Write};

use super::{
    changes::fields,
    map::{SiteMap, StructureEntry},
    notation::notation,
    template::{Position, SiteSection, Template},
};
use crate::analysis::model::{Truncation, Wording};
use crate::output::render::{
    Fact, Markup, MessageSection, PlanPair, WireDiagram,
    html::{code, facts, message, page::PageAssets},
    schema_text, smallest_tree,
};
use crate::protocol::decode::VERSIONED;
use crate::protocol::event::n_bytes;
use crate::protocol::schema::{Catalogue, Definition, Kind};

/// Writes the page.
pub(super) fn page(out: &mut String, map: &SiteMap, entry: &StructureEntry) -> fmt::Result {
    let definition = entry.definition;
    let template = Template {
        part: SiteSection::Structures,
        dress: PageAssets::LAYOUT,
        heading: &definition.name,
        place: Position::Below { above: &[], here: &definition.name },
    };
    template.open(out)?;
    write!(out, "<nav aria-label=\"Versions\"><ul class=\"versions\">")?;
    for version in definition.ever.iter() {
        let class = if definition.valid.contains(version) {
            ""
        } else {
            " class=\"old\" title=\"removed\""
        };
        write!(out, "<li><a href=\"#v{version}\"{class}>v{version}</a></li>")?;
    }
    writeln!(out, "</ul></nav>")?;
    facts(out, &summary_facts(definition))?;
    if let Some(sentence) = describe_prefix(definition) {
        writeln!(out, "<p class=\"lead\">{sentence}</p>")?;
    }
    for version in definition.ever.iter().rev() {
        section(out, map, definition, version)?;
    }
    writeln!(out, "<section><h2 id=\"definition\">Definition</h2>")?;
    let text = schema_text(Catalogue::current(), &definition.name);
    code(out, &definition.name, &text)?;
    writeln!(out, "</section>")?;
    template.close(out)
}

fn summary_facts(definition: &Definition) -> Vec<Fact> {
    let flexible = definition.flexible.and(definition.ever);
    let mut facts = vec![Fact::new("Kind", definition.kind.name())];
    facts.extend(definition.api_key.map(|key| Fact::new("Type", key)));
    facts.push(Fact::new("Supported versions", definition.valid));
    facts.push(Fact::new("All versions", definition.ever));
    facts.push(Fact::new("Flexible versions", flexible));
    facts
}

/// Describes the prefix that precedes the structure when it is stored.
fn describe_prefix(definition: &Definition) -> Option<String> {
    let key = definition.api_key;
    Some(match definition.kind {
        Kind::CoordinatorKey => format!(
            "Prefixed with its type{} as an int16. The layouts below omit the prefix.",
            key.map_or_default(|key| format!(" {key}"))
        ),
        Kind::CoordinatorValue => {
            "Prefixed with its version as an int16. The layouts below omit the prefix.".to_owned()
        }
        Kind::Metadata | Kind::Data if key.is_some() => format!(
            "Prefixed with three unsigned varints: the frame version (1), its type{} and its \
             version. The layouts below omit the prefix.",
            key.map_or_default(|key| format!(" {key}"))
        ),
        Kind::Data if VERSIONED.contains(&definition.name.as_str()) => {
            "Prefixed with its version as an int16. The layouts below omit the prefix.".to_owned()
        }
        _ => return None,
    })
}

fn section(
    out: &mut String,
    map: &SiteMap,
    definition: &'static Definition,
    version: i16,
) -> fmt::Result {
    let catalogue = Catalogue::current();
    let plan = |version| catalogue.plan(&definition.name, version);
    let Some(plan_here) = plan(version) else {
        return Ok(());
    };
    let Some(tree) = smallest_tree(None, plan_here) else {
        return Ok(());
    };
    let size = tree.frame_len();
    let anchor = format!("v{version}");
    let sheet = MessageSection {
        tree: &tree,
        title: format!("Version {version}"),
        facts: vec![Fact::new("Sample size", n_bytes(size as u64))],
        anchor: anchor.clone(),
        wording: Wording::Sample,
        cut: Truncation::Wide,
        places: None,
    };
    writeln!(out, "<section>")?;
    message(out, &sheet, 2)?;
    let older =
        version.checked_sub(1).filter(|&older| definition.ever.contains(older)).and_then(plan);
    if let Some(older) = older {
        writeln!(out, "<h3>Changes since v{}</h3>", Markup(older.version.to_string()))?;
        let sides = PlanPair { direction: None, from: older, to: plan_here };
        fields(out, &sides)?;
    }
    let diagram = WireDiagram::of_structure(plan_here);
    notation(out, map, &diagram, None, plan_here, &anchor)?;
    writeln!(out, "</section>")
}
