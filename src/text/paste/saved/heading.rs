//! The heading that states the type of a saved message, such as `Heartbeat request v0, without size`.

use std::fmt;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Role, Shape, counted};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::text::paste::{flags::DecodeFlags, labels, structure_spec::is_records};

const RECORDS: &str = "RecordBatch";
const TOKEN: &str = "SaslToken";
const UNKNOWN: &str = "unknown type";
const WITHOUT_SIZE: &str = "without size";
const GUESSED: &str = "guessed type";

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SavedType {
    pub kind: SavedKind,
    /// Whether a request, response or token lacks its size prefix.
    pub lacks_size: bool,
    pub is_guess: bool,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum SavedKind {
    /// It is identified like any other paste.
    #[default]
    Unknown,
    /// The API and version, unless the header names no known API.
    Request(Option<(ApiKey, i16)>),
    Response(ApiKey, i16),
    Token,
    /// A structure that starts at this offset, after its version for example.
    Structure(&'static Plan, usize),
    Records,
    /// A name that `--as` takes.
    Content(&'static str),
    /// One of the labels of bytes that are only displayed.
    Undecoded(&'static str),
}

impl SavedType {
    pub(super) fn of(tree: &Tree, header: Option<&Decoded>) -> SavedType {
        let tree = tree.strict();
        let kind =
            header.map_or_else(|| SavedKind::of_root(tree), |it| Some(SavedKind::of_header(it)));
        let kind = kind.unwrap_or_default();
        let is_frame = |id| tree.node(id).is_some_and(|node| node.shape == Shape::Frame);
        let lacks_size = kind.may_have_size() && !tree.children(NodeId::ROOT).any(is_frame);
        SavedType { kind, lacks_size, is_guess: tree.is_type_guessed() }
    }

    /// Returns `None` unless all of `text` is a heading.
    pub(super) fn parse(text: &str) -> Option<SavedType> {
        let mut phrases = text.split(", ");
        let mut ty = SavedType { kind: SavedKind::parse(phrases.next()?)?, ..SavedType::default() };
        for phrase in phrases {
            match (phrase, &mut ty.kind) {
                (GUESSED, _) => ty.is_guess = true,
                (WITHOUT_SIZE, kind) if kind.may_have_size() => ty.lacks_size = true,
                (_, SavedKind::Structure(_, at)) => {
                    let count = phrase
                        .strip_prefix("after ")?
                        .trim_end_matches('s')
                        .strip_suffix(" byte")?;
                    *at = count.parse().ok()?;
                }
                _ => return None,
            }
        }
        Some(ty)
    }
}

impl SavedKind {
    fn of_header(header: &Decoded) -> SavedKind {
        let named = header.api.name().map(|_| (header.api, header.version));
        match (header.direction, named) {
            (Direction::Request, _) => SavedKind::Request(named),
            (Direction::Response, Some((api, version))) => SavedKind::Response(api, version),
            (Direction::Response, None) => SavedKind::Unknown,
        }
    }

    fn of_root(tree: &Tree) -> Option<SavedKind> {
        let root = tree.node(NodeId::ROOT)?;
        if root.name == TOKEN {
            return Some(SavedKind::Token);
        }
        if root.role == Role::Records {
            return Some(SavedKind::Records);
        }
        let (Shape::Body { version } | Shape::Message { version }) = root.shape else {
            return SavedKind::named(root.name).or(Some(SavedKind::Undecoded(labels::UNDECODED)));
        };
        let is_body =
            |&id: &NodeId| tree.node(id).is_some_and(|it| matches!(it.shape, Shape::Body { .. }));
        let at = tree.nodes().find(is_body).map_or(0, |body| tree.span(body).at);
        Some(SavedKind::Structure(Catalogue::current().plan(root.name, version)?, at))
    }

    fn parse(text: &str) -> Option<SavedKind> {
        let Some((name, version)) = text.rsplit_once(" v") else {
            return SavedKind::named(text);
        };
        let version = version.parse().ok()?;
        let api = |name| ApiKey::parse(name).filter(|api| api.name() == Some(name));
        match name.split_once(' ') {
            Some((name, "request")) => Some(SavedKind::Request(Some((api(name)?, version)))),
            Some((name, "response")) => Some(SavedKind::Response(api(name)?, version)),
            Some(_) => None,
            None => Some(SavedKind::Structure(Catalogue::current().plan(name, version)?, 0)),
        }
    }

    /// The kind with this name and no version.
    fn named(name: &str) -> Option<SavedKind> {
        let content = || DecodeFlags::structure_names().find(|&it| it == name && !is_records(it));
        match name {
            UNKNOWN => Some(SavedKind::Unknown),
            "request of an unknown API" => Some(SavedKind::Request(None)),
            TOKEN => Some(SavedKind::Token),
            RECORDS => Some(SavedKind::Records),
            _ => (labels::ALL.into_iter().find(|&label| label == name).map(SavedKind::Undecoded))
                .or_else(|| content().map(SavedKind::Content)),
        }
    }

    fn may_have_size(self) -> bool {
        matches!(self, SavedKind::Request(_) | SavedKind::Response(..) | SavedKind::Token)
    }
}

impl fmt::Display for SavedType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            SavedKind::Unknown => f.write_str(UNKNOWN),
            SavedKind::Request(None) => f.write_str("request of an unknown API"),
            SavedKind::Request(Some((api, version))) => write!(f, "{api} request v{version}"),
            SavedKind::Response(api, version) => write!(f, "{api} response v{version}"),
            SavedKind::Token => f.write_str(TOKEN),
            SavedKind::Structure(plan, 0) => write!(f, "{} v{}", plan.name, plan.version),
            SavedKind::Structure(plan, at) => {
                write!(f, "{} v{}, after {}", plan.name, plan.version, counted(at, "byte"))
            }
            SavedKind::Records => f.write_str(RECORDS),
            SavedKind::Content(name) | SavedKind::Undecoded(name) => f.write_str(name),
        }?;
        let marks = [(self.lacks_size, WITHOUT_SIZE), (self.is_guess, GUESSED)];
        marks.iter().filter(|(applies, _)| *applies).try_for_each(|(_, mark)| write!(f, ", {mark}"))
    }
}
