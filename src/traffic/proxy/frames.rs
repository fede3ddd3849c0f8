//! Follows the frames of a proxied connection, to find the responses that need rewriting.
//!
//! Only those are held until they are complete. Everything else is forwarded as it arrives, whether
//! or not it is Kafka. A raw SASL token looks like a request that is never answered.

use std::collections::VecDeque;
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};

use super::lookups::Purpose;
use super::rewrite::{LocalAddress, needs_rewriting, rewrite};
use crate::protocol::decode::{self, Framing};
use crate::protocol::event::{DynSink, FieldSink, Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Catalogue};

/// The start of a request that is read. It has `acks`, unless the ids before it are unusually long.
const REQUEST_HEAD_LEN: usize = 1024;

/// The size prefix and correlation id.
const RESPONSE_HEAD_LEN: usize = 8;

/// Five times the default of `fetch.max.bytes`.
const MAX_HELD_FRAME_LEN: usize = 256 << 20;

/// More than fit into socket buffers.
const MAX_PENDING_REQUESTS: usize = 1 << 20;

/// The SASL mechanisms that sign the broker's host name, which the client no longer knows.
const HOST_BOUND_MECHANISMS: [&str; 2] = ["GSSAPI", "AWS_MSK_IAM"];

/// What the responses of a connection need to know about its requests.
#[derive(Default)]
pub(super) struct Pending {
    /// The correlation id, API and version of each request that awaits a response.
    requests: Mutex<VecDeque<(i32, (ApiKey, i16))>>,
    purpose: Purpose,
}

impl Pending {
    fn lock(&self) -> MutexGuard<'_, VecDeque<(i32, (ApiKey, i16))>> {
        self.requests.lock()
    }

    /// Removes a request and those before it, which a broker would have answered first.
    fn take(&self, correlation_id: i32) -> Option<(ApiKey, i16)> {
        let mut requests = self.lock();
        let idx = requests.iter().position(|&(id, _)| id == correlation_id)?;
        requests.drain(..=idx).next_back().map(|(_, api)| api)
    }
}

/// A position in a stream of frames.
#[derive(Default)]
struct Splitter {
    /// The start of the current frame, until the caller has seen it.
    head: Vec<u8>,
    /// The bytes of the frame after that.
    n_left: usize,
}

impl Splitter {
    /// The length of the frame, once its size prefix is known. A negative size never ends.
    fn frame_len(&self) -> Option<usize> {
        let size = i32::from_be_bytes(*self.head.first_chunk()?);
        Some(usize::try_from(size).map_or(usize::MAX, |size| size + 4))
    }

    /// Takes the bytes of the current frame that follow its head.
    fn take_rest<'b>(&mut self, bytes: &mut &'b [u8]) -> &'b [u8] {
        let rest = bytes.split_off(..self.n_left.min(bytes.len())).unwrap_or_default();
        self.n_left -= rest.len();
        rest
    }

    /// Extends the head to `len` bytes, or to the end of the frame. Returns whether it has.
    fn fill(&mut self, bytes: &mut &[u8], len: usize) -> bool {
        loop {
            let wanted = self.frame_len().map_or(4, |frame_len| frame_len.min(len));
            let n = wanted.saturating_sub(self.head.len());
            if n == 0 || bytes.is_empty() {
                return n == 0;
            }
            self.head.extend(bytes.split_off(..n.min(bytes.len())).unwrap_or_default());
        }
    }

    fn take_head(&mut self) -> Vec<u8> {
        self.n_left = self.frame_len().unwrap_or(0).saturating_sub(self.head.len());
        std::mem::take(&mut self.head)
    }
}

/// The stream from the client.
#[derive(Default)]
pub(super) struct Requests(Splitter);

