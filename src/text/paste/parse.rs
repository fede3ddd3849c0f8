//! Parses the input into ranked interpretations, which can then be decoded one at a time.

use std::{cell::LazyCell, iter, ptr};

use super::{
    decoding::{
        pairing::mask_quotes_of_later_request,
        parts::PartDecoder,
        secret_text::{SecretCollector, SecretText},
    },
    earlier::EarlierRequest,
    error::PasteError,
    identify::label::label_stated_types,
    item::{NoteKind, PasteItem, PasteNote, PasteVisitor},
    options::{Controls, PasteOptions, Purpose},
    reading::{
        interpret::{Interpretations, interpret, interpret_saved, parse_bytes, raw_bytes},
        own_text::interpret_own_text,
        prompts::settle_prompts,
        rank::{ParsedBytes, RankedInterpretation},
        skipped_text::doubt_skipped_text,
        surroundings::read_by_lines,
        trial::{Fit, try_pairing},
    },
    saved::read_saved,
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{Gap, read_own_text};

/// A parsed paste: every plausible interpretation of the input as bytes, best first.
#[derive(Debug)]
pub(crate) struct Paste {
    catalogue: &'static Catalogue,
    options: PasteOptions,
    earlier: Vec<EarlierRequest>,
    pub best: RankedInterpretation,
    pub alternatives: Vec<RankedInterpretation>,
}

impl Paste {
    /// Parses `input`, which is text in any supported notation or raw bytes.
    pub(crate) fn parse(
        catalogue: &'static Catalogue,
        input: &[u8],
        options: PasteOptions,
    ) -> Result<Paste, PasteError> {
        if let Some(saved) = read_saved(input) {
            let found = interpret_saved(catalogue, saved.map_err(PasteError::Syntax)?, options)?;
            return Ok(Paste::new(catalogue, options, found));
        }
        if let Some(own) = read_own_text(input) {
            let own = own.map_err(PasteError::Syntax)?;
            return Ok(Paste::new(
                catalogue,
                options,
                interpret_own_text(catalogue, input, options, own)?,
            ));
        }
        let found = settle_prompts(catalogue, input, options, |text| {
            let whole = parse_bytes(catalogue, text)
                .and_then(|candidates| interpret(catalogue, candidates, options));
            let mut found = read_by_lines(catalogue, text, options, whole)?;
            label_stated_types(catalogue, text, &mut found.best.parsed.parts);
            doubt_skipped_text(catalogue, text, options, &mut found.best.parsed);
            Ok(found)
        })?;
        Ok(Paste::new(catalogue, options, found))
    }

    /// Takes `bytes` as they are, even if they look like text.
    pub(crate) fn from_bytes(
        catalogue: &'static Catalogue,
        bytes: &[u8],
        options: PasteOptions,
    ) -> Result<Paste, PasteError> {
        let found = interpret(catalogue, vec![raw_bytes(bytes)], options)?;
        Ok(Paste::new(catalogue, options, found))
    }

    fn new(catalogue: &'static Catalogue, options: PasteOptions, found: Interpretations) -> Paste {
        Paste {
            catalogue,
            options,
            earlier: Vec::new(),
            best: found.best,
            alternatives: found.alternatives,
        }
    }

    /// Also matches responses with the requests of earlier pastes.
    pub(crate) fn after(self, earlier: Vec<EarlierRequest>) -> Paste {
        Paste { earlier, ..self }
    }

    /// Decodes the best interpretation. The alternatives worth mentioning are reported as notes.
    pub(crate) fn visit_best<V: PasteVisitor>(&self, visitor: &mut V) -> Result<(), V::Error> {
        report_source_notes(&self.best.parsed, visitor);
        for alternative in &self.alternatives {
            if let Some(note) = alternative.alternative_note(&self.best) {
                visitor.note(note);
            }
        }
        self.decode(&self.best, visitor)
    }

    /// Decodes one interpretation, without mentioning the others.
    pub(crate) fn visit<V: PasteVisitor>(
        &self,
        interpretation: &RankedInterpretation,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        report_source_notes(&interpretation.parsed, visitor);
        self.decode(interpretation, visitor)
    }

    fn decode<V: PasteVisitor>(
        &self,
        interpretation: &RankedInterpretation,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        let parts = &interpretation.parsed.parts;
        let at_end =
            LazyCell::new(|| try_pairing(self.catalogue, self.options, &self.earlier, parts));
        let look_ahead = || &*at_end;
        let topic = visitor.topic().map(str::to_owned);
        let others = self.credible().filter(|&it| !ptr::eq(it, interpretation));
        let secret_text = LazyCell::new(|| self.secret_text(others, topic.as_deref()));
        let mask = |item: &mut PasteItem| {
            // A message that is recognised for certain shows best where its secrets are.
            let is_certain = item.is_decoded && !item.is_inferred;
            if !is_certain || !ptr::eq(interpretation, &self.best) {
                secret_text.mask(item);
            }
            if item.is_inferred {
                mask_quotes_of_later_request(look_ahead, item);
            }
        };
        let has_secret_comments = !self.options.show_secrets
            && interpretation.parsed.has_comments()
            && !(secret_text.is_empty()
                && self.secret_text(iter::once(interpretation), topic.as_deref()).is_empty());
        if has_secret_comments {
            visitor.note(secret_comments_note(visitor.controls()));
        }
        let mut decoder = PartDecoder::new(self.catalogue, self.options, visitor)
            .with_secret_comments(has_secret_comments)
            .with_mask(&mask)
            .after(&self.earlier)
            .with_doubt(interpretation.parsed.is_doubtful())
            .with_look_ahead(&look_ahead);
        interpretation
            .parsed
            .saved_parts()
            .try_for_each(|(part, saved)| decoder.decode_saved(part, saved))
    }

    /// The bytes of the parts of each alternative; `None` if secrets are hidden and it or a credible
    /// interpretation has one. `topic` is that of the record batches.
    pub(crate) fn alternative_parts(
        &self,
        topic: Option<&str>,
    ) -> impl Iterator<Item = Option<Vec<&[u8]>>> {
        let has_secret =
            LazyCell::new(move || !self.secret_text(self.credible(), topic).is_empty());
        self.alternatives.iter().map(move |alternative| {
            let has_own_secret = || {
                !self.is_credible(alternative)
                    && !self.secret_text(iter::once(alternative), topic).is_empty()
            };
            if !self.options.show_secrets && (*has_secret || has_own_secret()) {
                return None;
            }
            Some(alternative.parsed.parts.iter().map(|part| part.bytes.as_slice()).collect())
        })
    }

    /// The interpretations whose secrets are masked in the others too.
    fn credible(&self) -> impl Iterator<Item = &RankedInterpretation> {
        iter::once(&self.best).chain(&self.alternatives).filter(|it| self.is_credible(it))
    }

    /// A wrong notation can produce the form of a secret: with `\0` as an escape of its own,
    /// `\000\005PLAIN` reads as a PLAIN token. So bytes that are not recognised as Kafka count only if
    /// no others are.
    fn is_credible(&self, interpretation: &RankedInterpretation) -> bool {
        interpretation.fit > Fit::Nothing || self.best.fit == Fit::Nothing
    }

    fn secret_text<'a>(
        &self,
        interpretations: impl Iterator<Item = &'a RankedInterpretation>,
        topic: Option<&str>,
    ) -> SecretText {
        let mut text = SecretText::default();
        for interpretation in interpretations {
            // A diagnosis can reveal more secrets, but takes too long for bytes that are not shown.
            let is_shown = ptr::eq(interpretation, &self.best) || interpretation.is_exact();
            let purpose = if is_shown { Purpose::Display } else { Purpose::Trial };
            let mut collector = SecretCollector { text: &mut text, topic, purpose };
            let mut decoder =
                PartDecoder::new(self.catalogue, self.options, &mut collector).after(&self.earlier);
            for (part, saved) in interpretation.parsed.saved_parts() {
                // A part that gives an error has no items.
                let _ = decoder.decode_saved(part, saved);
            }
        }
        text
    }
}

/// Reports the parser's warnings, the doubtful text and every gap.
fn report_source_notes(parsed: &ParsedBytes, visitor: &mut impl PasteVisitor) {
    for warning in &parsed.warnings {
        visitor.note(PasteNote::source(warning.place, warning.text.clone()));
    }
    for note in parsed.doubts.iter().filter_map(|doubt| doubt.note()) {
        visitor.note(note);
    }
    for gap in parsed.parts.iter().flat_map(|part| &part.holes) {
        visitor.note(gap_note(gap));
    }
}

fn secret_comments_note(controls: Controls) -> PasteNote {
    let control = match controls {
        Controls::Flags => "--show-secrets",
        Controls::Keys => "s",
    };
    let text = format!("the comments may repeat a secret, so they show only with {control}");
    PasteNote { kind: NoteKind::Source, position: None, text }
}

fn gap_note(gap: &Gap) -> PasteNote {
    let count = match gap.len {
        Some(1) => "1 byte is".to_owned(),
        Some(len) => format!("{len} bytes are"),
        None => "bytes are".to_owned(),
    };
    let text = format!("{count} missing here, before byte {}", gap.at);
    PasteNote::source(gap.place, text)
}
