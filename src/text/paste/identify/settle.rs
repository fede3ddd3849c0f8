//! Lets what is known about bytes overrule the scores of their possible types.
//!
//! A malformed message often fits another type better than its own. So an earlier request, a
//! request header or a label settles the type, and the message is diagnosed as that.

use super::{
    evidence::{Basis, CONVINCING},
    frame_type::{FrameType, Scored},
    label::{LABEL, Label},
    raw_evidence::{header_offset, int32, is_frame, is_size_prefixed},
    stated::StatedResponse,
};
use crate::protocol::decode::{
    Coverage, Framing, Premises, Repair, RequestHeader, Subject, diagnose, is_ambiguous_id,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, secrets::carries_secrets};
use crate::source::log_segment::find_batches;

/// How far a size prefix is off if it counts itself or omits a header.
const MAX_SIZE_ERROR: usize = 8;

/// In fewer bytes, a count or an id too often equals the length of the rest.
const MIN_FRAME_BYTES: usize = 16;

/// What the rest of the paste says about the bytes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Surroundings<'a> {
    /// The framing under which the bytes come closest to a request.
    pub request_framing: Framing<'static>,
    /// The response to an earlier request whose correlation id the bytes have.
    pub paired: Option<(ApiKey, i16, Framing<'static>)>,
    /// Whether that request has had no response yet.
    pub is_awaited: bool,
    /// The bytes of the response that it has had.
    pub earlier_response: Option<&'a [u8]>,
    /// Whether the type of that request is a guess. It then settles nothing.
    pub is_request_guessed: bool,
    /// Whether the bytes are that response without any correlation id.
    pub lacks_id: bool,
    /// The API and version of the preceding item, if it is a request.
    pub previous_request: Option<(ApiKey, i16)>,
    /// The text before the bytes.
    pub label: Option<&'a str>,
    /// The response that the label or the caller names, unless a request contradicts it.
    pub stated: Option<StatedResponse>,
    /// The framing of a response, if the notes beside the bytes name its header.
    pub noted_response: Option<Framing<'static>>,
    /// Whether the paste omits the bytes that follow.
    pub ends_at_gap: bool,
    /// Whether the response to them, read as a request, follows that gap.
    pub is_answered: bool,
    /// Whether the bytes are one of several consecutive frames.
    pub is_in_stream: bool,
    /// Whether SASL tokens are sent without a header, as after SaslHandshake version 0.
    pub has_raw_tokens: bool,
    /// False once the budget for trying every layout is spent.
    pub may_search: bool,
}

impl Surroundings<'_> {
    /// Whether `bytes` are a whole frame that answers a pending request or has a complete header.
    pub(crate) fn identify(&self, catalogue: &Catalogue, bytes: &[u8]) -> bool {
        let header = || RequestHeader::read(catalogue, bytes.get(4..)?);
        is_size_prefixed(bytes)
            && !self.is_request_guessed
            && match self.paired {
                Some((_, _, framing)) => self.is_awaited && framing == Framing::Sized,
                None => {
                    self.request_framing == Framing::Sized
                        && header().is_some_and(RequestHeader::is_complete)
                }
            }
    }
}

/// What is known about a run of bytes, apart from how well it decodes.
pub(crate) struct Facts<'a> {
    pub catalogue: &'static Catalogue,
    pub bytes: &'a [u8],
    pub label: &'a Label,
    pub surroundings: Surroundings<'a>,
}

