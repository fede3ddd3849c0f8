//! Builds the sample messages of the reference by encoding and then decoding them.

use crate::message::tree::{Builder, Tree};
use crate::protocol::decode::{Decoded, Framing, StructurePrefix, request, response, structure};
use crate::protocol::encode::{request_frame, response_frame, smallest};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};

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
    Builder::build(frame, |bytes, sink| match direction {
        Direction::Request => request(catalogue, Framing::Sized, bytes, sink),
        Direction::Response => response(catalogue, Framing::Sized, bytes, api, version, sink),
    })
}

/// The decoded smallest legal instance of a message with its header, or of a standalone structure.
pub fn smallest_tree(direction: Option<Direction>, plan: &'static Plan) -> Option<Tree> {
    let catalogue = Catalogue::current();
    match (direction, plan.api()) {
        (Some(direction), Some(api)) => {
            let frame = smallest_frame(catalogue, api, direction, plan.version)?;
            Some(framed_tree(catalogue, api, direction, plan.version, frame).0)
        }
        _ => {
            let (tree, ()) = Builder::build(smallest(plan), |bytes, sink| {
                structure(plan, StructurePrefix::None, bytes, sink);
            });
            Some(tree)
        }
    }
}
