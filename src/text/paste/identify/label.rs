//! What the text before pasted bytes, such as `Metadata response:`, and the notes beside them say
//! about their type.

use super::{
    evidence::Score, frame_type::FrameType, raw_evidence::is_size_prefixed, stated::StatedResponse,
};
use crate::protocol::decode::{Coverage, Framing, LayoutMatch, StructurePrefix};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Kind, Plan};
use crate::text::hextext::{Note, Part};

/// The evidence of a label that agrees with a type.
pub(crate) const LABEL: &str = "the label";

/// A longer label is a sentence or a log line, which may mention any message.
const MAX_TITLE_WORDS: usize = 8;

/// The most lines from a comment or the name of a function to its bytes.
const MAX_TITLE_DISTANCE: usize = 20;

/// The text before a run of bytes.
pub(crate) struct Label {
    /// In lower case, without separators.
    text: String,
    pub direction: Option<Direction>,
    /// The API with the longest name in the text, since OffsetFetch contains Fetch.
    pub api: Option<ApiKey>,
    pub version: Option<i16>,
    /// The response that the text names in full.
    pub response: Option<StatedResponse>,
    /// Whether the text is little more than the name of a response, such as `Fetch v4 response`.
    pub is_response_title: bool,
    /// Whether the text is an identifier that starts with the name of a message, such as
    /// `listGroupsResponseEmpty`.
    is_variable: bool,
}

impl Label {
    pub(crate) fn new(text: &str) -> Label {
        let mut text = text.to_ascii_lowercase();
        let version = named_version(&text);
        let words = text.split(|c: char| !c.is_ascii_alphanumeric());
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()).map(str::to_owned));
        text.retain(|character| character.is_ascii_alphanumeric());
        let direction = named_direction(&text);
        let api = mentioned_apis(&text).into_iter().max_by_key(|api| api.name().map(str::len));
        // "producer response" does not name Produce.
        let name = api.and_then(ApiKey::name).map(str::to_ascii_lowercase);
        let is_whole_name =
            name.as_ref().and_then(|name| text.split_once(name)).is_some_and(|(_, rest)| {
                rest.is_empty() || rest.starts_with('v') || rest.starts_with("response")
            });
        let is_response = direction == Some(Direction::Response);
        let is_response_title = is_response && is_whole_name && words.len() <= MAX_TITLE_WORDS;
        let message = name.as_ref().zip(direction).map(|(name, it)| format!("{name}{}", it.name()));
        let is_variable = message.is_some_and(|it| words.iter().any(|word| word.starts_with(&it)));
        let is_named = is_whole_name || name.is_some_and(|name| words.contains(&name));
        // A body has no correlation id.
        let is_body = text.contains("body") && !text.contains("header");
        let response = if is_response && is_named && !is_body {
            api.map(|api| StatedResponse { api, version })
        } else {
            None
        };
        Label { text, direction, api, version, response, is_response_title, is_variable }
    }

    /// Whether `ty` is a response of the labelled API, and of the labelled version if any.
    pub(crate) fn states(&self, ty: FrameType) -> bool {
        let stated = self.api.map(|api| StatedResponse { api, version: self.version });
        self.direction != Some(Direction::Request) && stated.is_some_and(|it| it.includes(ty))
    }

    /// Whether the text has the API, the direction and the version of this response or body. The name
    /// of a variable needs no version.
    pub(crate) fn names(&self, ty: FrameType) -> bool {
        let (api, direction) = match ty {
            FrameType::Response { api, .. } => (Some(api), Direction::Response),
            FrameType::Structure(plan, _) => match plan.kind {
                Kind::Request => (plan.api_key.map(ApiKey), Direction::Request),
                Kind::Response => (plan.api_key.map(ApiKey), Direction::Response),
                _ => return false,
            },
            _ => return false,
        };
        let has_version = self.version.map_or(self.is_variable, |it| Some(it) == ty.version());
        (self.api, self.direction) == (api, Some(direction)) && has_version
    }

    /// Whether `bytes` are exactly the labelled message or its body, in the labelled version if any.
    pub(crate) fn fits(&self, catalogue: &'static Catalogue, bytes: &[u8]) -> bool {
        let Some((api, direction)) = self.api.zip(self.direction) else {
            return false;
        };
        let versions = catalogue.api(api, direction).into_iter().flat_map(|it| it.ever.iter());
        let mut named = versions.filter(|&version| self.version.is_none_or(|it| it == version));
        named.any(|version| fitting_plan(catalogue, (direction, api, version), bytes).is_some())
    }

    /// Adds the evidence for a type with this direction, name and version.
    pub(crate) fn add_evidence(
        &self,
        score: &mut Score,
        direction: Option<Direction>,
        name: Option<&str>,
        version: i16,
    ) {
        if let Some((labelled, direction)) = self.direction.zip(direction) {
            score.add(if labelled == direction { 6.0 } else { -6.0 }, "the direction in the label");
        }
        if name.is_some_and(|name| mentions(&self.text, name)) {
            score.add(if self.version == Some(version) { 16.0 } else { 10.0 }, LABEL);
        }
    }
}

