//! The type of a response that a label or the caller states. Bytes that are exactly such a response
//! are never read as anything else, unless their size prefix or their request says otherwise.

use super::{
    frame_type::FrameType,
    label::is_exact,
    raw_evidence::{header_offset, int32, is_frame},
};
use crate::protocol::decode::{Framing, Requests, SeenRequest};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::text::hextext::Part;

/// A response to `api`, in any version unless one is given.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StatedResponse {
    pub api: ApiKey,
    pub version: Option<i16>,
}

impl StatedResponse {
    /// The versions that it may have, newest first.
    pub(crate) fn versions(self, catalogue: &'static Catalogue) -> impl Iterator<Item = i16> {
        let definition = catalogue.api(self.api, Direction::Response);
        let all = definition.into_iter().flat_map(|it| it.ever.iter().rev());
        all.filter(move |&version| self.version.is_none_or(|stated| stated == version))
    }

    /// Whether `ty` is this response.
    pub(crate) fn includes(self, ty: FrameType) -> bool {
        matches!(ty, FrameType::Response { api, version, .. }
            if api == self.api && self.version.is_none_or(|stated| stated == version))
    }

    /// The framing of `bytes`, if they are exactly this response. A correct size is never read as a
    /// correlation id, because it would make up for a missing field such as ThrottleTimeMs.
    pub(crate) fn exact_framing(
        self,
        catalogue: &'static Catalogue,
        bytes: &[u8],
    ) -> Option<Framing<'static>> {
        let framing = if is_frame(bytes) { Framing::Sized } else { Framing::Bare };
        let content = bytes.get(header_offset(framing)..)?;
        let fits = |version| is_exact(catalogue, (Direction::Response, self.api, version), content);
        self.versions(catalogue).any(fits).then_some(framing)
    }

    /// Whether `bytes` are this response although they are also a valid `request` of that API. One of the stated API
    /// stays a request, because `--api` gives no direction.
    pub(crate) fn overrules(
        self,
        catalogue: &'static Catalogue,
        request: Option<ApiKey>,
        bytes: &[u8],
    ) -> bool {
        request != Some(self.api) && self.exact_framing(catalogue, bytes).is_some()
    }

    /// The request whose correlation id `chunk` has under `framing`, unless its type is a guess.
    pub(crate) fn request<'r>(
        self,
        requests: &'r Requests,
        chunk: &Part,
        framing: Framing<'_>,
    ) -> Option<&'r SeenRequest> {
        let id = int32(&chunk.bytes, header_offset(framing))?;
        requests.get(requests.find(id, self.api, chunk.way)?).filter(|request| !request.is_guess)
    }

    /// Whether an unanswered request has the correlation id that follows the first four bytes of `chunk`,
    /// and none explains those as an id.
    pub(crate) fn follows_size(
        self,
        catalogue: &'static Catalogue,
        requests: &Requests,
        chunk: &Part,
    ) -> bool {
        let pending = |framing| {
            let request = self.request(requests, chunk, framing);
            request.filter(|request| request.is_pending() && request.api == self.api)
        };
        let is_answer = |request: &SeenRequest| {
            is_exact(catalogue, (Direction::Response, request.api, request.version), &chunk.bytes)
        };
        pending(Framing::Sized).is_some() && !pending(Framing::Bare).is_some_and(is_answer)
    }
}
