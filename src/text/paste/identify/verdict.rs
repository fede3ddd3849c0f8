//! Explains a ranking to the user: the chosen type, its reason and the close alternatives.

use serde::Serialize;

use super::{
    evidence::{Basis, CONVINCING, KNOWN_MISTAKE, POSSIBLE, PRECEDING_REQUEST, Score},
    frame_type::{FrameType, Scored},
    label::LABEL,
    raw_evidence::{KNOWN_VERSION, int32},
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::{Confidence, Coverage};
use crate::protocol::wire::{BufferId, Cursor};
use crate::text::paste::{
    options::Controls,
    signatures::Printable,
    standalone::{RECORD, RECORD_VALUE, are_records},
};
use crate::traffic::capture::with_article;

/// How far below the winner an alternative may score and still be named.
const CLOSE: f32 = 10.0;

/// How far apart two versions of one type may score and still count as matching equally.
const TIE: f32 = 1.0;

const MAX_ALTERNATIVES: usize = 4;
const MAX_STRINGS: usize = 8;
const STRING_LENGTHS: std::ops::RangeInclusive<usize> = 5..=48;

/// The outcome of ranking the types of one item. It is `identification` in the JSON output.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Verdict {
    /// False if the bytes are of another format, or no type is convincing.
    pub recognised: bool,
    /// `low` if the chosen type is a guess, or if none is chosen.
    pub confidence: &'static str,
    /// `None` if no type is convincing.
    pub chosen: Option<Alternative>,
    /// The runners-up, or the closest types if none was chosen.
    pub alternatives: Vec<Alternative>,
    /// The number of further runners-up.
    pub more_alternatives: usize,
    /// Readable text in bytes that are not recognised, without any that is masked.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub strings: Vec<String>,
    /// Whether the winner is a malformed response whose type the search has guessed.
    #[serde(skip)]
    is_lone_response: bool,
}

/// One type, with all its versions that match equally.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Alternative {
    pub what: String,
    /// The `decode` flags that select it.
    pub flags: Option<String>,
    pub score: i32,
    /// `exact`, `truncated` or `malformed`.
    pub fit: &'static str,
    pub evidence: Vec<&'static str>,
}

impl Verdict {
    /// Summarises `ranking`, which is sorted best first.
    pub(crate) fn new(ranking: &[Scored]) -> Verdict {
        let winner = winner(ranking);
        let best = ranking.first().map_or(0.0, |best| best.score.bits);
        let floor = match winner.map(|winner| winner.ty) {
            // Four zeros are little evidence for anything.
            Some(FrameType::EmptyFrame) => POSSIBLE,
            _ => POSSIBLE.max(best - CLOSE),
        };
        let is_doubtful = winner.is_some_and(|Scored { ty, score }| {
            matches!(ty, FrameType::Request(_)) && !score.reasons.contains(&KNOWN_VERSION)
        });
        let close = ranking.iter().filter(|Scored { ty, score }| {
            let is_exact_layout = ty.version().is_some() && score.coverage == Coverage::Exact;
            let is_close = match winner.map(|winner| &winner.score) {
                Some(first) if first.is_settled() => score.is_settled(),
                first => score.bits >= floor || first.is_some_and(|it| std::ptr::eq(it, score)),
            };
            is_close || is_doubtful && is_exact_layout && score.bits >= POSSIBLE
        });
        let mut types: Vec<&Scored> = Vec::new();
        for scored in close {
            let mut seen = types.iter();
            let is_outclassed = winner.is_some_and(|winner| outclasses(winner, scored));
            if !is_outclassed && !seen.any(|seen| seen.is_same_reading(scored)) {
                types.push(scored);
            }
        }
        let mut described = types.iter().map(|scored| describe(scored, ranking));
        let chosen = winner.and_then(|_| described.next());
        let alternatives = described.by_ref().take(MAX_ALTERNATIVES).collect();
        Verdict {
            recognised: winner.is_some_and(|found| !matches!(found.ty, FrameType::Foreign(_))),
            confidence: if winner.is_some() { Confidence::High } else { Confidence::Low }.name(),
            chosen,
            alternatives,
            more_alternatives: described.len(),
            strings: Vec::new(),
            is_lone_response: ranking.first().is_some_and(is_suggested),
        }
    }

    /// The verdict on bytes for which the text gives `ty` as a guess.
    pub(crate) fn of_stated_guess(ty: FrameType, has_error: bool) -> Verdict {
        let score = Score { has_error, ..Score::of(CONVINCING, LABEL) };
        Verdict { confidence: Confidence::Low.name(), ..Verdict::new(&[Scored { ty, score }]) }
    }

