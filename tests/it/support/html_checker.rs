//! A strict HTML and XML parser for checking generated output: elements nest properly, attributes
//! are quoted and not repeated, ids are unique, fragment links resolve, and text contains no
//! control characters.

use std::collections::{BTreeMap, BTreeSet};

/// An element with its attributes and text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Element {
    pub(crate) name: String,
    pub(crate) attributes: BTreeMap<String, String>,
    /// The element's own text, with character references resolved.
    pub(crate) text: String,
}

/// HTML elements that have no end tag.
const VOID: [&str; 3] = ["meta", "br", "hr"];

/// HTML elements whose content is raw text.
const RAW: [&str; 2] = ["script", "style"];

/// Elements that can run code or load a resource.
const ACTIVE: [&str; 10] =
    ["iframe", "object", "embed", "img", "link", "base", "form", "input", "foreignObject", "image"];

/// Parses a self-contained page into its elements, in document order.
///
/// # Panics
/// On invalid markup, and on external or broken links.
pub(crate) fn elements(text: &str) -> Vec<Element> {
    let all = parsed(text);
    let ids: BTreeSet<&str> = ids(&all).collect();
    for value in all.iter().filter_map(|element| element.attributes.get("href")) {
        let id = value.strip_prefix('#').expect("a link within the page");
        assert!(ids.contains(id), "{value} is a broken link");
    }
    all
}

/// The `id` attributes of the elements.
pub(crate) fn ids(all: &[Element]) -> impl Iterator<Item = &str> {
    let ids = all.iter().filter_map(|element| element.attributes.get("id"));
    ids.map(String::as_str)
}

/// Parses a page into its elements without checking links.
///
/// # Panics
/// On invalid markup.
pub(crate) fn parsed(text: &str) -> Vec<Element> {
    let mut rest = text.strip_prefix("<!DOCTYPE html>\n").unwrap_or(text);
    let mut all: Vec<Element> = Vec::new();
    let mut open: Vec<usize> = Vec::new();
    while !rest.is_empty() {
        let Some(tag) = rest.strip_prefix('<') else {
            let end = rest.find('<').unwrap_or(rest.len());
            let (text, after) = rest.split_at(end);
            let text = unescape(text);
            match open.last() {
                Some(&idx) => all[idx].text.push_str(&text),
                None => assert_eq!(text.trim(), "", "text outside the root element"),
            }
            rest = after;
            continue;
        };
        let end = tag_end(tag);
        let inside = &tag[..end];
        rest = &tag[end + 1..];
        if let Some(name) = inside.strip_prefix('/') {
            let idx = open.pop().expect("end tag without a start tag");
            assert_eq!(all[idx].name, name, "elements overlap");
            continue;
        }
        let is_closed = inside.ends_with('/');
        let element = element(inside.trim_end_matches('/'));
        let name = element.name.clone();
        if name == "a" {
            let is_link = |&idx: &usize| all[idx].name == "a";
            assert!(!open.iter().any(is_link), "nested links");
        }
        all.push(element);
        if is_closed || VOID.contains(&name.as_str()) {
            continue;
        }
        open.push(all.len() - 1);
        if RAW.contains(&name.as_str()) {
            let close = format!("</{name}>");
            let end = rest.find(&close).expect("raw text has an end tag");
            all.last_mut().unwrap().text = rest[..end].to_owned();
            rest = &rest[end..];
        }
    }
    assert!(open.is_empty(), "unclosed elements");
    check(&all);
    all
}

/// The offset of the `>` that ends a tag, ignoring any in quoted values.
fn tag_end(tag: &str) -> usize {
    let mut is_quoted = false;
    for (at, c) in tag.char_indices() {
        match c {
            '"' => is_quoted = !is_quoted,
            '>' if !is_quoted => return at,
            '<' => panic!("`<` inside a tag: {}", &tag[..tag.len().min(80)]),
            _ => {}
        }
    }
    panic!("unterminated tag: {}", &tag[..tag.len().min(80)]);
}

fn element(inside: &str) -> Element {
    let name_end = inside.find(' ').unwrap_or(inside.len());
    let (name, mut rest) = inside.split_at(name_end);
    assert!(!name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric()), "{inside}");
    let mut element = Element { name: name.to_owned(), ..Element::default() };
    while !rest.trim_start().is_empty() {
        let attribute = rest.strip_prefix(' ').expect("a space");
        let (key, after) = attribute.split_once("=\"").expect("a quoted value");
        let (value, after) = after.split_once('"').expect("a closing quote");
        let is_key = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | ':');
        assert!(!key.is_empty() && key.chars().all(is_key), "{inside}");
        assert!(!key.starts_with("on"), "event handler: {inside}");
        assert_ne!(key, "style", "{inside}");
        let old = element.attributes.insert(key.to_owned(), unescape(value));
        assert_eq!(old, None, "duplicate attribute in {inside}");
        rest = after;
    }
    element
}

/// Resolves character references, accepting only those common to HTML and XML.
fn unescape(text: &str) -> String {
    for c in text.chars() {
        assert!(!c.is_control() || c == '\n', "{c:?} in {text}");
        assert!(c != '\u{202e}' && c != '\u{feff}' && c != '\u{ffff}', "{c:?}");
    }
    let mut parts = text.split('&');
    let mut out = parts.next().unwrap().to_owned();
    for part in parts {
        let (name, after) = part.split_once(';').expect("a `;` after the reference");
        out.push_str(match name {
            "amp" => "&",
            "lt" => "<",
            "gt" => ">",
            "quot" => "\"",
            "#39" => "'",
            "#96" => "`",
            _ => panic!("unknown character reference {name}"),
        });
        out.push_str(after);
    }
    out
}

fn check(all: &[Element]) {
    let mut ids = BTreeSet::new();
    for element in all {
        assert!(!ACTIVE.contains(&element.name.as_str()), "{element:?}");
        if let Some(id) = element.attributes.get("id") {
            assert!(!id.is_empty() && !id.contains(' '), "{id}");
            assert!(ids.insert(id.as_str()), "duplicate id {id}");
        }
    }
    for element in all {
        for (key, value) in &element.attributes {
            match key.as_str() {
                "aria-labelledby" => assert!(ids.contains(value.as_str()), "{value}"),
                "src" | "srcset" | "action" | "data" => panic!("{element:?}"),
                _ => {}
            }
        }
    }
}