/// Labels each part with the message that its line or the nearest title above it names, if the bytes
/// are exactly that message or its body, or else with the title of a response directly above them. A
/// title applies only to the next part.
pub(crate) fn label_stated_types(catalogue: &'static Catalogue, input: &[u8], parts: &mut [Part]) {
    let text = String::from_utf8_lossy(input).to_ascii_lowercase();
    let lines = Vec::from_iter(text.lines());
    let named = Vec::from_iter(lines.iter().map(|line| {
        let (direction, version) = (named_direction(line)?, named_version(line));
        let apis = mentioned_apis(line).into_iter();
        let layouts = version.map(|version| apis.map(move |api| (direction, api, version)));
        Some(Vec::from_iter(layouts.into_iter().flatten()))
    }));
    let mut n_used = 0;
    for part in parts.iter_mut().filter(|part| part.way.is_none()) {
        let [line, last] =
            [part.places.first(), part.places.last()].map(|it| it.map_or(0, |it| it.line as usize));
        let first = n_used.max(line.saturating_sub(MAX_TITLE_DISTANCE)).min(line.saturating_sub(1));
        n_used = last;
        let mut above = (first..line).rev();
        let Some((idx, nearest)) = above.find_map(|idx| Some((idx, named.get(idx)?.as_ref()?)))
        else {
            continue;
        };
        let fitting = nearest.iter().filter_map(|&(direction, api, version)| {
            let plan = |direction| fitting_plan(catalogue, (direction, api, version), &part.bytes);
            // A whole response outweighs a line that names its request.
            let content = part.bytes.get(4..).filter(|_| is_size_prefixed(&part.bytes));
            let is_message = |direction| {
                content
                    .is_some_and(|content| is_exact(catalogue, (direction, api, version), content))
            };
            if is_message(Direction::Response) && !is_message(direction) {
                plan(Direction::Response)
            } else {
                plan(direction)
            }
        });
        if let [plan] = Vec::from_iter(fitting)[..] {
            part.label = Some(format!("{} v{}", plan.name, plan.version));
        } else if let Some([title, between @ .., _]) = lines.get(idx..line)
            && between.iter().all(|line| line.trim().is_empty() || line.trim().starts_with("```"))
            && is_title_of(catalogue, title, part)
        {
            part.label = Some((*title).to_owned());
        }
    }
}

/// Whether `title`, the line above `part`, names it as a response. A log line may mention any response,
/// so that takes a short title with a version or else an exact fit, and bytes whose own line names no API.
fn is_title_of(catalogue: &'static Catalogue, title: &str, part: &Part) -> bool {
    let title = Label::new(title);
    let is_plausible = |stated: StatedResponse| {
        title.is_response_title && stated.version.is_some()
            || stated.exact_framing(catalogue, &part.bytes).is_some()
    };
    title.response.is_some_and(is_plausible)
        && part.label.as_deref().is_none_or(|own| Label::new(own).api.is_none())
}

