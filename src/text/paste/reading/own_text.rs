//! Reads a paste that has output of kafscope, and any other bytes in the prose around it.

use super::{
    interpret::Interpretations,
    leftovers::add_leftovers,
    rank::{ParsedBytes, rank},
    surroundings::MAX_INPUT_BYTES,
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{Lines, OwnText, ParseWarning};
use crate::text::paste::{error::PasteError, options::PasteOptions};

/// Interprets `input`, in which `own` was found.
pub(crate) fn interpret_own_text(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
    own: OwnText,
) -> Result<Interpretations, PasteError> {
    let best = rank(catalogue, options.mode, vec![ParsedBytes::from(own.candidate)]).pop();
    let mut paste =
        Interpretations { best: best.ok_or(PasteError::Empty)?, alternatives: Vec::new() };
    if input.len() <= MAX_INPUT_BYTES
        && let Some(mut lines) = Lines::of(input)
    {
        own.lines.into_iter().for_each(|printed| lines.remove(printed));
        add_leftovers(catalogue, options, lines, &mut paste);
    } else if let Some(place) = own.other_message {
        let text = "skipped the bytes outside kafscope's grids, because the paste is too large to mix \
                    notations; decode them alone";
        paste.best.parsed.warnings.push(ParseWarning { place, text: text.to_owned() });
        paste.best.parsed.has_skipped_bytes = true;
    }
    let parsed = &mut paste.best.parsed;
    match own.omission {
        Some(error) if parsed.parts.is_empty() => return Err(PasteError::Syntax(error)),
        Some(error) => {
            let text = format!("skipped {}", error.found);
            parsed.warnings.push(ParseWarning { place: error.place, text });
        }
        None => {}
    }
    Ok(paste)
}
