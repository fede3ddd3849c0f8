//! Decodes bytes as requests of an API and version that the caller stated, whatever their headers
//! say. The size prefix, or both it and the header, may be absent.

use super::frame::FrameDecoder;
use crate::message::annotate::decode_plan;
use crate::message::tree::Builder;
use crate::protocol::decode::{
    DecodeAs, Framing, Premises, StructurePrefix, Subject, request_as, split_messages,
};
use crate::protocol::event::{Code, FieldRef, Problem, Severity};
use crate::protocol::schema::{ApiKey, Direction};
use crate::protocol::wire::{BufferId, Span};
use crate::text::paste::{
    identify::raw_evidence::header_offset,
    item::{ItemKind, PasteItem, SourceMap},
    options::Purpose,
};

/// Length of the API key, version and correlation id that start every request header.
const MIN_HEADER_BYTES: usize = 8;

/// Maximum number of malformed requests diagnosed in one run of bytes.
const MAX_DIAGNOSED: usize = 100;

/// The requests in `bytes`. A header that names another API or version gets a warning.
pub(crate) fn decode_stated_requests(
    decoder: FrameDecoder,
    (api, version): (ApiKey, i16),
    purpose: Purpose,
    bytes: &[u8],
    source: &SourceMap,
) -> Vec<PasteItem> {
    let stated = StatedRequest { decoder, api, version, purpose };
    let frames = split_messages(decoder.catalogue, DecodeAs::Requests, bytes);
    let has_sizes = frames
        .first()
        .and_then(|first| bytes.get(first.range.clone()))
        .is_some_and(is_sized_request);
    if !has_sizes {
        return vec![stated.unframed(bytes, source)];
    }
    let items = frames.into_iter().enumerate().map(|(idx, frame)| {
        let source = source.skip(frame.range.start);
        let bytes = bytes.get(frame.range).unwrap_or_default();
        let mut item = stated.message(Framing::Sized, bytes, &source);
        if idx < MAX_DIAGNOSED {
            stated.diagnose(Framing::Sized, bytes, &mut item);
        }
        item
    });
    let items: Vec<PasteItem> = items.collect();
    // A body can start with a count that equals its length by chance.
    if items.iter().all(|item| item.tree.has_errors()) {
        match stated.body(bytes, source) {
            Some(body) if !body.tree.has_errors() => vec![body],
            _ => items,
        }
    } else {
        items
    }
}

/// All of `bytes` as one request, whose header names another API or version.
pub(super) fn decode_stated_request(
    decoder: FrameDecoder,
    (api, version): (ApiKey, i16),
    framing: Framing<'static>,
    bytes: &[u8],
    source: &SourceMap,
) -> PasteItem {
    StatedRequest { decoder, api, version, purpose: Purpose::Display }
        .message(framing, bytes, source)
}

fn is_sized_request(frame: &[u8]) -> bool {
    frame.split_first_chunk().is_some_and(|(size, rest)| {
        rest.len() >= MIN_HEADER_BYTES
            && usize::try_from(i32::from_be_bytes(*size)) == Ok(rest.len())
    })
}

struct StatedRequest {
    decoder: FrameDecoder,
    api: ApiKey,
    version: i16,
    purpose: Purpose,
}

impl StatedRequest {
    /// Decodes bytes that do not start with their size: a request whose size is absent or wrong,
    /// or a body. An exact fit decides, then a header that names the API.
    fn unframed(&self, bytes: &[u8], source: &SourceMap) -> PasteItem {
        let bare = self.message(Framing::Bare, bytes, source);
        let mut body = self.body(bytes, source);
        let names_api = |framing| header(framing, bytes).is_some_and(|(api, _)| api == self.api);
        if !bare.tree.has_errors() && names_api(Framing::Bare) {
            return bare;
        }
        if let Some(body) = body.take_if(|body| !body.tree.has_errors()) {
            return body;
        }
        let fits_after_size = bytes
            .get(4..)
            .is_some_and(|rest| !self.message(Framing::Bare, rest, source).tree.has_errors());
        let has_wrong_size = fits_after_size && names_api(Framing::Sized);
        if !bare.tree.has_errors() && !has_wrong_size {
            return bare;
        }
        // A size prefix starts like the key of Produce, so a header after it is the better sign.
        let framing = if fits_after_size || names_api(Framing::Sized) {
            Framing::Sized
        } else if let Some(mut body) = body.filter(|_| !names_api(Framing::Bare)) {
            if let (ItemKind::Structure(plan), Purpose::Display) = (&body.kind, self.purpose) {
                let subject = Subject::Structure(plan);
                self.decoder.diagnose(subject, Premises::default(), bytes, &mut body.tree);
            }
            return body;
        } else {
            Framing::Bare
        };
        let mut item = self.message(framing, bytes, source);
        self.diagnose(framing, bytes, &mut item);
        item
    }

    fn message(&self, framing: Framing<'static>, bytes: &[u8], source: &SourceMap) -> PasteItem {
        let (api, version) = (self.api, self.version);
        let (mut tree, decoded) = Builder::new(Vec::new()).decode_within(
            self.decoder.budget,
            bytes.to_vec(),
            |bytes, sink| request_as(self.decoder.catalogue, framing, bytes, api, version, sink),
        );
        if let Some(found) = header(framing, bytes).filter(|&found| found != (api, version)) {
            let at = header_offset(framing);
            tree.add_problem(Problem {
                severity: Severity::Warning,
                code: Code::Inconsistent,
                span: Span::new(BufferId::FRAME, at, at + 4),
                place: FieldRef::Here,
                message: format!(
                    "the header says {} v{}, but the request is decoded as {api} v{version}",
                    found.0, found.1
                ),
            });
        }
        PasteItem::new(tree, ItemKind::Message(decoded), source.clone())
    }

    fn body(&self, bytes: &[u8], source: &SourceMap) -> Option<PasteItem> {
        let plan = self.decoder.catalogue.api_plan(self.api, Direction::Request, self.version)?;
        let tree = decode_plan(plan, StructurePrefix::None, bytes);
        Some(PasteItem::new(tree, ItemKind::Structure(plan), source.clone()))
    }

    /// The diagnosis follows the header, so it applies only if that agrees.
    fn diagnose(&self, framing: Framing<'static>, bytes: &[u8], item: &mut PasteItem) {
        if self.purpose == Purpose::Display
            && item.tree.needs_diagnosis()
            && header(framing, bytes) == Some((self.api, self.version))
        {
            let subject = Subject::Message(DecodeAs::Requests, framing);
            self.decoder.diagnose(subject, Premises::default(), bytes, &mut item.tree);
        }
    }
}

/// The API and version in the request header.
pub(super) fn header(framing: Framing<'_>, bytes: &[u8]) -> Option<(ApiKey, i16)> {
    let &[a, b, c, d] = bytes.get(header_offset(framing)..)?.first_chunk::<4>()?;
    Some((ApiKey(i16::from_be_bytes([a, b])), i16::from_be_bytes([c, d])))
}
