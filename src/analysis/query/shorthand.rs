//! Expands a bare word into one filter condition for each kind of name that it is in the capture.
//! `orders-37` is a partition unless it is such a name, and an IP address or subnet is either end of a connection.
//! Several words must all match, unless `||` separates them. A valid filter, such as `routine`, keeps
//! its meaning.

mod pattern;
mod words;

use std::{
    collections::BTreeSet,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
};

use super::{
    Column, Filter, ObservedValues, QueryError, RecordFilter,
    filter::literal::{address_test, subnet_test},
    observed::WILDCARDS,
    subnet::Subnet,
    text_literal,
};
use crate::analysis::model::RecordField;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, nearest};

/// The variables whose values a bare word may be.
const NAME_VARIABLES: [&str; 4] = ["topics", "group", "transactional_id", "client_id"];

/// Nearly every name contains a shorter word.
const MIN_SOUGHT_CHARS: usize = 2;

/// A bare word and the filter that it was expanded to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Shorthand {
    pub word: String,
    pub filter: String,
}

/// What a filter selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rows {
    Exchanges,
    Records,
}

/// The names among which a word is looked up.
#[derive(Clone, Copy)]
pub(crate) enum KnownNames<'a> {
    All(&'a ObservedValues),
    /// The input has not ended, so the word may still turn out to be any name.
    SoFar(&'a ObservedValues),
}

/// A name, and the variable of an exchange that can have it.
struct Name {
    variable: &'static str,
    literal: String,
}

impl Shorthand {
    /// Expands `word`, unless it is a valid filter or selects none of the `rows`.
    pub(crate) fn expand(word: &str, rows: Rows, known: KnownNames<'_>) -> Option<Shorthand> {
        // As a name, a field of Wireshark would match nothing, as if the capture had no such packets.
        let is_field = ["tcp.analysis.", "tcp.flags."].iter().any(|it| word.starts_with(it));
        if word.is_empty() || is_field || rows.validate(word).is_ok() {
            return None;
        }
        let observed = known.observed();
        let mut names = names_in_capture(word, observed);
        let address = word.trim_matches(['[', ']']).parse::<IpAddr>().ok();
        let subnet = Subnet::parse(word);
        let is_unknown = names.is_empty() && address.is_none() && subnet.is_none();
        let patterns = if is_unknown && rows == Rows::Exchanges {
            pattern::conditions(word, known)
        } else {
            Vec::new()
        };
        // On live input, `Order Service` may yet turn out to be one name or two.
        let may_be_several = is_unknown
            && has_syntax(word)
            && (patterns.is_empty() || matches!(known, KnownNames::SoFar(_)));
        let each = if may_be_several { each_name(word, rows, known) } else { None };
        if may_be_several && each.is_none() && patterns.is_empty() {
            return None;
        }
        let is_settled = !names.is_empty() || each.is_some();
        let mut partition = if is_settled { None } else { split_partition(word) };
        match (known, rows) {
            (KnownNames::SoFar(_), _) => names = possible_names(word).collect(),
            _ if is_settled => {}
            (_, Rows::Exchanges) => {
                names.extend(protocol_names(word));
                partition = partition.filter(|_| is_partition(word, observed));
            }
            // The topics of log segments are not observed.
            (_, Rows::Records) => {
                names.push(Name { variable: "topics", literal: text_literal(word) })
            }
        }
        let key = (rows == Rows::Records).then(|| format!("key == {}", text_literal(word)));
        let mut conditions = Vec::from_iter(key);
        conditions.extend(names.iter().map(|name| rows.name_condition(name)));
        conditions.extend(partition.map(|partition| rows.partition_condition(partition)));
        // Stored records have no connection.
        if rows == Rows::Exchanges || observed.of("client").is_some() {
            let is_proxied = observed.of("proxied_client").is_some();
            let tests =
                address.map(address_test).into_iter().chain(subnet.map(|_| subnet_test(word)));
            for test in tests {
                conditions.extend([client_test(&test, is_proxied), format!("server.{test}")]);
            }
            // A client that uses both is shown at 127.0.0.1.
            let localhost = IpAddr::from(Ipv4Addr::LOCALHOST);
            if address == Some(localhost) || subnet.is_some_and(|it| it.contains(localhost)) {
                conditions.push(client_condition(Ipv6Addr::LOCALHOST.into(), false));
            }
        }
        conditions.extend(observed.fetches_of(|group| group == word));
        conditions.extend(patterns);
        conditions.extend(each);
        let filter = conditions.join(" || ");
        (!filter.is_empty()).then(|| Shorthand { word: word.to_owned(), filter })
    }

    /// Expands a `word` that is no filter and no name, but a part of some names, as `*word*`. A part
    /// of a partition or an address would select others than those that were meant.
    pub(crate) fn of_part(word: &str, observed: &ObservedValues) -> Option<Shorthand> {
        let known = KnownNames::All(observed);
        let is_numeric = word.chars().all(|c| c.is_ascii_digit() || ".:/-".contains(c));
        let is_other = is_numeric || split_partition(word).is_some() || is_pattern(word);
        let is_part = !is_other
            && !has_syntax(word)
            && Filter::parse(word).is_err()
            && Shorthand::expand(word, Rows::Exchanges, known).is_none()
            && similar_names(word, observed).is_some();
        is_part.then(|| Shorthand::expand(&format!("*{word}*"), Rows::Exchanges, known))?
    }

    /// Expands the word again, within the `filter` that has the earlier expansion.
    ///
    /// # Errors
    /// The word has turned out to be no name.
    pub(crate) fn update(
        &self,
        filter: &str,
        rows: Rows,
        known: KnownNames<'_>,
    ) -> Result<String, QueryError> {
        let observed = known.observed();
        let expansion = match Shorthand::expand(&self.word, rows, known) {
            Some(expanded) => expanded.filter,
            None => {
                let suggest = |error| similar_names(&self.word, observed).unwrap_or(error);
                rows.validate(&self.word).map_err(suggest)?;
                self.word.clone()
            }
        };
        Ok(filter.replacen(&self.filter, &expansion, 1))
    }

    /// Why the word is no filter, if it starts with a variable and so may have been meant as one.
    pub(crate) fn filter_error(&self) -> Option<QueryError> {
        let root = self.word.split('.').next().unwrap_or_default();
        if is_variable(root) { Filter::parse(&self.word).err() } else { None }
    }

    /// The word in place of an expansion with a pattern or several conditions; otherwise `filter` itself.
    pub(crate) fn abbreviate<'a>(&'a self, filter: &'a str) -> &'a str {
        let is_long = filter.contains(" || ") || is_pattern(&self.word) || has_syntax(&self.word);
        if filter == self.filter && is_long { &self.word } else { filter }
    }
}

impl<'a> KnownNames<'a> {
    fn observed(self) -> &'a ObservedValues {
        let (KnownNames::All(observed) | KnownNames::SoFar(observed)) = self;
        observed
    }
}

