//! The pages of the protocol reference, which need no capture: layouts, diffs, errors and encodings.

use std::fmt::Write;

use super::page::{PageId, PageText, TextLine};
use crate::analysis::model::Truncation;
use crate::output::render::{
    Glyphs, Palette, Prose, StructureLayout, VersionDiff, WireBoxes, embedded_structures,
    encodings::{Encoding, has_records},
    wrap,
};
use crate::protocol::explain::{ErrorCode, version_notes};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};

/// Renders a page of the reference; `None` for one that needs a capture.
pub(crate) fn reference_page(view: &PageId, width: usize) -> Option<PageText> {
    Some(match *view {
        PageId::Layout(api, version) => {
            let mut text = String::new();
            let both = [Direction::Request, Direction::Response];
            let columns = PageText::line_width(width);
            let fitted = Truncation::Fit(columns);
            // Writing to a `String` cannot fail.
            let _ = Prose::new(fitted, Palette::Ansi).layout(
                &mut text,
                (api, version),
                &both,
                fitted,
                Some(WireBoxes { columns, glyphs: Glyphs::Unicode, palette: Palette::Ansi }),
                Palette::Ansi,
            );
            let mut page = PageText::plain(format!("{api} v{version}"), &text);
            page.lines.splice(0..0, content_links(api, version));
            page.lines.splice(0..0, adjacent_versions(api, version));
            page
        }
        PageId::Structure(name, version) => {
            let (mut text, columns) = (String::new(), PageText::line_width(width));
            let boxes = WireBoxes { columns, glyphs: Glyphs::Unicode, palette: Palette::Ansi };
            let layout = StructureLayout::named(name, Some(version)).ok()?;
            let _ = layout.page(&mut text, Truncation::Fit(columns), Some(boxes), Palette::Ansi);
            PageText::plain(format!("{name} v{version}"), &text)
        }
        PageId::Diff(api, from, to) => {
            let mut text = String::new();
            let (diff, columns) = (VersionDiff::of_api(api, from, to), PageText::line_width(width));
            let _ = diff.fitted_text(&mut text, None, Some(columns), Palette::Ansi);
            PageText::wrapped(format!("{api} v{from} -> v{to}"), &text, width)
        }
        PageId::Error(code) => error(ErrorCode(code), width),
        PageId::Encoding(encoding) => {
            let (mut text, columns) = (String::new(), PageText::line_width(width));
            let boxes = WireBoxes { columns, glyphs: Glyphs::Unicode, palette: Palette::Ansi };
            let _ = encoding.write(&mut text, Truncation::Fit(columns), Some(boxes), Palette::Ansi);
            PageText::plain(encoding.name(), &text)
        }
        PageId::Notes => return None,
    })
}

/// Links to the format of records and to the structures that the bytes fields of an API hold.
pub(crate) fn content_links(api: ApiKey, version: i16) -> Vec<TextLine> {
    let structures = embedded_structures(api, version).into_iter().filter_map(|name| {
        let version = StructureLayout::named(name, None).ok()?.plan.version;
        Some(TextLine::to(
            format!("{name}: an embedded structure"),
            PageId::Structure(name, version),
        ))
    });
    let mut lines = Vec::from_iter(structures);
    if has_records(api, version) {
        let page = PageId::Encoding(Encoding::RecordBatch);
        lines.push(TextLine::to("RecordBatch: the format of Records", page));
    }
    if !lines.is_empty() {
        lines.push(TextLine::default());
    }
    lines
}

/// Links to the adjacent versions of an API and to their diffs.
fn adjacent_versions(api: ApiKey, version: i16) -> Vec<TextLine> {
    let Some(definition) = Catalogue::current().api(api, Direction::Request) else {
        return Vec::new();
    };
    let mut lines = Vec::new();
    for other in definition.ever.iter().filter(|&other| other != version) {
        let is_adjacent = (other - version).abs() == 1;
        if !is_adjacent {
            continue;
        }
        lines.push(TextLine::to(format!("version {other}"), PageId::Layout(api, other)));
        let (from, to) = (version.min(other), version.max(other));
        lines.push(TextLine::to(
            format!("changes from version {from} to {to}"),
            PageId::Diff(api, from, to),
        ));
    }
    lines.push(TextLine::default());
    lines
}

fn error(code: ErrorCode, width: usize) -> PageText {
    let mut text = String::new();
    let width = PageText::line_width(width).min(96);
    let mut part = |heading: &str, body: &str| {
        if !body.is_empty() {
            let _ = writeln!(text, "\x1b[1m{heading}\x1b[0m");
            for line in wrap(body, width) {
                let _ = writeln!(text, "{line}");
            }
            text.push('\n');
        }
    };
    let retriable = match code.is_retriable() {
        Some(true) => "This error is retriable.",
        _ => "This error is not retriable.",
    };
    part("What it means", code.meaning().unwrap_or_default());
    part("What to do", code.advice().unwrap_or_default());
    part("Retries", retriable);
    part("Since", code.since().unwrap_or_default());
    for note in version_notes(code) {
        part("In some versions", &note.to_string());
    }
    let mut text = PageText::plain(format!("error {}: {code}", code.0), &text);
    let apis: Vec<ApiKey> = code.apis().collect();
    if !apis.is_empty() {
        text.lines.push(TextLine::plain("\x1b[1mReturned by\x1b[0m"));
    }
    for api in apis {
        let newest = Catalogue::current()
            .api(api, Direction::Request)
            .map_or(0, |definition| definition.newest());
        let link = PageId::Layout(api, newest);
        text.lines.push(TextLine::to(api.to_string(), link));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reference_link_resolves() {
        let mut open = Vec::from_iter((-1..130).map(PageId::Error));
        let mut seen = Vec::new();
        while let Some(view) = open.pop() {
            if seen.contains(&view) {
                continue;
            }
            let text = reference_page(&view, 100).unwrap();
            assert!(text.lines.len() > 3, "{view:?}");
            for line in &text.lines {
                // Rendering every version of every API is slow, so only the first APIs are
                // followed.
                if let Some(next) = &line.link {
                    let far = matches!(next, PageId::Layout(api, _) | PageId::Diff(api, ..) if api.0 > 20);
                    if !far {
                        open.push(next.clone());
                    }
                }
            }
            seen.push(view);
        }
        assert!(seen.len() > 200, "{}", seen.len());
    }
}
