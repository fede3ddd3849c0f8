//! The options that apply to only some kinds of comparison.

use anyhow::anyhow;

use crate::cli::args::{DiffArgs, DiffPart};

pub(super) fn has_decode_flags(args: &DiffArgs) -> bool {
    args.api.is_some() || args.version.is_some() || args.structure.is_some()
}

pub(super) fn reject_decode_flags(args: &DiffArgs) -> anyhow::Result<()> {
    if has_decode_flags(args) {
        Err(anyhow!("--as, --api and --version apply only to hex text or raw bytes"))
    } else {
        Ok(())
    }
}

pub(super) fn reject_capture_flags(args: &DiffArgs) -> anyhow::Result<()> {
    if args.filter.filter.is_some() {
        return Err(anyhow!("--filter, --since and --until apply only to whole captures"));
    }
    if matches!(args.only, Some(DiffPart::Traffic | DiffPart::Messages)) {
        return Err(anyhow!("--only traffic and --only messages apply only to whole captures"));
    }
    Ok(())
}