type Layout = (Direction, ApiKey, i16);

/// The plan of `layout`, if `bytes` are exactly that message or its body.
fn fitting_plan(
    catalogue: &'static Catalogue,
    layout: Layout,
    bytes: &[u8],
) -> Option<&'static Plan> {
    let (direction, api, version) = layout;
    let plan = catalogue.api_plan(api, direction, version)?;
    let content = bytes.get(if is_size_prefixed(bytes) { 4 } else { 0 }..)?;
    let body = LayoutMatch::structure(plan, StructurePrefix::None, bytes);
    (body.coverage == Coverage::Exact || is_exact(catalogue, layout, content)).then_some(plan)
}

/// Whether `content`, which has no size prefix, is exactly a message of this layout.
pub(crate) fn is_exact(catalogue: &'static Catalogue, layout: Layout, content: &[u8]) -> bool {
    LayoutMatch::message(catalogue, layout, content)
        .is_some_and(|it| it.coverage == Coverage::Exact)
}

/// The direction that `text` names, unless it names both.
pub(crate) fn named_direction(text: &str) -> Option<Direction> {
    let text = text.to_ascii_lowercase();
    match (text.contains("request"), text.contains("response")) {
        (true, false) => Some(Direction::Request),
        (false, true) => Some(Direction::Response),
        _ => None,
    }
}

/// The number in `v7` or `version 7`. Neither `v2.1` nor `header v1` is the version of a message.
fn named_version(text: &str) -> Option<i16> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '.');
    let mut words = words.map(|word| word.trim_end_matches('.')).filter(|word| !word.is_empty());
    while let Some(word) = words.next() {
        if word.ends_with("header") {
            words.next();
            continue;
        }
        // The end of a name such as `TestFetchResponseV4`.
        let word = ["request", "response"]
            .iter()
            .find_map(|it| word.rsplit_once(it))
            .map_or(word, |it| it.1);
        let digits = if word == "version" { words.next() } else { word.strip_prefix('v') };
        if let Some(version) = digits.and_then(|digits| digits.parse().ok()) {
            return Some(version);
        }
    }
    None
}

/// The framing of the response at offset `start`, if `notes` name its header: a correlation id that
/// comes first, or directly after the size. A request has its API key there.
pub(crate) fn noted_response(notes: &[Note], start: usize) -> Option<Framing<'static>> {
    if is_noted_size(notes, start) {
        is_noted(notes, start + 4, &["correlation"]).then_some(Framing::Sized)
    } else {
        is_noted(notes, start, &["correlation"]).then_some(Framing::Bare)
    }
}

/// Whether `notes` call the four bytes at offset `at` a size.
pub(crate) fn is_noted_size(notes: &[Note], at: usize) -> bool {
    is_noted(notes, at, &["size", "len"])
}

fn is_noted(notes: &[Note], at: usize, names: &[&str]) -> bool {
    let first = notes.partition_point(|note| note.at < at);
    let here = notes.iter().skip(first).take_while(|note| note.at == at);
    // A note beside a longer row describes several fields.
    let mut texts = here.filter(|note| note.end <= at + 4).map(|it| it.text.to_ascii_lowercase());
    texts.any(|text| names.iter().any(|name| text.contains(name)))
}

/// The APIs in `text`, without Fetch if it has OffsetFetch.
fn mentioned_apis(text: &str) -> Vec<ApiKey> {
    let names = ApiKey::all().filter_map(|api| Some((api, api.name()?)));
    let all = Vec::from_iter(names.filter(|(_, name)| mentions(text, name)));
    let is_part = |name: &str| all.iter().any(|(_, other)| *other != name && other.contains(name));
    all.iter().filter(|(_, name)| !is_part(name)).map(|&(api, _)| api).collect()
}

fn mentions(text: &str, name: &str) -> bool {
    !text.is_empty() && text.contains(&name.to_ascii_lowercase())
}
