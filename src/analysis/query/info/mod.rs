//! The `info` field: what an exchange asked and what was answered, in one line.
//!
//! Invariant: a line states only what the tree shows unmasked, and does not depend on the order of
//! topics or partitions in either message. An error comes first, because the end of a cell may be cut.

mod aborted;
mod apis;
mod digest;
mod errors;
mod length;
mod listing;
mod phrases;
mod reader;

use crate::analysis::model::{ExchangeFields, trouble_words};
use crate::analysis::trouble::ignored_trailing_bytes;
use crate::protocol::event::{Form, MILLISECOND, Naming, Text, duration, n_trailing_bytes};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::Kind;
use apis::{Entry, count_undelivered, read_empty_fetch, replica_id};
use digest::Digest;
use errors::Errors;
use phrases::{Detail, Sides};
use reader::Messages;

/// The name of the column and of the filter variable.
pub(crate) const INFO: &str = "info";

/// The text of the field. It is not escaped.
pub(super) fn info(row: ExchangeFields<'_>) -> String {
    Info::of(row).text()
}

/// What has been read of an exchange for its line.
pub(crate) struct Info<'a> {
    messages: Messages<'a>,
    /// The API of the request in an envelope.
    forwarded: Option<ApiKey>,
    entry: Entry,
    request: Digest,
    response: Digest,
    errors: Errors,
    ignored_bytes: Option<usize>,
    n_undelivered: u64,
}

impl<'a> Info<'a> {
    pub(crate) fn of(row: ExchangeFields<'a>) -> Info<'a> {
        let messages = Messages { row };
        let api = row.exchange.api_key();
        let forwarded = (api == ApiKey::ENVELOPE).then(|| messages.forwarded_api()).flatten();
        let entry = apis::entry(forwarded.unwrap_or(api));
        let request = match entry.request {
            Some(paths) => messages.read(Direction::Request, paths),
            None => messages.subjects(Direction::Request),
        };
        let is_listing = listing::is_whole_cluster(row, &request);
        let response = match entry.response {
            [] if row.exchange.request.is_none() => messages.subjects(Direction::Response),
            [] => Digest::default(),
            _ if api == ApiKey::FETCH && row.exchange.records == 0 => read_empty_fetch(messages),
            paths if is_listing => listing::read(messages, paths),
            paths => messages.read(Direction::Response, paths),
        };
        let (errors, ignored_bytes) =
            (Errors::of(messages), ignored_trailing_bytes(row.session, row.index, row.exchange));
        let n_undelivered = count_undelivered(messages, &response);
        Info { messages, forwarded, entry, request, response, errors, ignored_bytes, n_undelivered }
    }

    /// The line with all details and whole names, as far as the length of the field allows.
    pub(crate) fn text(&self) -> String {
        let details = [Detail::Full, Detail::Brief, Detail::Terse];
        length::bounded(details.into_iter().map(|detail| self.line(self.sides(detail))))
    }

    /// The line with all details, however long it is, and then one that names the topics that it counts.
    pub(crate) fn whole_lines(&self) -> impl Iterator<Item = Text> {
        let full = self.sides(Detail::Full);
        let listing = self.has_several_topics().then_some(Sides { lists_topics: true, ..full });
        [full].into_iter().chain(listing).map(|sides| self.line(sides))
    }

    fn has_several_topics(&self) -> bool {
        self.request.topics.len().max(self.response.topics.len()) > 1
    }

    /// The line for ever narrower cells. It gives up optional details, then whole names, and then
    /// further names and partitions.
    pub(crate) fn forms(&self) -> Vec<Form> {
        let api = self.messages.row.exchange.api_key();
        let has_records = [ApiKey::PRODUCE, ApiKey::FETCH].contains(&api);
        let has_several_topics = self.has_several_topics();
        let has_failed = !self.errors.is_empty();
        let (usual, last_resort) = if has_records && !has_several_topics && !has_failed {
            (Naming::Label, Naming::Label)
        } else {
            (Naming::WiderLabel, Naming::AnyLabel)
        };
        let abbreviated = |detail| Sides { abbreviates: true, ..self.sides(detail) };
        let mut steps =
            Vec::from([Detail::Full, Detail::Results, Detail::Brief].map(|it| self.sides(it)));
        if has_records {
            steps.push(abbreviated(Detail::Brief));
        }
        steps.extend([self.sides(Detail::Terse), abbreviated(Detail::Terse)]);

        let mut forms = Vec::new();
        let mut add = |text: Text, naming| {
            let form = Form { text, naming };
            if !form.text.is_empty() && !forms.contains(&form) {
                forms.push(form);
            }
        };
        // A line counts its topics only if no shorter one has room for all their names.
        let all = Vec::from_iter(steps.into_iter().map(|sides| (sides, self.line(sides))));
        let mut listings = Vec::from_iter(all.iter().map(|(sides, line)| {
            let listing = || self.line(Sides { lists_topics: true, ..*sides });
            has_several_topics.then(listing).filter(|listing| listing != line)
        }));
        // But the group or replica that a terse line omits matters more.
        let has_owner = !has_records || replica_id(&self.request).is_some_and(|id| id >= 0);
        let n_with_owner = all.partition_point(|(it, _)| has_owner && it.detail < Detail::Terse);
        for (idx, (sides, line)) in all.iter().enumerate() {
            let end = if idx < n_with_owner { n_with_owner } else { all.len() };
            if let Some(rest @ [Some(_), ..]) = listings.get_mut(idx..end) {
                rest.iter_mut().filter_map(Option::take).for_each(|it| add(it, Naming::Whole));
            }
            add(line.clone(), Naming::Whole);
            // If a name needs a label anyway, the optional details may as well stay.
            if sides.detail == Detail::Results {
                add(self.line(self.sides(Detail::Full)), usual);
            }
            if sides.detail != Detail::Full {
                add(line.clone(), usual);
            }
        }
        let terse = abbreviated(Detail::Terse);
        let subject = self.errors.shared_subject(terse);
        let with_subject = self.with_trouble(terse, subject.clone());
        if with_subject.names().next().is_some() && api != ApiKey::ENVELOPE {
            let answer = self.answer(self.sides(Detail::Gist));
            add(self.with_trouble(terse, Text::joined(" → ", [subject, answer])), usual);
            add(with_subject, last_resort);
        }
        add(self.line(terse), last_resort);
        add(self.line(self.sides(Detail::Gist)), Naming::Label);
        forms
    }

    fn sides(&self, detail: Detail) -> Sides<'_> {
        Sides {
            messages: self.messages,
            request: &self.request,
            response: &self.response,
            has_failed: !self.errors.is_empty(),
            detail,
            abbreviates: false,
            lists_topics: false,
            n_undelivered: self.n_undelivered,
        }
    }

