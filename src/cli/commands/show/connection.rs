//! `show --connection`: lists the TCP segments of a connection.

use std::{fmt::Write, ops::ControlFlow, path::PathBuf};

use crate::cli::{
    Outcome,
    args::ShowArgs,
    support::{indexing, output::Output, screen},
};
use crate::output::render::{
    provenance::{comment_lines, segments},
    reflowed,
};
use crate::source::session::{MAX_SEGMENTS, TcpSegment};

pub(super) fn run(
    args: &ShowArgs,
    inputs: &[PathBuf],
    n: u32,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let session = indexing::index(inputs, &args.input, output)?;
    let index = session.index();
    let Some(connection) = index.connection(n) else {
        let total = index.connections().len();
        output.note(&format!("there is no connection {n} ({total} total)"));
        return Ok(Outcome::Failure);
    };
    let truncation = screen::truncation(args.wide);
    if !args.json {
        let (client, server) = (connection.client, connection.server);
        let mut title = String::new();
        reflowed(&mut title, truncation, |out| {
            writeln!(out, "connection {n}: client {client}, server {server}")
        })?;
        output.text(title)?;
    }
    // Columns are aligned within a page, which bounds the memory.
    let mut print = |page: &mut Vec<TcpSegment>| -> anyhow::Result<()> {
        if args.json {
            let json = if args.provenance { segments::commented_json } else { segments::json };
            for segment in page.iter() {
                output.json(&json(&session, segment))?;
            }
        } else if !page.is_empty() {
            let mut text = String::from("\n");
            segments::text(&mut text, &session, page, truncation)?;
            if args.provenance {
                comment_lines(
                    &mut text,
                    page.iter().flat_map(|it| segments::comments(&session, it)),
                )?;
            }
            output.text(text)?;
        }
        page.clear();
        Ok(())
    };
    let (mut page, mut result) = (Vec::new(), Ok(()));
    session.visit_segments(&index, [n], &|| false, &mut |segment| {
        page.push(segment);
        if page.len() == MAX_SEGMENTS {
            result = print(&mut page);
        }
        match result {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        }
    });
    result?;
    print(&mut page)?;
    Ok(Outcome::Success)
}
