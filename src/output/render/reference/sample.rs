//! Builds the sample messages of the reference by encoding and then decoding them.

use crate::message::tree::{Builder, Tree};
use crate::protocol::decode::{Decoded, Framing, StructurePrefix, request, response, structure};
use crate::protocol::encode::{request_frame, response_frame, smallest};
use crate::protocol::event::{Descend, DynSink, Node, Problem, RejectedAt, Sink, Value};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::protocol::wire::{BufferId, Span};

/// The smallest legal message, framed.
pub fn smallest_frame(
    catalogue: &'static Catalogue,
    api: ApiKey,
    direction: Direction,
    version: i16,
) -> Option<Vec<u8>> {
    let body = smallest(catalogue.api_plan(api, direction, version)?);
    Some(match direction {
        Direction::Request => request_frame(catalogue, api, version, 0, Some(""), &body),
        Direction::Response => response_frame(catalogue, api, version, 0, &body),
    })
}

/// Decodes a size-prefixed message into a tree.
pub fn framed_tree(
    catalogue: &'static Catalogue,
    api: ApiKey,
    direction: Direction,
    version: i16,
    frame: Vec<u8>,
) -> (Tree, Decoded) {
    Builder::build(frame, |bytes, sink| decode(catalogue, api, direction, version, bytes, sink))
}

/// Decodes the smallest message. Its values are placeholders, so it is not held to a broker's rules
/// for content, such as that a batch has a record.
pub(crate) fn layout_tree(
    catalogue: &'static Catalogue,
    api: ApiKey,
    direction: Direction,
    version: i16,
) -> Option<(Tree, Decoded)> {
    let frame = smallest_frame(catalogue, api, direction, version)?;
    Some(Builder::build(frame, |bytes, builder| {
        let mut sink = WithoutRejections(builder);
        decode(catalogue, api, direction, version, bytes, &mut DynSink(&mut sink))
    }))
}

/// The decoded smallest legal instance of a message with its header, or of a standalone structure.
pub fn smallest_tree(direction: Option<Direction>, plan: &'static Plan) -> Option<Tree> {
    let catalogue = Catalogue::current();
    match (direction, plan.api()) {
        (Some(direction), Some(api)) => {
            Some(layout_tree(catalogue, api, direction, plan.version)?.0)
        }
        _ => {
            let (tree, ()) = Builder::build(smallest(plan), |bytes, sink| {
                structure(plan, StructurePrefix::None, bytes, sink);
            });
            Some(tree)
        }
    }
}

fn decode(
    catalogue: &'static Catalogue,
    api: ApiKey,
    direction: Direction,
    version: i16,
    frame: &[u8],
    sink: &mut impl Sink,
) -> Decoded {
    match direction {
        Direction::Request => request(catalogue, Framing::Sized, frame, sink),
        Direction::Response => response(catalogue, Framing::Sized, frame, api, version, sink),
    }
}

/// Builds the tree of an uncompressed message, without the reasons for which a broker rejects it.
struct WithoutRejections<'a>(&'a mut Builder);

impl Sink for WithoutRejections<'_> {
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        self.0.enter(node, buffer, at)
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        self.0.value(node, value, span);
    }

    fn leave(&mut self, at: usize) {
        self.0.leave(at);
    }

    fn problem(&mut self, problem: Problem) {
        self.0.problem(problem);
    }

    fn rejection(&mut self, _: RejectedAt, _: Problem) {}
}