impl Facts<'_> {
    /// Whether `found` takes the size prefix or the header of a message for data, or ends at a gap that
    /// no size explains.
    pub(crate) fn rule_out(&self, found: &Scored) -> bool {
        let is_unframed = matches!(
            found.ty,
            FrameType::Structure(..)
                | FrameType::Response { framing: Framing::Bare, is_paired: false, .. }
        );
        if is_unframed && self.surroundings.ends_at_gap && found.score.coverage == Coverage::Exact {
            return true;
        }
        if let FrameType::Response { framing: Framing::Bare, is_paired: false, .. } = found.ty {
            return self.is_named(found.ty) && is_frame(self.bytes);
        }
        if self.is_stated(found) {
            return false;
        }
        let is_long_frame = self.bytes.len() >= MIN_FRAME_BYTES && is_size_prefixed(self.bytes);
        match found.ty {
            FrameType::Structure(plan, _) => is_long_frame && plan.api().is_some(),
            FrameType::RegistryValue { .. } => is_long_frame && found.score.bits < CONVINCING,
            FrameType::Records => is_long_frame || self.names_version_and_client(),
            _ => false,
        }
    }

    /// Raises the basis of the types that the facts support.
    pub(crate) fn settle(&self, found: &mut [Scored]) {
        let Some(leader) = best(found, |_| true) else {
            return;
        };
        let is_convincing = leader.score.basis > Basis::Other;
        // A SASL token is never read as another type, which would unmask it.
        if is_convincing && matches!(leader.ty, FrameType::SaslToken(_)) {
            return;
        }
        if !self.surroundings.is_request_guessed
            && (self.answers_request() || self.is_overruled(leader.ty))
        {
            let is_paired = |ty| matches!(ty, FrameType::Response { is_paired: true, .. });
            raise(found, Basis::Answered, |it| is_paired(it.ty));
        } else if found.iter().any(|it| self.is_stated(it)) {
            raise(found, Basis::Stated, |it| self.is_stated(it));
        } else if self.is_request(leader) {
            raise(found, Basis::Header, |it| matches!(it.ty, FrameType::Request(_)));
        } else if self.is_labelled_response(found, leader) {
            raise(found, Basis::Stated, |it| self.label.states(it.ty));
        } else if best(found, |ty| self.is_noted(ty)).is_some_and(|noted| {
            let is_behind = !(is_convincing && self.is_noted(leader.ty));
            is_behind && noted.score.coverage == Coverage::Exact
        }) {
            for noted in found.iter_mut().filter(|it| self.is_noted(it.ty)) {
                noted.score.basis = Basis::Noted;
                noted.score.reasons.push(LABEL);
            }
        }
    }

    /// Whether the bytes are exactly `found`, which is the stated response or has the labelled API,
    /// direction and version.
    fn is_stated(&self, found: &Scored) -> bool {
        let is_sized = found.ty.message().is_some_and(|(_, framing)| framing == Framing::Sized);
        let fits = found.score.coverage == Coverage::Exact && is_sized == is_frame(self.bytes);
        let is_labelled = found.score.fit() == Coverage::Exact && self.label.names(found.ty);
        is_labelled || (fits && self.is_named(found.ty))
    }

    fn is_named(&self, ty: FrameType) -> bool {
        self.surroundings.stated.is_some_and(|stated| stated.includes(ty))
    }

    /// Whether the notes name the header of this response.
    fn is_noted(&self, ty: FrameType) -> bool {
        let noted = self.surroundings.noted_response;
        matches!(ty, FrameType::Response { framing, .. } if Some(framing) == noted)
    }

    /// Whether an earlier request rules out the `rival` of its response, however well that fits. Only
    /// where the correlation id starts is open to doubt, unless the size prefix is right.
    fn is_overruled(&self, rival: FrameType) -> bool {
        let Surroundings { paired, is_awaited, .. } = self.surroundings;
        paired.is_some_and(|(api, _, framing)| match rival {
            FrameType::Response { is_paired: true, .. } => false,
            FrameType::Response { api: other, framing: same, .. } if same == framing => {
                is_awaited || other == api
            }
            _ => is_awaited && framing == Framing::Sized && is_size_prefixed(self.bytes),
        })
    }

    fn answers_request(&self) -> bool {
        let Some((_, _, framing)) = self.surroundings.paired else {
            return false;
        };
        let id = int32(self.bytes, header_offset(framing));
        let is_distinctive = id.is_some_and(|id| !is_ambiguous_id(id));
        let is_located = match framing {
            Framing::Bare => is_distinctive && !is_size_prefixed(self.bytes),
            _ => is_distinctive || has_size(self.bytes),
        };
        // Every connection uses the low correlation ids, so they match only an unanswered request.
        let is_early = self.header(framing).is_some_and(|header| header.is_version_known);
        is_located && (self.surroundings.is_awaited || !is_early)
    }

    fn is_request(&self, leader: &Scored) -> bool {
        let framing = self.surroundings.request_framing;
        let Some(header) = self.header(framing) else {
            return false;
        };
        if self.surroundings.is_answered && framing == Framing::Sized {
            return true;
        }
        let is_framed = framing == Framing::Sized && has_size(self.bytes);
        if matches!(leader.ty, FrameType::Request(_)) && leader.score.basis > Basis::Other {
            let is_whole = header.is_version_known && header.client_id.is_some() || is_framed;
            return header.is_distinctive() && is_whole || self.names_version_and_client();
        }
        // Small numbers also read as the header of Produce, so it takes a valid batch to confirm one.
        if matches!(leader.ty, FrameType::Request(_))
            && self.names_version_and_client()
            && !find_batches(self.bytes).is_empty()
        {
            return true;
        }
        // Any other type would show the secret.
        let is_secret = carries_secrets(header.api, Direction::Request);
        header.is_distinctive()
            && header.is_version_known
            && match header.client_id {
                Some(_) => is_framed || is_secret,
                None => is_framed && (is_secret || !is_valid(leader)),
            }
    }

    fn is_labelled_response(&self, found: &[Scored], leader: &Scored) -> bool {
        let Some(stated) = best(found, |ty| self.label.states(ty)) else {
            return false;
        };
        match leader.ty {
            FrameType::Response { is_paired: true, .. } => return false,
            ty if ty.is_same_type(stated.ty) && is_valid(leader) => return true,
            // A label above several consecutive frames does not say which one it names.
            _ if !self.label.is_response_title || self.surroundings.is_in_stream => return false,
            _ => {}
        }
        let is_diagnosed = |(claim, framing)| {
            let repairs = diagnose(
                self.catalogue,
                Subject::Message(claim, framing),
                Premises::default(),
                self.bytes,
            );
            repairs.first().is_some_and(Repair::is_confident)
        };
        let is_part = is_valid(leader) && leader.ty.message().is_none();
        has_size(self.bytes) || !is_part && stated.ty.message().is_some_and(is_diagnosed)
    }

    /// Whether the bytes start with a request header that has a known version and a readable client id.
    fn names_version_and_client(&self) -> bool {
        self.header(self.surroundings.request_framing).is_some_and(|header| {
            // Without a size, the zeros of version 0 may as well be an offset or a throttle time.
            let is_zeros = (header.api, header.version) == (ApiKey::PRODUCE, 0);
            header.is_complete() && (!is_zeros || has_size(self.bytes))
        })
    }

    fn header(&self, framing: Framing<'_>) -> Option<RequestHeader<'_>> {
        RequestHeader::read(self.catalogue, self.bytes.get(header_offset(framing)..)?)
    }
}

/// Whether the bytes start with a size prefix that is correct or nearly so.
pub(crate) fn has_size(bytes: &[u8]) -> bool {
    bytes.split_first_chunk().is_some_and(|(size, rest)| {
        let size = u32::from_be_bytes(*size) as usize;
        size >= 4 && size.abs_diff(rest.len()) <= MAX_SIZE_ERROR
    })
}

fn is_valid(found: &Scored) -> bool {
    found.score.bits >= CONVINCING && found.score.fit() == Coverage::Exact
}

/// The first of the included types that have the highest score.
fn best(found: &[Scored], is_included: impl Fn(FrameType) -> bool) -> Option<&Scored> {
    let included = found.iter().filter(|scored| is_included(scored.ty));
    included.min_by(|a, b| a.score.rank(&b.score))
}

fn raise(found: &mut [Scored], basis: Basis, is_raised: impl Fn(&Scored) -> bool) {
    found.iter_mut().filter(|it| is_raised(it)).for_each(|it| it.score.basis = basis);
}