impl Requests {
    /// Notes the requests in `bytes`, before they are forwarded. Returns a warning for the user.
    pub(super) fn push(&mut self, mut bytes: &[u8], pending: &Pending) -> Option<String> {
        let mut warning = None;
        loop {
            self.0.take_rest(&mut bytes);
            if !self.0.fill(&mut bytes, REQUEST_HEAD_LEN) {
                return warning;
            }
            let (mut is_answered, mut mechanism) = (true, None);
            let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
                ("Acks", Value::Int16(0)) => is_answered = false,
                ("Mechanism", Value::String(name, _)) => {
                    mechanism = HOST_BOUND_MECHANISMS.into_iter().find(|it| it.as_bytes() == name);
                }
                _ => {}
            };
            let (head, mut sink) = (self.0.take_head(), FieldSink(Scope::SCALARS, &mut read));
            let Some(&[_, _, _, _, a, b, c, d, id @ ..]) = head.first_chunk::<12>() else {
                continue;
            };
            let api = (ApiKey(i16::from_be_bytes([a, b])), i16::from_be_bytes([c, d]));
            if matches!(api.0, ApiKey::PRODUCE | ApiKey::SASL_HANDSHAKE) {
                decode::request(
                    Catalogue::current(),
                    Framing::Sized,
                    &head,
                    &mut DynSink(&mut sink),
                );
            }
            warning = warning.or(mechanism.map(|name| {
                format!(
                    "SASL mechanism {name} binds to the broker's host name, so it fails through a \
                     proxy; capture with --interface and --keylog instead (docs/TLS.md)"
                )
            }));
            pending.purpose.note(api.0, &head, Instant::now());
            let mut requests = pending.lock();
            if requests.len() == MAX_PENDING_REQUESTS {
                requests.pop_front();
            }
            requests.extend(is_answered.then_some((i32::from_be_bytes(id), api)));
        }
    }
}

/// The stream from the broker.
#[derive(Default)]
pub(super) struct Responses {
    splitter: Splitter,
    /// The API and version of the frame that is being held.
    held: Option<(ApiKey, i16)>,
}

impl Responses {
    /// Passes `bytes` to `forward`, rewritten.
    ///
    /// # Errors
    /// Why the connection has to end, because the client could learn an address.
    pub(super) fn push(
        &mut self,
        mut bytes: &[u8],
        (pending, local): (&Pending, LocalAddress<'_>),
        forward: &mut dyn FnMut(&[u8]),
    ) -> Result<(), String> {
        loop {
            forward(self.splitter.take_rest(&mut bytes));
            if self.held.is_none() {
                if !self.splitter.fill(&mut bytes, RESPONSE_HEAD_LEN) {
                    return Ok(());
                }
                self.held = self.api_to_rewrite(pending)?;
            }
            if self.held.is_some() && !self.splitter.fill(&mut bytes, usize::MAX) {
                return Ok(());
            }
            let mut head = self.splitter.take_head();
            if let Some(api) = self.held.take() {
                rewrite(&mut head, api, (local, &pending.purpose))?;
            }
            forward(&head);
        }
    }

    /// The start of a frame that the broker did not complete.
    pub(super) fn finish(mut self) -> Vec<u8> {
        self.splitter.take_head()
    }

    fn api_to_rewrite(&self, pending: &Pending) -> Result<Option<(ApiKey, i16)>, String> {
        let id = self.splitter.head.get(4..).and_then(<[u8]>::first_chunk);
        let Some((api, version)) = id.and_then(|id| pending.take(i32::from_be_bytes(*id))) else {
            return Ok(None);
        };
        match self.splitter.frame_len() {
            _ if !needs_rewriting(api, version)? => Ok(None),
            None | Some(usize::MAX) => Ok(None),
            Some(..=MAX_HELD_FRAME_LEN) => Ok(Some((api, version))),
            Some(len) => Err(format!(
                "a response has {len} bytes, but addresses can only be replaced in up to {} MiB",
                MAX_HELD_FRAME_LEN >> 20
            )),
        }
    }
}
