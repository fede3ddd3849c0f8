//! Installs the schemas of keys and values, and prints the warnings from decoding with them.

use std::{env, time::Duration};

use anyhow::anyhow;
use parking_lot::Mutex;

use super::output::Output;
use crate::cli::args::{Args, ColorWhen};
use crate::protocol::value_format::{Arguments, Registry, RegistryOptions, Sources};

const AUTH_VARIABLE: &str = "KAFSCOPE_SCHEMA_REGISTRY_AUTH";
const TIMEOUT_VARIABLE: &str = "KAFSCOPE_SCHEMA_REGISTRY_TIMEOUT";

/// Warnings that wait until the TUI has restored the terminal.
static DEFERRED: Mutex<Vec<String>> = Mutex::new(Vec::new());

pub(in crate::cli) fn install(args: &Args) -> anyhow::Result<()> {
    let flags = &args.value_schemas;
    let warn: fn(String) = match args.command {
        Some(_) => |warning| Output::new(ColorWhen::Never).report(&warning),
        None => |warning| DEFERRED.lock().push(warning),
    };
    let url = flags.schema_registry.as_deref();
    let registry = url.map(|url| registry(url, warn)).transpose()?;
    let keys = Arguments { schemas: &flags.key_schema, framings: &flags.key_framing };
    let values = Arguments { schemas: &flags.value_schema, framings: &flags.value_framing };
    let mut sources = Sources::load(keys, values).map_err(|why| anyhow!(why))?;
    if let Some(registry) = registry {
        registry.serve(&mut sources);
    }
    sources.install();
    Ok(())
}

pub(in crate::cli) fn report_deferred_warnings(output: &mut Output) {
    let mut deferred = DEFERRED.lock();
    for warning in deferred.drain(..) {
        output.report(&warning);
    }
    if let Some(warning) = Sources::current().ambiguity_warning() {
        output.report(warning);
    }
}

fn registry(url: &str, warn: fn(String)) -> anyhow::Result<Registry> {
    let variable = |name: &str| env::var(name).ok().filter(|value| !value.is_empty());
    let timeout = variable(TIMEOUT_VARIABLE).map(|text| {
        let seconds = text.parse::<f64>().ok();
        let seconds = seconds.filter(|seconds| (0.001..=3600.0).contains(seconds));
        let invalid = || anyhow!("{TIMEOUT_VARIABLE} is '{text}', expected 0.001 to 3600 seconds");
        seconds.map(Duration::from_secs_f64).ok_or_else(invalid)
    });
    let credentials = variable(AUTH_VARIABLE);
    let options = RegistryOptions {
        url,
        credentials: credentials.as_deref(),
        timeout: timeout.transpose()?,
        warn,
    };
    Registry::new(&options).map_err(|why| anyhow!("cannot use --schema-registry: {why}"))
}