    fn line(&self, sides: Sides<'_>) -> Text {
        let Sides { messages, request, .. } = sides;
        let (entry, exchange) = (&self.entry, messages.row.exchange);
        let asked = match request.is_whole {
            _ if exchange.kind != Kind::Api => "SASL token".into(),
            true => (entry.ask)(sides),
            false => sides.first_subject(),
        };
        let forwarded = self.forwarded.map_or_default(|it| it.to_string());
        let asked = Text::joined(" ", [forwarded.into(), asked]);
        self.with_trouble(sides, Text::joined(" → ", [asked, self.answer(sides)]))
    }

    fn answer(&self, sides: Sides<'_>) -> Text {
        let has_answer =
            self.response.is_whole && (!sides.has_failed || self.entry.answers_despite_errors);
        let answer = if has_answer { (self.entry.answer)(sides) } else { Text::default() };
        // Without the request, only the response can say what the exchange is about.
        let is_lone = sides.messages.row.exchange.request.is_none();
        if answer.is_empty() && is_lone && !sides.has_failed {
            return sides.subjects(&self.response);
        }
        answer
    }

    /// The clauses for whatever went wrong, around the `rest` of the line.
    fn with_trouble(&self, sides: Sides<'_>, rest: Text) -> Text {
        let Sides { messages, has_failed, .. } = sides;
        let exchange = messages.row.exchange;
        let mut clauses = self.errors.clauses(sides, self.entry.items, rest);
        match self.ignored_bytes {
            Some(n) => clauses.push(sides.result(n_trailing_bytes(n))),
            // What else went wrong follows the codes that have clauses of their own.
            None => {
                let at = usize::from(has_failed).max(clauses.len().saturating_sub(1));
                clauses.splice(at..at, trouble_words(exchange).map(Text::from));
            }
        }
        if let Some(ms @ 1..) = messages.row.index.throttle_ms(exchange) {
            clauses.push(format!("throttled {}", duration(i64::from(ms) * MILLISECOND)).into());
        }
        Text::joined("; ", clauses)
    }
}
