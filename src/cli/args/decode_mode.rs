//! Converts the arguments of `decode` into paste options.

use anyhow::anyhow;

use super::DecodeArgs;
use crate::text::paste::{PasteOptions, flags::DecodeFlags};

pub(in crate::cli) fn paste_options(args: &DecodeArgs) -> anyhow::Result<PasteOptions> {
    if let Some(extra) = args.more_hex.first() {
        let extra = extra.display();
        return Err(anyhow!(
            "unexpected argument '{extra}' found; expected one file, or hex digits"
        ));
    }
    let flags = DecodeFlags {
        request: args.request,
        response: args.response,
        api: args.api.as_deref(),
        version: args.version,
        structure: args.structure.as_deref(),
    };
    Ok(PasteOptions { mode: flags.mode()?, show_secrets: args.show_secrets })
}
