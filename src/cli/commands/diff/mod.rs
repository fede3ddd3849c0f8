//! `diff`: compares two versions of an API, two messages, two captures or two periods of one.

mod captures;
mod messages;
mod options;
mod pastes;
mod traffic;
mod versions;

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
};

use anyhow::anyhow;

use crate::cli::{
    Outcome,
    args::{DiffArgs, api_spec, hex_argument},
    support::{input_kind::Sniffed, output::Output},
};
use crate::files::is_pattern;
use crate::protocol::schema::{ApiKey, Catalogue, nearest};

pub(super) fn run(args: &DiffArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    if let Some(time) = &args.at {
        return traffic::run_at(args, time, output);
    }
    let texts: Vec<&str> =
        args.operands.iter().map(|text| text.to_str().unwrap_or_default()).collect();
    let is_name = |text: &str| {
        let mut names = Catalogue::current().names();
        !Path::new(text).exists()
            && (ApiKey::parse(text).is_some() || names.any(|name| name.eq_ignore_ascii_case(text)))
    };
    match texts.as_slice() {
        [first, _] if hex_argument::text(Path::new(first)).is_some() => run_on_inputs(args, output),
        [name, versions @ ..] if is_name(name) && versions.len() <= 2 => {
            let versions = versions
                .iter()
                .map(|text| {
                    api_spec::parse_version(text).map_err(|_| {
                        anyhow!("{text}: invalid version; expected e.g. `diff {name} 3 4`")
                    })
                })
                .collect::<anyhow::Result<Vec<i16>>>()?;
            options::reject_decode_flags(args)?;
            options::reject_capture_flags(args)?;
            versions::run(args, name, &versions, output)
        }
        [name, ..] if !Path::new(name).exists() && *name != "-" && !is_pattern(name) => {
            let names = ApiKey::all().filter_map(ApiKey::name);
            let hint = match nearest(name, names.chain(Catalogue::current().names())) {
                Some(near) => format!("; did you mean {near}?"),
                None => String::new(),
            };
            Err(anyhow!("{name}: no such file, API or definition{hint}"))
        }
        _ => run_on_inputs(args, output),
    }
}

fn run_on_inputs(args: &DiffArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let number = |text: &OsString| text.to_str()?.parse::<usize>().ok();
    let (paths, numbers) = match args.operands.as_slice() {
        [file, n, m] => ([file, file], number(n).zip(number(m))),
        [first, n, second, m] => ([first, second], number(n).zip(number(m))),
        [first, second] => {
            return run_on_whole_inputs(args, [first, second].map(PathBuf::from), output);
        }
        _ => return Err(usage_error()),
    };
    let numbers = numbers.ok_or_else(usage_error)?;
    captures::run_on_exchanges(args, &paths.map(PathBuf::from), numbers.into(), output)
}

fn run_on_whole_inputs(
    args: &DiffArgs,
    paths: [PathBuf; 2],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let [first, second] = &paths;
    let capture = match paths.each_ref().map(|path| Sniffed::of(path).is_paste()) {
        [true, true] => return pastes::run(args, &paths, output),
        [false, false] => return captures::run(args, &paths, output),
        [false, true] => first,
        [true, false] => second,
    };
    if capture.as_os_str() != "-" && !capture.exists() {
        return Err(anyhow!("{}: no such file", capture.display()));
    }
    Err(anyhow!("cannot compare a capture with a paste; both inputs must be of the same kind"))
}

fn usage_error() -> anyhow::Error {
    anyhow!(
        "expected an API and two versions, two inputs, a capture and a time, or a capture and two \
         exchange numbers, e.g. `diff Fetch 12 13`, `diff a.hex b.hex`, `diff capture.pcap --at \
         10:00:30` or `diff capture.pcap 3 7`"
    )
}
