//! Structural rules that the compiler does not check: layering, import cycles and file headers.

#[path = "architecture/field_names.rs"]
mod field_names;
#[path = "architecture/imports.rs"]
mod imports;
#[path = "architecture/raw_bytes.rs"]
mod raw_bytes;

use std::collections::{BTreeMap, BTreeSet};

use imports::{Crate, ModulePath};

/// The top-level directories, lowest first, as in the first picture of `docs/ARCHITECTURE.md`.
const GROUPS: &str =
    "platform files parallel protocol message traffic source text analysis output api tui cli";

/// The layers, lowest first, and the layers or whole groups that each may import.
#[rustfmt::skip]
const LAYERS: &[(&str, &str)] = &[
    ("platform", ""),
    ("files", "platform"),
    ("parallel", ""),
    ("protocol/wire", ""),
    ("protocol/event", "wire"),
    ("protocol/schema", "files wire event"),
    ("protocol/records", "wire event"),
    ("protocol/value_format", "files wire event records"),
    ("protocol/payload", "wire event schema value_format"),
    ("protocol/encode", "schema records"),
    ("protocol/explain", "event schema"),
    ("protocol/decode", "wire event schema records payload encode explain"),
    ("protocol/rules", "wire event schema records explain decode"),
    ("message/tree", "wire event schema records value_format decode explain rules"),
    ("message/redact", "wire event schema records payload decode encode tree"),
    ("message/compare", "wire event schema value_format tree"),
    ("message/annotate", "wire event schema decode tree"),
    ("message/edit", "wire event schema records encode explain decode tree"),
    ("traffic/capture", "platform files parallel wire"),
    ("traffic/net", "capture"),
    ("traffic/flow", "wire capture net"),
    ("traffic/tls", "wire"),
    ("traffic/kafka", "wire schema records payload"),
    ("traffic/proxy", "platform files wire event schema decode encode capture"),
    ("source/log_segment", "files wire event records decode tree capture"),
    ("source/session", "files parallel wire event schema records payload decode explain rules message traffic log_segment"),
    ("source/record_scan", "wire event schema records payload decode explain tree log_segment session"),
    ("text/hextext", ""),
    ("text/paste", "protocol tree annotate traffic hextext log_segment"),
    ("analysis/history", "protocol tree session record_scan"),
    ("analysis/trouble", "protocol session history"),
    ("analysis/stats", "protocol tree log_segment session record_scan history"),
    ("analysis/check", "parallel protocol tree log_segment session record_scan history trouble stats"),
    ("analysis/comparison", "protocol tree compare session history stats check"),
    ("analysis/model", "protocol tree source text"),
    ("analysis/query", "wire event schema records value_format explain tree session record_scan history trouble stats model"),
    ("output/render", "parallel protocol tree compare source text analysis"),
    ("output/site", "files parallel event schema decode explain encode rules tree compare model render"),
    ("api", "wire event schema value_format decode explain tree capture source text model query render"),
    ("tui", "platform files parallel protocol tree compare annotate edit capture source text analysis render"),
    ("cli", "proxy platform files parallel protocol message capture source text analysis output tui"),
];

/// Files that are mostly one table, and so exempt from [`MAX_LINES`].
const TABLES: &[&str] = &["src/protocol/schema/embedded.rs", "src/protocol/explain/error_table.rs"];

/// Maximum length of a file, excluding tests.
const MAX_LINES: usize = 500;

/// Every import as `(file, importing module, imported path)`.
fn imports(krate: &Crate) -> impl Iterator<Item = (&str, &ModulePath, &ModulePath)> {
    let modules = krate.modules.iter();
    let modules = modules.filter(|(module, _)| !module.is_empty());
    modules.flat_map(|(module, source)| {
        let paths = source.imports.iter().filter(|path| !path.is_empty());
        paths.map(move |path| (source.file.as_str(), module, path))
    })
}