impl Rows {
    fn validate(self, filter: &str) -> Result<(), QueryError> {
        match self {
            Rows::Exchanges => Filter::parse(filter).map(drop),
            Rows::Records => RecordFilter::parse(filter).map(drop),
        }
    }

    /// Whether `word` is a variable or one of its members. `topic` is meant as one for exchanges too.
    fn is_variable(self, word: &str) -> bool {
        let is_in_records = || RecordField::ALL.iter().any(|field| field.name() == word);
        match word.split_once('.') {
            Some(_) => self.validate(&format!("has({word})")).is_ok(),
            None => is_variable(word) || is_in_records(),
        }
    }

    fn name_condition(self, Name { variable, literal }: &Name) -> String {
        match (self, *variable) {
            (Rows::Exchanges, "topics" | "errors") => format!("{literal} in {variable}"),
            (Rows::Records, "topics") => format!("topic == {literal}"),
            (Rows::Records, "errors") => format!("error == {literal}"),
            _ => format!("{variable} == {literal}"),
        }
    }

    fn partition_condition(self, (topic, index): (&str, i32)) -> String {
        match self {
            Rows::Exchanges => {
                format!("{} in partitions", text_literal(&format!("{topic}-{index}")))
            }
            Rows::Records => format!("topic == {} && partition == {index}", text_literal(topic)),
        }
    }
}

/// The condition for `text` if it is several names, each of which selects some of the `rows`. Between
/// `&&` or `||`, a name may have spaces.
fn each_name(text: &str, rows: Rows, known: KnownNames<'_>) -> Option<String> {
    let words = words::split(text, rows)?;
    let conditions = |names: Vec<&str>| -> Option<Vec<String>> {
        names.iter().map(|name| Some(Shorthand::expand(name.trim(), rows, known)?.filter)).collect()
    };
    if text.contains("||") {
        return Some(conditions(text.split("||").collect())?.join(" || "));
    }
    let names = if text.contains("&&") { text.split("&&").collect() } else { words };
    Some(words::all_of(conditions(names)?))
}

/// Selects the exchanges or records of the client at `address`, which a PROXY header may name if
/// `is_proxied`.
pub(crate) fn client_condition(address: IpAddr, is_proxied: bool) -> String {
    client_test(&address_test(address), is_proxied)
}

/// Calls the method `test` on the address of the client.
fn client_test(test: &str, is_proxied: bool) -> String {
    if is_proxied {
        format!("client.{test} || proxied_client != null && proxied_client.{test}")
    } else {
        format!("client.{test}")
    }
}

fn is_pattern(word: &str) -> bool {
    word.contains(WILDCARDS) || word.contains(['@', '?'])
}

/// Whether `word` is more likely a faulty expression than a pattern, as `body.?GroupId` or `latncy*2` is.
fn resembles_expression(word: &str) -> bool {
    let start = word.split(['*', '.', '?']).next().unwrap_or_default();
    is_variable(start) || word.split('*').any(|factor| factor.parse::<i64>().is_ok())
}

fn is_variable(name: &str) -> bool {
    ["body", "request", "response"].contains(&name) || Column::named(name).is_ok()
}

