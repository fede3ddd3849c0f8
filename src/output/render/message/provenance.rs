//! Reports which packet and file offset each byte of a message came from.

pub(crate) mod segments;

use std::fmt::{self, Write};

use serde_json::{Value as Json, json};

use crate::analysis::model::{escape_str, escape_user_input, timestamp};
use crate::source::session::{Origin, ReassembledMessage, Session};

/// Writes one line per run of bytes from the same packet. With several input files, it shows the
/// packet's number within its file as well as its overall number.
pub fn text(out: &mut impl Write, session: &Session, message: &ReassembledMessage) -> fmt::Result {
    let has_several_files = session.capture().names().nth(1).is_some();
    let in_file = if has_several_files { "in file   " } else { "" };
    writeln!(out, "\nbytes        packet    {in_file}time                         offset in file")?;
    for origin in &message.origins {
        let range =
            format!("{:04x}-{:04x}", origin.range.start, origin.range.end.saturating_sub(1));
        write!(out, "{range:<11}  {:<8}  ", origin.packet)?;
        if has_several_files {
            write!(out, "{:<8}  ", origin.packet_in_file)?;
        }
        write!(
            out,
            "{:.6}  {} in {}",
            timestamp(origin.time),
            origin.offset,
            name(session, origin.file),
        )?;
        let annotation = session.capture().annotation(origin.header);
        match annotation.interface_name {
            Some(interface) => writeln!(out, ", interface {}", escape_str(&interface))?,
            None => writeln!(out)?,
        }
    }
    for gap in &message.missing {
        writeln!(out, "{:04x}-{:04x}    not captured", gap.start, gap.end.saturating_sub(1))?;
    }
    comment_lines(out, comments(session, &message.origins))
}

/// Writes each comment on a line of its own.
pub(crate) fn comment_lines(
    out: &mut impl Write,
    comments: impl IntoIterator<Item = Comment>,
) -> fmt::Result {
    for comment in comments {
        let text = escape_str(&comment.text);
        writeln!(out, "comment on {}: {text}", comment.subject)?;
    }
    Ok(())
}

/// The same information as [`text`], as JSON.
pub fn json(session: &Session, message: &ReassembledMessage) -> Json {
    message
        .origins
        .iter()
        .map(|origin| {
            let mut entry = json!({
                "offset": origin.range.start,
                "size": origin.range.len(),
                "packet": origin.packet,
                "packet_in_file": origin.packet_in_file,
                "time": format!("{:.6}", timestamp(origin.time)),
                "file": name(session, origin.file),
                "file_offset": origin.offset,
            });
            let annotation = session.capture().annotation(origin.header);
            if let (Some(name), Json::Object(entry)) = (annotation.interface_name, &mut entry) {
                entry.insert("interface".into(), name.into());
            }
            entry
        })
        .collect()
}

/// Describes the source of byte `at` of a message, which must lie within `origin`.
pub fn byte(origin: &Origin, at: usize, file: &str) -> String {
    let offset = origin.offset + at.saturating_sub(origin.range.start) as u64;
    let in_file = if origin.packet_in_file == origin.packet {
        String::new()
    } else {
        format!(" ({} in its file)", origin.packet_in_file)
    };
    format!(
        "packet {}{in_file}, {}, byte {offset} of {}",
        origin.packet,
        timestamp(origin.time).strftime("%H:%M:%S%.6f"),
        escape_user_input(file)
    )
}

/// Comments as JSON, or `None` if there are none.
pub(crate) fn comments_json(comments: Vec<Comment>) -> Option<Json> {
    let comments: Vec<Json> = comments
        .into_iter()
        .map(|comment| match comment.subject {
            Subject::Packet(packet) => {
                json!({"on": "packet", "packet": packet, "text": comment.text})
            }
            Subject::Interface => json!({"on": "interface", "text": comment.text}),
            Subject::Section => json!({"on": "section", "text": comment.text}),
        })
        .collect();
    (!comments.is_empty()).then_some(Json::Array(comments))
}

/// A pcapng comment.
#[derive(Clone, Debug)]
pub struct Comment {
    pub(crate) subject: Subject,
    pub(crate) text: String,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Subject {
    Packet(u64),
    Interface,
    Section,
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::Packet(packet) => write!(f, "packet {packet}"),
            Subject::Interface => f.write_str("the interface"),
            Subject::Section => f.write_str("the capture"),
        }
    }
}

/// The comments on a message's packets, then the distinct comments on their interfaces and
/// sections.
pub(crate) fn comments(session: &Session, origins: &[Origin]) -> Vec<Comment> {
    if session.capture().n_comments() == 0 {
        return Vec::new();
    }
    let mut on_packets = Vec::new();
    let mut on_others: Vec<Comment> = Vec::new();
    let mut last = 0;
    for origin in origins {
        if origin.packet == last {
            continue;
        }
        last = origin.packet;
        let annotation = session.capture().annotation(origin.header);
        on_packets.extend(
            annotation
                .packet
                .into_iter()
                .map(|text| Comment { subject: Subject::Packet(origin.packet), text }),
        );
        let interface = annotation.interface.into_iter();
        let section = annotation.section.into_iter();
        let others = interface
            .map(|text| (Subject::Interface, text))
            .chain(section.map(|text| (Subject::Section, text)));
        for (subject, text) in others {
            if on_others.iter().all(|comment| comment.text != text) {
                on_others.push(Comment { subject, text });
            }
        }
    }
    on_packets.extend(on_others);
    on_packets
}

fn name(session: &Session, file: usize) -> String {
    let name = session.capture().names().nth(file).unwrap_or("-");
    escape_user_input(name)
}