fn assert_none(violations: impl IntoIterator<Item = String>) {
    let violations = Vec::from_iter(BTreeSet::from_iter(violations));
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

/// The rank and path of the layer that contains `module`. `None` for a group itself.
fn layer_of(module: &[String]) -> Option<(usize, Vec<&'static str>)> {
    let paths = LAYERS.iter().map(|(path, _)| Vec::from_iter(path.split('/')));
    let contains = |path: &[&str]| module.get(..path.len()).is_some_and(|start| start == path);
    paths.enumerate().find(|(_, path)| contains(path))
}

#[test]
#[ignore = "slow"]
fn the_top_level_has_only_the_groups_in_their_order() {
    let mut groups = Vec::from_iter(LAYERS.iter().flat_map(|(path, _)| path.split('/').next()));
    groups.dedup();
    assert_eq!(groups.join(" "), GROUPS);
    let krate = Crate::read();
    let is_entry = |module: &ModulePath| match module.as_slice() {
        [] => true,
        [name] => name == "main" || groups.contains(&name.as_str()),
        _ => layer_of(module).is_some(),
    };
    let strays = krate.modules.iter().filter(|(module, _)| !is_entry(module));
    assert_none(strays.map(|(_, source)| format!("{} is in no layer", source.file)));
}

#[test]
#[ignore = "slow"]
fn layers_import_only_permitted_lower_layers() {
    let krate = Crate::read();
    let permits = |from, to| match (layer_of(from), layer_of(to)) {
        (Some((upper, _)), Some((lower, path))) if lower < upper => {
            LAYERS[upper].1.split(' ').any(|name| path.contains(&name))
        }
        (upper, lower) => upper.is_some() && upper == lower,
    };
    assert!(imports(&krate).count() > 1000);
    let forbidden = imports(&krate).filter(|(_, from, to)| !permits(from, to));
    assert_none(forbidden.map(|(file, _, to)| format!("{file} may not import {}", to.join("::"))));
}

/// The direct children of a layer must not form a cycle, nor may any directory with its siblings.
/// Files inside one sub-module may: the field decoders, for example, are mutually recursive.
#[test]
#[ignore = "slow"]
fn sibling_modules_do_not_import_each_other_cyclically() {
    let krate = Crate::read();
    let mut edges: BTreeMap<ModulePath, BTreeMap<ModulePath, String>> = BTreeMap::new();
    for (file, from, path) in imports(&krate) {
        let to = krate.origin(path);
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
    let is_in_layer_root = |module: &ModulePath| {
        layer_of(module).is_some_and(|(_, layer)| module.len() == layer.len() + 1)
    };
    let checked = edges.keys().filter(|module| is_in_layer_root(module) || is_directory(module));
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
#[ignore = "slow"]
fn only_the_platform_module_calls_the_operating_system() {
    let krate = Crate::read();
    let sources = krate.modules.values();
    let sources = sources.filter(|source| !source.file.starts_with("src/platform/"));
    let names = ["os::unix", "os::fd", "os::windows", "rustix", "signal_hook", "windows_sys"];
    assert_none(sources.flat_map(|source| {
        let used = names.into_iter().filter(|name| source.text.contains(name));
        used.map(|name| format!("{} uses {name}", source.file))
    }));
}

#[test]
#[ignore = "slow"]
fn files_are_short_and_start_with_a_module_doc() {
    let mut violations = Vec::new();
    for source in Crate::read().modules.values() {
        let (file, lines) = (source.file.as_str(), source.text.lines().count());
        if !source.text.starts_with("//!") {
            violations.push(format!("{file} has no module doc"));
        }
        let vague = ["utils", "util", "helpers", "manager", "common", "misc"];
        if vague.iter().any(|name| file.ends_with(&format!("/{name}.rs"))) {
            violations.push(format!("{file} is not named after its responsibility"));
        }
        if lines > MAX_LINES && !TABLES.contains(&file) {
            violations.push(format!("{file} has {lines} lines"));
        }
    }
    assert_none(violations);
}

#[test]
fn tests_mirror_the_groups_and_share_code_only_through_support() {
    let folders = format!("{GROUPS} support architecture");
    let mut violations = Vec::new();
    for entry in walkdir::WalkDir::new("tests/it").min_depth(1) {
        let entry = entry.unwrap();
        let path = entry.path();
        if entry.depth() == 1 && path.is_dir() {
            let is_known = folders.split(' ').any(|name| entry.file_name() == name);
            violations.extend((!is_known).then(|| format!("{path:?} is not a group")));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = std::fs::read_to_string(path).unwrap();
            let imported = text.lines().filter_map(|line| line.trim().strip_prefix("use crate::"));
            let mut others = imported.filter(|name| !name.starts_with("support::"));
            if others.any(|name| !name.starts_with("layers")) {
                violations.push(format!("{path:?} imports another test"));
            }
        }
    }
    assert_none(violations);
}
