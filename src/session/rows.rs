//! What was found in a conversation, as rows of the index.

use std::ops::Range;

use crate::kafka::{Answers, Found, Frame, Protocol, RequestHead, Side, Standing};

use super::backlog::Held;
use super::exchange::First;
use super::extent::Extent;
use super::index::{Flags, Index, Row};
use super::looking::{Desk, Question};
use super::note::{Note, Subject};
use super::sparse::Sparse;
use super::talk::{Talk, Talks, Writer, end, name};

impl Writer<'_, '_> {
    /// Takes in what a conversation found in the backlogs.
    pub(super) fn found(&mut self, talk: &mut Talk, found: &Found) {
        match found {
            Found::Request {
                frame,
                head,
                answered,
            } => {
                let extent = extent(talk, frame);
                let row = add_request(self.index, talk.connection, &extent, head, *answered);
                self.ask(talk, frame, row, Question::Request(*head));
            }
            Found::Response {
                frame,
                correlation_id,
                answers,
                standing,
            } => match answers {
                Some(answers) => self.answer(talk, frame, answers, *standing),
                None => self.orphan(talk, frame, *correlation_id, *standing),
            },
            Found::TokenFromClient { frame, answered } => {
                let request = self.index.pack(&extent(talk, frame));
                self.push_token(Row {
                    request,
                    flags: match answered {
                        true => Flags::default(),
                        false => Flags::UNANSWERED,
                    },
                    connection: talk.connection,
                    ..Row::default()
                });
            }
            Found::TokenFromServer { frame, answers } => {
                let response = self.index.pack(&extent(talk, frame));
                match answers.and_then(|ticket| self.index.row_mut(ticket.0)) {
                    Some(row) => row.response = response,
                    None => self.push_token(Row {
                        response,
                        connection: talk.connection,
                        ..Row::default()
                    }),
                }
            }
            &Found::Client { side } => self.client(talk, side),
            &Found::Other {
                side,
                protocol,
                first,
            } => self.other(talk, side, protocol, first),
            &Found::GivenUp { side, len } => {
                self.note(talk, side, |from| Subject::GivenUp { from, len });
            }
            &Found::LostFraming { side, .. } => {
                self.note(talk, side, |from| Subject::LostFraming { from });
            }
        }
    }

    /// The connection is Kafka, and `side` the client.
    fn client(&mut self, talk: &Talk, side: Side) {
        let confidence = talk.conversation.confidence();
        if confidence >= 80 {
            let server = self.index.end(talk.connection, side.other());
            self.talks.servers.extend(server);
        }
        if let Some(connection) = self.index.connection_mut(talk.connection) {
            connection.turn(side);
            connection.confidence = confidence;
            // It may have been taken for TLS alone.
            connection.protocol = None;
            connection.first = None;
        }
    }

    /// The connection is none of Kafka.
    fn other(&mut self, talk: &Talk, side: Side, protocol: Protocol, first: Option<i32>) {
        // What is in TLS and has no name is still TLS.
        let is_named = protocol != Protocol::Unknown;
        if let Some(connection) = self.index.connection_mut(talk.connection)
            && (is_named || connection.tls.is_none())
        {
            connection.protocol = Some(protocol);
            let is_clients = side == connection.client_side;
            connection.first = first.map(|size| First { size, is_clients });
        }
    }

    /// Notes something about what `side` of a connection sent.
    fn note(&mut self, talk: &Talk, side: Side, subject: impl FnOnce(String) -> Subject) {
        let from = self.index.end(talk.connection, side);
        self.index.note(|| Note {
            connection: Some(talk.connection + 1),
            subject: subject(name(from)),
        });
    }

    /// Adds a response to the row of its request.
    fn answer(&mut self, talk: &Talk, frame: &Frame, answers: &Answers, standing: Standing) {
        let question = add_response(self.index, &extent(talk, frame), answers, standing);
        confirm(self.index, talk);
        if self.is_size_wrong(talk, frame)
            && let Some(row) = self.index.row_mut(answers.ticket.0)
        {
            row.problems += 1;
        }
        self.ask(talk, frame, answers.ticket.0, question);
    }

    /// Adds a response whose request is not known.
    fn orphan(&mut self, talk: &Talk, frame: &Frame, correlation_id: i32, standing: Standing) {
        let response = self.index.pack(&extent(talk, frame));
        confirm(self.index, talk);
        let mut flags = Flags::of(standing);
        flags.ask();
        let idx = self.index.push(Row {
            response,
            connection: talk.connection,
            correlation_id,
            flags,
            ..Row::default()
        });
        self.ask(talk, frame, idx, Question::Orphan);
    }

