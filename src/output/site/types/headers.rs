//! The section on message framing and header versions.

use std::fmt::{self, Write};

use super::{close_table, open_table, paragraph};
use crate::output::render::{Markup, WireDiagram, html::wire};
use crate::output::site::map::{ApiEntry, SiteMap};
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, request_header_version, response_header_version,
};

/// Each header version and when it is used.
const HEADERS: [(Direction, i16, &str); 5] = [
    (Direction::Request, 2, "the request is flexible"),
    (Direction::Request, 1, "the request is not flexible"),
    (Direction::Request, 0, "only ControlledShutdown v0, which predates client ids"),
    (Direction::Response, 1, "the response is flexible"),
    (
        Direction::Response,
        0,
        "the response is not flexible, and always for ApiVersions, which a client reads before \
         it knows the broker's versions (KIP-511)",
    ),
];

pub(super) fn section(out: &mut String, map: &SiteMap) -> fmt::Result {
    paragraph(
        out,
        "Each message on a connection consists of a size prefix (an int32 that excludes \
         itself), a header and a body. A response does not state its API or version: it carries \
         the correlation id of its request, and responses arrive in request order. A Produce \
         request with acks=0 gets no response.",
    )?;
    open_table(
        out,
        "Header versions",
        &["Message", "Header", "When", "APIs using it in their latest version"],
    )?;
    for (direction, version, when) in HEADERS {
        let name = format!("{}Header", direction.suffix());
        let link = match map.structure(&name) {
            Some(entry) => format!("<a href=\"{}\">{name}</a>", entry.page()),
            None => name,
        };
        writeln!(
            out,
            "<tr><th scope=\"row\">{}</th><td class=\"nowrap\">{link} v{version}</td><td>{}</td>\
             <td class=\"number\">{}</td></tr>",
            direction.name(),
            Markup(when),
            n_newest(map, direction, version)
        )?;
    }
    close_table(out)?;
    paragraph(
        out,
        "If a broker does not support the version of an ApiVersions request, it responds with a \
         version 0 body and error 35 (UNSUPPORTED_VERSION).",
    )?;
    diagrams(out, map)
}

/// The number of APIs whose latest version uses this header version.
fn n_newest(map: &SiteMap, direction: Direction, header: i16) -> usize {
    let has = |entry: &&ApiEntry| {
        let (definition, of): (_, fn(&_, _) -> i16) = match direction {
            Direction::Request => (entry.request, request_header_version),
            Direction::Response => (entry.response, response_header_version),
        };
        of(definition, definition.newest()) == header
    };
    map.apis.iter().filter(has).count()
}

/// Draws the latest request and response headers, using Fetch as the example.
fn diagrams(out: &mut String, map: &SiteMap) -> fmt::Result {
    let catalogue = Catalogue::current();
    for direction in [Direction::Request, Direction::Response] {
        let Some(diagram) = newest_of(map, ApiKey::FETCH).and_then(|version| {
            WireDiagram::of_message(catalogue, ApiKey::FETCH, direction, version)
        }) else {
            continue;
        };
        // Only the header; bodies have their own pages.
        let groups = diagram.groups.into_iter().take(1).collect();
        wire(out, &WireDiagram { groups, remarks: Vec::new() })?;
    }
    Ok(())
}

fn newest_of(map: &SiteMap, api: ApiKey) -> Option<i16> {
    map.api(api).map(ApiEntry::newest)
}