    /// Collects the readable text of `tree`.
    pub(crate) fn add_strings(&mut self, tree: &Tree) {
        let bytes = public_bytes(tree);
        let runs = bytes.split(|byte| !matches!(byte, b' '..=b'~'));
        let runs = runs.map(<[u8]>::trim_ascii).filter(|run| {
            let n_letters = run.iter().filter(|byte| byte.is_ascii_alphanumeric());
            run.len() >= *STRING_LENGTHS.start() && 3 * n_letters.count() >= 2 * run.len()
        });
        let shorten = |run: &[u8]| match run.split_at_checked(*STRING_LENGTHS.end()) {
            Some((start, [_, ..])) => format!("{}...", String::from_utf8_lossy(start)),
            _ => String::from_utf8_lossy(run).into_owned(),
        };
        self.strings = runs.take(MAX_STRINGS).map(shorten).collect();
    }

    /// The notes for the item `tree`, which was decoded as `ty`.
    pub(crate) fn hints(
        mut self,
        ty: Option<FrameType>,
        tree: &Tree,
        controls: Controls,
    ) -> Vec<String> {
        if controls == Controls::Keys {
            self.chosen.iter_mut().chain(&mut self.alternatives).for_each(|it| it.flags = None);
        }
        let Some((chosen, ty)) = self.chosen.as_ref().zip(ty) else {
            return self.unrecognised_hints(tree, controls);
        };
        let what = &chosen.what;
        let mut hint = match ty {
            // The tree already shows the header that identifies it.
            FrameType::Request(_) if self.alternatives.is_empty() => return Vec::new(),
            FrameType::Response { api, is_paired: true, .. }
                if !chosen.evidence.contains(&PRECEDING_REQUEST) =>
            {
                if self.alternatives.is_empty() && !tree.is_type_guessed() {
                    return Vec::new();
                }
                format!(
                    "decoded as the response to the earlier {api} request with the same correlation id"
                )
            }
            _ if self.is_lone_response => format!(
                "the type is a guess: decoded as {what}{}; paste its request before it to be sure",
                flags(chosen)
            ),
            FrameType::Foreign(_) => {
                format!("not recognised as Kafka: the signature is that of {}", with_article(what))
            }
            FrameType::EmptyFrame => format!("these bytes are {what}"),
            FrameType::Compressed(_) if !self.recognised => format!(
                "not recognised as Kafka: {what} whose content is not record batches or a message set"
            ),
            _ => decoded_as(ty, chosen),
        };
        if let Some(next) = self.alternatives.first() {
            let how =
                if next.score + 2 >= chosen.score { "about as likely" } else { "also possible" };
            hint += &format!("; {how}: {}", self.alternative_list());
        }
        [hint].into_iter().chain(self.strings_hint()).collect()
    }

    /// Names the best types of bytes of which only a part was decoded.
    pub(crate) fn closest_hint(&self) -> Option<String> {
        let closest = match &self.chosen {
            Some(chosen) => chosen.what.clone() + &flags(chosen),
            None if self.alternatives.is_empty() => return None,
            None => self.alternative_list(),
        };
        Some(format!("as a whole, the bytes come closest to {closest}"))
    }

    fn unrecognised_hints(&self, tree: &Tree, controls: Controls) -> Vec<String> {
        let bytes = public_bytes(tree);
        let (name_api, name_type) = match controls {
            Controls::Flags => (
                "name its API with --api",
                "name it with --request, --response --api API --version N or --as NAME",
            ),
            Controls::Keys => ("press a and name its API", "press a and name it"),
        };
        if self.is_lone_response
            && let Some((size, id)) = int32(bytes, 0).zip(int32(bytes, 4))
        {
            let hint = format!(
                "possibly a malformed response with size {size} and correlation id {id}; paste its \
                 request before it, or {name_api}; candidates: {}",
                self.alternative_list()
            );
            return [hint].into_iter().chain(self.strings_hint()).collect();
        }
        let all_bytes = tree.raw_bytes(tree.span(NodeId::ROOT));
        let printable = Printable::of(all_bytes);
        let reason = match printable {
            None => "no message or structure is convincing".to_owned(),
            Some(Printable::Text) => "the bytes are text".to_owned(),
            Some(Printable::Json) => format!("the bytes are JSON (--as {RECORD_VALUE})"),
            Some(Printable::InvalidJson { line, column }) => format!(
                "the bytes are text that starts like JSON, but is invalid in its line {line}, column {column}"
            ),
        };
        let mut hint = format!("not recognised as Kafka: {reason}");
        if !self.alternatives.is_empty() {
            hint += &format!("; closest: {}", self.alternative_list());
        }
        let numbers = as_numbers(bytes);
        if !tree.hidden().is_empty() {
            hint += "; bytes that may be a credential are masked (--show-secrets)";
        } else if !numbers.is_empty() {
            hint += &format!("; as a number these bytes are {}", numbers.join(" or "));
        }
        let hints = [hint].into_iter().chain(self.strings_hint());
        let advice = if are_records(all_bytes) {
            let how = match controls {
                Controls::Flags => format!("--as {RECORD} decodes"),
                Controls::Keys => format!("press a and choose {RECORD} to decode"),
            };
            format!("the bytes have the exact layout of records without their batch; {how} them")
        } else {
            format!("if you know the type, {name_type} to see where decoding fails")
        };
        hints.chain(printable.is_none().then_some(advice)).collect()
    }

