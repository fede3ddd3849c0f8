//! Describes the structures embedded in a message's bytes fields, with links to their pages.

use std::fmt::{self, Write};

use super::map::{ApiEntry, RECORD_FORMAT, SiteMap};
use crate::output::render::{Markup, embedded_content};
use crate::protocol::schema::{
    Catalogue, Direction, FieldContent, FieldPlan, Plan, StructPlan, TypePlan,
};

/// Writes a section on the embedded data of an API's latest version, if it has any.
pub(super) fn embedded_section(out: &mut String, map: &SiteMap, entry: &ApiEntry) -> fmt::Result {
    let mut fields = Vec::new();
    for direction in [Direction::Request, Direction::Response] {
        if let Some(plan) = Catalogue::current().api_plan(entry.api, direction, entry.newest()) {
            collect_fields(&plan.body, plan.name, &mut fields);
        }
    }
    if fields.is_empty() {
        return Ok(());
    }
    writeln!(out, "<section><h2 id=\"embedded\">Embedded data</h2>")?;
    list(out, map, fields)?;
    writeln!(out, "</section>")
}

/// Writes a sentence for each field that contains records or an embedded structure.
pub(super) fn embedded_fields(out: &mut String, map: &SiteMap, plan: &Plan) -> fmt::Result {
    let mut fields = Vec::new();
    collect_fields(&plan.body, "", &mut fields);
    if fields.is_empty() {
        return Ok(());
    }
    list(out, map, fields)
}

fn list(out: &mut String, map: &SiteMap, fields: Vec<(String, Content)>) -> fmt::Result {
    write!(out, "<ul class=\"prose\">")?;
    for (path, content) in fields {
        write!(out, "<li><code>{}</code> contains ", Markup(path))?;
        match content {
            Content::Records => {
                write!(out, "<a href=\"{RECORD_FORMAT}\">record batches</a>")?;
            }
            Content::Inside(kind) => {
                let (description, names) = embedded_content(kind);
                write!(out, "{description}")?;
                if matches!(kind, FieldContent::MetadataLog) {
                    write!(out, ", as <a href=\"{RECORD_FORMAT}\">record batches</a>")?;
                }
                let pages = names.iter().filter_map(|name| map.structure(name));
                for (idx, entry) in pages.enumerate() {
                    let separator = if idx == 0 { ": " } else { ", " };
                    let name = Markup(&entry.definition.name);
                    write!(out, "{separator}<a href=\"{}\">{name}</a>", entry.page())?;
                }
            }
        }
        write!(out, ".</li>")?;
    }
    writeln!(out, "</ul>")
}

/// The content of a bytes or records field.
#[derive(Clone, Copy)]
enum Content {
    Records,
    Inside(FieldContent),
}

fn collect_fields(plan: &StructPlan, path: &str, fields: &mut Vec<(String, Content)>) {
    for (field, _) in plan.in_order() {
        let path = match path {
            "" => field.node.name.to_owned(),
            path => format!("{path}.{}", field.node.name),
        };
        match content(field) {
            Some(content) => fields.push((path, content)),
            None => match &field.ty {
                TypePlan::Struct(inner) => collect_fields(inner, &path, fields),
                TypePlan::Array(element) => {
                    if let TypePlan::Struct(inner) = &element.ty {
                        collect_fields(inner, &format!("{path}[]"), fields);
                    }
                }
                _ => {}
            },
        }
    }
}

fn content(field: &FieldPlan) -> Option<Content> {
    match (field.inside, &field.ty) {
        (Some(kind), _) => Some(Content::Inside(kind)),
        (None, TypePlan::Records) => Some(Content::Records),
        (None, _) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::ApiKey;

    #[test]
    fn every_linked_definition_has_a_page() {
        let map = SiteMap::new(Catalogue::current());
        for kind in [
            FieldContent::Subscription,
            FieldContent::Assignment,
            FieldContent::SubscriptionUserData,
            FieldContent::Allocation,
            FieldContent::Principal,
        ] {
            let (_, names) = embedded_content(kind);
            assert!(!names.is_empty());
            for name in names {
                assert!(map.structure(name).is_some(), "{name}");
            }
        }
    }

    #[test]
    fn fields_are_named_by_their_path() {
        let catalogue = Catalogue::current();
        let map = SiteMap::new(catalogue);
        let text = |name: &str, direction| {
            let api = ApiKey::parse(name).unwrap();
            let newest = catalogue.api(api, direction).unwrap().newest();
            let mut out = String::new();
            let plan = catalogue.api_plan(api, direction, newest).unwrap();
            embedded_fields(&mut out, &map, plan).unwrap();
            out
        };
        let joins = text("JoinGroup", Direction::Request);
        assert!(joins.contains("<code>Protocols[].Metadata</code> contains the member"), "{joins}");
        assert!(joins.contains("href=\"ConsumerProtocolSubscription.html\""), "{joins}");
        let fetched = text("Fetch", Direction::Response);
        assert!(fetched.contains("Responses[].Partitions[].Records"), "{fetched}");
        assert_eq!(text("Heartbeat", Direction::Request), "");
    }
}