/// The API that a pattern such as `Produc*` was probably meant for. Patterns apply only to names.
fn intended_api(pattern: &str) -> Option<&'static str> {
    let stem = pattern.trim_matches(WILDCARDS).to_lowercase();
    let names = ApiKey::all().filter_map(ApiKey::name);
    let names = Vec::from_iter(names.filter(|name| name.to_lowercase().starts_with(&stem)));
    match names[..] {
        [only] => Some(only),
        _ => names.into_iter().find(|name| name.len() == stem.len()),
    }
}

fn has_syntax(text: &str) -> bool {
    text.contains(|c: char| c.is_whitespace() || "=!<>&|()[]\"'".contains(c))
}

/// An error for a `word` that is no name, which offers the names that contain it; `None` if there are
/// none, and the word is no pattern either.
pub(crate) fn similar_names(word: &str, observed: &ObservedValues) -> Option<QueryError> {
    if let Some(words) = words::split(word, Rows::Exchanges) {
        return unknown_among(word, &words, observed);
    }
    let wanted = word.trim_end_matches('?').to_lowercase();
    if has_syntax(word) || Column::named(word).is_ok() || wanted.chars().count() < MIN_SOUGHT_CHARS
    {
        return None;
    }
    let all = NAME_VARIABLES.into_iter().flat_map(|variable| observed.names(variable));
    // A name that needs an escape cannot be typed as a word.
    let all = all.filter(|name| !name.contains('\\'));
    let mut names =
        BTreeSet::from_iter(all.clone().filter(|name| contains(name, &wanted)).map(str::to_owned));
    if let Some((topic, index)) = split_partition(&wanted).filter(|_| names.is_empty()) {
        let topics = all.filter(|name| contains(name, topic)).map(|name| format!("{name}-{index}"));
        names.extend(topics.filter(|partition| is_partition(partition, observed)));
    }
    let names = Vec::from_iter(names);
    let correction = match &names[..] {
        [] if !is_pattern(word) || resembles_expression(word) => return None,
        [] => intended_api(word).map(str::to_owned),
        [only] => Some(only.clone()),
        _ => [word, &wanted]
            .map(|part| format!("*{}*", part.trim_matches(WILDCARDS)))
            .into_iter()
            .find(|wider| !pattern::conditions(wider, KnownNames::All(observed)).is_empty()),
    };
    Some(QueryError::unknown_name(word, &names, correction))
}

/// An error for the first of the `words` of `text` that is no name, if another one is.
fn unknown_among(text: &str, words: &[&str], observed: &ObservedValues) -> Option<QueryError> {
    let known = KnownNames::All(observed);
    let is_name = |word: &str| Shorthand::expand(word, Rows::Exchanges, known).is_some();
    if !words.iter().any(|word| is_name(word)) {
        return None;
    }
    let unknown = words.iter().find(|word| !is_name(word))?;
    let error = similar_names(unknown, observed).unwrap_or_else(|| {
        let api = nearest(unknown, ApiKey::all().filter_map(ApiKey::name));
        QueryError::unknown_name(unknown, &[], api.map(str::to_owned))
    });
    let place = text.substr_range(unknown)?;
    Some(error.between(text.get(..place.start)?, text.get(place.end..)?))
}

/// Whether `name` has the parts of the lower-case `pattern` in their order.
fn contains(name: &str, pattern: &str) -> bool {
    let name = name.to_lowercase();
    let mut parts = pattern.split(WILDCARDS).filter(|part| !part.is_empty());
    parts.try_fold(name.as_str(), |rest, part| Some(rest.split_once(part)?.1)).is_some()
}

/// The topic and the index in a word such as `orders-37`.
fn split_partition(word: &str) -> Option<(&str, i32)> {
    let (topic, digits) = word.rsplit_once('-').filter(|(topic, _)| !topic.is_empty())?;
    let index = digits.parse().ok().filter(|index: &i32| index.to_string() == digits)?;
    Some((topic, index))
}

fn is_partition(word: &str, observed: &ObservedValues) -> bool {
    let topics = split_partition(word).zip(observed.of("topics"));
    topics.is_some_and(|((topic, _), topics)| topics.contains(&text_literal(topic)))
}

fn names_in_capture(word: &str, observed: &ObservedValues) -> Vec<Name> {
    let occurs = |name: &Name| {
        observed.of(name.variable).is_some_and(|values| values.contains(&name.literal))
    };
    possible_names(word).filter(occurs).collect()
}

fn possible_names(word: &str) -> impl Iterator<Item = Name> {
    let names = NAME_VARIABLES.map(|variable| Name { variable, literal: text_literal(word) });
    names.into_iter().chain(protocol_names(word))
}

/// The API and the error that `word` names, in any of their spellings.
fn protocol_names(word: &str) -> impl Iterator<Item = Name> {
    // A number could be an API key, an error code or an exchange.
    let is_number = word.parse::<i64>().is_ok();
    let api = ApiKey::parse(word).and_then(ApiKey::name);
    let error = ErrorCode::parse(word).and_then(ErrorCode::name);
    let names = [("api", api), ("errors", error)].into_iter().filter(move |_| !is_number);
    names.filter_map(|(variable, name)| Some(Name { variable, literal: text_literal(name?) }))
}