    fn strings_hint(&self) -> Option<String> {
        let quoted: Vec<_> = self.strings.iter().map(|text| format!("{text:?}")).collect();
        (!quoted.is_empty()).then(|| format!("readable strings: {}", quoted.join(", ")))
    }

    fn alternative_list(&self) -> String {
        let names = self.alternatives.iter();
        let names: Vec<_> = names.map(|found| found.what.clone() + &flags(found)).collect();
        match self.more_alternatives {
            0 => names.join(", "),
            more => format!("{} and {more} more", names.join(", ")),
        }
    }
}

/// The note for the bytes as `rival`, which is not the winner of `ranking`.
pub(crate) fn rival_hint(rival: &Scored, ranking: &[Scored], controls: Controls) -> String {
    let mut described = describe(rival, ranking);
    if controls == Controls::Keys {
        described.flags = None;
    }
    decoded_as(rival.ty, &described)
}

fn decoded_as(ty: FrameType, chosen: &Alternative) -> String {
    let fit = match (ty, chosen.fit) {
        (FrameType::Compressed(_) | FrameType::RegistryValue { .. }, _)
        | (FrameType::SaslToken(_), _) => "",
        (_, "exact") => ", which matches exactly",
        (_, "truncated") => ", which matches until the bytes end",
        _ => ", which matches in part",
    };
    let mut hint = format!("decoded as {}{fit}{}", chosen.what, flags(chosen));
    if !chosen.evidence.is_empty() {
        hint += &format!("; evidence: {}", chosen.evidence.join(", "));
    }
    hint
}

/// The best type, if it is convincing.
pub(crate) fn winner(ranking: &[Scored]) -> Option<&Scored> {
    ranking.first().filter(|best| best.score.basis > Basis::Other)
}

/// A layout that does not fit is not an alternative to a type that does.
pub(super) fn outclasses(winner: &Scored, other: &Scored) -> bool {
    let is_layout = other.ty.version().is_some() || other.ty.message().is_some();
    winner.score.fit() == Coverage::Exact && other.score.coverage != Coverage::Exact && is_layout
}

/// Whether the search has suggested this type.
pub(crate) fn is_suggested(found: &Scored) -> bool {
    matches!(found.ty, FrameType::Response { .. }) && found.score.reasons.contains(&KNOWN_MISTAKE)
}

pub(crate) fn describe(scored: &Scored, ranking: &[Scored]) -> Alternative {
    let Scored { ty, score } = scored;
    let ties = ranking.iter().filter(|other| {
        other.is_same_reading(scored)
            && other.score.is_settled() == score.is_settled()
            && score.bits - other.score.bits <= TIE
            && (score.fit() != Coverage::Exact || other.score.fit() == Coverage::Exact)
    });
    let mut versions: Vec<i16> = ties.filter_map(|tie| tie.ty.version()).collect();
    versions.sort_unstable();
    versions.dedup();
    Alternative {
        what: ty.describe(&versions),
        flags: ty.flags(),
        score: score.bits.round() as i32,
        fit: match score.fit() {
            Coverage::Exact => "exact",
            Coverage::Truncated => "truncated",
            Coverage::Malformed => "malformed",
        },
        evidence: score.reasons.clone(),
    }
}

fn flags(alternative: &Alternative) -> String {
    let flags = alternative.flags.as_ref();
    flags.map_or_default(|flags| format!(" ({flags})"))
}

/// The bytes of `tree` before the first that is masked.
fn public_bytes(tree: &Tree) -> &[u8] {
    let bytes = tree.raw_bytes(tree.span(NodeId::ROOT));
    let end = tree.hidden().first().map_or(bytes.len(), |span| span.at);
    bytes.get(..end).unwrap_or_default()
}

/// Describes `bytes` in every integer encoding that consumes them exactly.
fn as_numbers(bytes: &[u8]) -> Vec<String> {
    let mut numbers = Vec::new();
    if let Ok(bytes) = bytes.try_into() {
        numbers.push(format!("int16 {}", i16::from_be_bytes(bytes)));
    }
    if let Ok(bytes) = bytes.try_into() {
        numbers.push(format!("int32 {}", i32::from_be_bytes(bytes)));
    }
    if let Ok(bytes) = bytes.try_into() {
        numbers.push(format!("int64 {}", i64::from_be_bytes(bytes)));
    }
    let mut unsigned = Cursor::new(bytes, BufferId::FRAME);
    if let Ok(number) = unsigned.uvarint()
        && unsigned.left() == 0
    {
        numbers.push(format!("unsigned varint {number}"));
    }
    let mut signed = Cursor::new(bytes, BufferId::FRAME);
    if let Ok(number) = signed.varlong()
        && signed.left() == 0
    {
        numbers.push(format!("varlong (zigzag) {number}"));
    }
    numbers
}
