//! The type that the object tree of a printed message states.

use crate::protocol::decode::{DecodeAs, Framing, Requests, StructurePrefix};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::text::hextext::{Heading, Part};
use crate::text::paste::{
    flags::DecodeFlags, identify::stated::StatedResponse, options::DecodeMode,
};

/// How to decode `part`; `None` if no tree states its type. The version of a response is that of its
/// request, if that is among `requests`.
pub(super) fn stated_mode(
    catalogue: &'static Catalogue,
    requests: &Requests,
    part: &Part,
) -> Option<DecodeMode> {
    let heading = part.heading.as_ref()?;
    if has_row(heading, "RequestH") {
        return Some(DecodeMode::Messages(DecodeAs::Requests));
    }
    if !has_row(heading, "ResponseH") {
        return structure_mode(heading);
    }
    let named = ApiKey::all()
        .filter_map(|api| Some((catalogue.api(api, Direction::Response)?.name.as_str(), api)));
    let api = only_match(heading, named)?;
    let request = StatedResponse { api, version: None }.request(requests, part, framing(heading));
    let asked = request.filter(|it| it.api == api && it.is_pending()).map(|it| it.version);
    Some(match asked.or(heading.version) {
        Some(version) => DecodeMode::Messages(DecodeAs::Responses { api, version }),
        None => DecodeMode::Api(api),
    })
}

pub(super) fn framing(heading: &Heading) -> Framing<'static> {
    if has_row(heading, "Frame") { Framing::Sized } else { Framing::Bare }
}

fn structure_mode(heading: &Heading) -> Option<DecodeMode> {
    if framing(heading) == Framing::Sized {
        return None;
    }
    let name = only_match(heading, DecodeFlags::structure_names().map(|name| (name, name)))?;
    let mode =
        |spec: &str| DecodeFlags { structure: Some(spec), ..DecodeFlags::default() }.mode().ok();
    match mode(name)? {
        prefixed @ DecodeMode::Structure {
            lead: StructurePrefix::Int16 { name: prefix, .. },
            ..
        } if has_row(heading, prefix) => Some(prefixed),
        DecodeMode::Structure { .. } => mode(&format!("{name}:{}", heading.version?)),
        other => Some(other),
    }
}

fn has_row(heading: &Heading, start: &str) -> bool {
    heading.first_rows.iter().any(|row| row.starts_with(start))
}

/// The one of the `named` values whose name is that of `heading`, or starts with what is left of it.
fn only_match<'a, T>(heading: &Heading, named: impl Iterator<Item = (&'a str, T)>) -> Option<T> {
    let mut matches = named.filter(|(name, _)| {
        if heading.is_name_cut {
            name.starts_with(&heading.name)
        } else {
            name.eq_ignore_ascii_case(&heading.name)
        }
    });
    let (_, value) = matches.next()?;
    matches.next().is_none().then_some(value)
}
