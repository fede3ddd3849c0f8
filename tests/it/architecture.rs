//! Structural rules that the compiler does not check: layering, import cycles and file headers.

#[path = "architecture/imports.rs"]
mod imports;

use std::collections::{BTreeMap, BTreeSet};

use imports::{Crate, ModulePath};

/// The layers, lowest first, and what each may import. `*` stands for all lower layers.
/// `docs/ARCHITECTURE.md` describes them.
#[rustfmt::skip]
const LAYERS: &[(&str, &str)] = &[
    ("files", ""),
    ("wire", ""),
    ("event", "wire"),
    ("capture", "files wire"),
    ("net", "wire capture"),
    ("flow", "wire capture net"),
    ("tls", "wire"),
    ("schema", "files wire event"),
    ("kafka", "wire schema"),
    ("records", "wire event"),
    ("value_format", "files wire event records"),
    ("payload", "wire event schema value_format"),
    ("decode", "wire event schema kafka records payload"),
    ("explain", "wire event schema"),
    ("encode", "wire schema records"),
    ("hextext", "wire"),
    ("tree", "wire event schema records value_format explain"),
    ("redact", "wire event schema records payload decode encode tree"),
    ("compare", "wire event schema tree"),
    ("annotate", "schema decode tree"),
    ("log_segment", "files wire event capture records decode tree"),
    ("paste", "*"),
    ("session", "*"),
    ("record_scan", "*"),
    ("stats", "wire event schema records decode explain log_segment session"),
    ("check", "wire event schema explain tree log_segment session stats"),
    ("model", "*"),
    ("query", "event schema explain tree session record_scan model"),
    ("render", "*"),
    ("site", "files wire event schema decode explain encode tree compare model render"),
    ("api", "*"),
    ("tui", "*"),
    ("cli", "*"),
];

/// Files that are mostly one table, and so exempt from [`MAX_LINES`].
const TABLES: &[&str] = &["src/schema/embedded.rs", "src/explain/error_table.rs"];

/// Maximum length of a file, excluding tests.
const MAX_LINES: usize = 500;

/// `compat.rs` files keep the paths of release 0.1.0 alive and may point anywhere.
fn is_compat(module: &[String]) -> bool {
    module.last().is_some_and(|name| name == "compat")
}

/// Every import as `(file, importing module, imported path)`.
fn imports(krate: &Crate) -> impl Iterator<Item = (&str, &ModulePath, &ModulePath)> {
    let modules = krate.modules.iter();
    let modules = modules.filter(|(module, _)| !module.is_empty() && !is_compat(module));
    modules.flat_map(|(module, source)| {
        let paths = source.imports.iter().filter(|path| !path.is_empty());
        paths.map(move |path| (source.file.as_str(), module, path))
    })
}

fn assert_none(violations: impl IntoIterator<Item = String>) {
    let violations = Vec::from_iter(BTreeSet::from_iter(violations));
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn layers_import_only_permitted_lower_layers() {
    let krate = Crate::read();
    let rank = |layer: &str| LAYERS.iter().position(|(name, _)| *name == layer);
    let permits = |from: &str, to: &str| match (rank(from), rank(to)) {
        (Some(upper), Some(lower)) if lower < upper => {
            let mut permitted = LAYERS[upper].1.split(' ');
            permitted.any(|name| name == "*" || name == to)
        }
        (upper, lower) => upper.is_some() && upper == lower,
    };
    assert!(imports(&krate).count() > 1000);
    let forbidden = imports(&krate).filter(|(_, from, to)| !permits(&from[0], &to[0]));
    assert_none(forbidden.map(|(file, _, to)| format!("{file} may not import {}", to[0])));
}

#[test]
fn the_crate_does_not_use_its_own_compatibility_names() {
    let krate = Crate::read();
    let outdated = imports(&krate).filter(|(_, _, path)| {
        !is_compat(path) && krate.route(path).iter().any(|module| is_compat(module))
    });
    assert_none(outdated.map(|(file, _, path)| format!("{file} imports {}", path.join("::"))));
}

/// The direct children of a layer must not form a cycle, nor may any directory with its siblings.
/// Files inside one sub-module may: the field decoders, for example, are mutually recursive.
#[test]
fn sibling_modules_do_not_import_each_other_cyclically() {
    let krate = Crate::read();
    let mut edges: BTreeMap<ModulePath, BTreeMap<ModulePath, String>> = BTreeMap::new();
    for (file, from, path) in imports(&krate) {
        let to = krate.route(path).pop().unwrap();
        let shared = from.iter().zip(&to).take_while(|(a, b)| a == b).count();
        if shared > 0 && shared < from.len().min(to.len()) {
            let example = format!("{file} imports {}", path.join("::"));
            let targets = edges.entry(from[..=shared].to_vec()).or_default();
            targets.entry(to[..=shared].to_vec()).or_insert(example);
        }
    }
    let is_directory = |module: &ModulePath| {
        let mut modules = krate.modules.keys();
        modules.any(|other| other.len() > module.len() && other.starts_with(module))
    };
    let checked = edges
        .keys()
        .filter(|module| module.len() == 2 || is_directory(module));
    assert_none(checked.filter_map(|module| shortest_cycle(&edges, module)));
}

/// Describes the shortest cycle through `start`, one import per edge.
fn shortest_cycle(
    edges: &BTreeMap<ModulePath, BTreeMap<ModulePath, String>>,
    start: &ModulePath,
) -> Option<String> {
    let mut queue = std::collections::VecDeque::from([(start, BTreeSet::new())]);
    let mut visited = BTreeSet::new();
    while let Some((module, route)) = queue.pop_front() {
        for (next, import) in edges.get(module).into_iter().flatten() {
            let mut route = route.clone();
            route.insert(import.as_str());
            if next == start {
                return Some(format!("cycle: {}", Vec::from_iter(route).join("; ")));
            }
            if visited.insert(next) {
                queue.push_back((next, route));
            }
        }
    }
    None
}

#[test]
fn files_are_short_and_start_with_a_module_doc() {
    let mut violations = Vec::new();
    for source in Crate::read().modules.values() {
        let (file, lines) = (source.file.as_str(), source.text.lines().count());
        if !source.text.starts_with("//!") {
            violations.push(format!("{file} has no module doc"));
        }
        let vague = ["utils", "util", "helpers", "manager", "common", "misc"];
        if vague
            .iter()
            .any(|name| file.ends_with(&format!("/{name}.rs")))
        {
            violations.push(format!("{file} is not named after its responsibility"));
        }
        if lines > MAX_LINES && !TABLES.contains(&file) {
            violations.push(format!("{file} has {lines} lines"));
        }
    }
    assert_none(violations);
}