    fn push_token(&mut self, mut row: Row) {
        row.flags.set(Flags::TOKEN);
        self.index.push(row);
    }

    /// Whether a message that is all there has another size than it says.
    fn is_size_wrong(&self, talk: &Talk, frame: &Frame) -> bool {
        let backlog = talk.backlogs.of(end(frame.side));
        let pieces = backlog.pieces(self.talks.capture, frame.at..frame.at + 4);
        let size: Vec<u8> = pieces.flatten().copied().collect();
        let size = size.first_chunk().copied().map(u32::from_be_bytes);
        frame.had == frame.len && size.is_some_and(|size| size != frame.len - 4)
    }

    /// Has the bytes of a message looked into.
    fn ask(&mut self, talk: &Talk, frame: &Frame, row: u32, question: Question) {
        let Talks { desk, capture, .. } = &mut *self.talks;
        let backlog = talk.backlogs.of(end(frame.side));
        let range = range(frame);
        let take = |answers| self.index.apply(answers);
        if frame.had < frame.len
            || backlog
                .parts(range.clone())
                .any(|part| part.piece.is_none())
        {
            let sparse = Sparse {
                runs: backlog.runs(capture, range).collect(),
                len: frame.len as usize,
            };
            return desk.ask_sparse(row, question, sparse, take);
        }
        match backlog.whole(&range) {
            Some(held) => {
                let bytes = capture.bytes(held.place(frame.at), frame.had as usize);
                desk.ask_whole(row, question, bytes, take);
            }
            None => desk.ask(row, question, backlog.pieces(capture, range), take),
        }
    }
}

/// Takes in a message that `bytes` begin with, in a run that never was in a backlog.
#[inline(always)]
pub(super) fn found_whole<'a>(
    index: &mut Index,
    desk: &mut Desk<'a>,
    connection: u32,
    found: Found,
    held: &Held<'_>,
    bytes: &'a [u8],
) {
    let extent = |frame: Frame| Extent::within(held, range(&frame), frame.len);
    let (frame, row, question) = match found {
        Found::Request {
            frame,
            head,
            answered,
        } => {
            let row = add_request(index, connection, &extent(frame), &head, answered);
            (frame, row, Question::Request(head))
        }
        Found::Response {
            frame,
            answers: Some(answers),
            standing,
            ..
        } => {
            let question = add_response(index, &extent(frame), &answers, standing);
            (frame, answers.ticket.0, question)
        }
        // Nothing else is found without a backlog.
        _ => return,
    };
    let bytes = bytes.get(..frame.len as usize).unwrap_or(bytes);
    desk.ask_whole(row, question, bytes, |answers| index.apply(answers));
}

/// Adds the row of a request that is about to be looked into; returns its index.
#[inline(always)]
fn add_request(
    index: &mut Index,
    connection: u32,
    extent: &Extent,
    head: &RequestHead,
    is_answered: bool,
) -> u32 {
    let mut flags = Flags::API;
    flags.ask();
    if !is_answered {
        flags.set(Flags::UNANSWERED);
    }
    let request = index.pack(extent);
    index.push(Row {
        request,
        connection,
        correlation_id: head.correlation_id,
        api_key: head.api_key,
        version: head.version,
        flags,
        ..Row::default()
    })
}

/// Adds a response to the row of its request; returns as what it is to be looked into.
#[inline(always)]
fn add_response(
    index: &mut Index,
    extent: &Extent,
    answers: &Answers,
    standing: Standing,
) -> Question {
    let response = index.pack(extent);
    if let Some(row) = index.row_mut(answers.ticket.0) {
        row.response = response;
        row.flags.ask();
        row.flags.set(Flags::of(standing));
        if answers.version != answers.request_version {
            row.flags.set(Flags::FELL_BACK);
        }
    }
    Question::Response {
        api_key: answers.api_key,
        version: answers.version,
    }
}

/// A response may have made it surer that this is Kafka.
pub(super) fn confirm(index: &mut Index, talk: &Talk) {
    if let Some(connection) = index.connection_mut(talk.connection) {
        connection.confidence = talk.conversation.confidence();
    }
}

fn extent(talk: &Talk, frame: &Frame) -> Extent {
    let backlog = talk.backlogs.of(end(frame.side));
    match backlog.whole(&range(frame)) {
        Some(held) => Extent::within(&held, range(frame), frame.len),
        None => Extent::of(backlog, range(frame), frame.len),
    }
}

/// What the stream has of a frame.
#[inline]
fn range(frame: &Frame) -> Range<u64> {
    frame.at..frame.at + u64::from(frame.had)
}
