//! The differences between the messages of two captures as text, each stated once.

use std::{
    cmp::Reverse,
    fmt::{self, Write},
};

use super::{
    sections::{ReportStyle, Section, write_part},
    traffic::client_text,
};
use crate::analysis::comparison::{Category, MessageSummary, Recurring, When};
use crate::analysis::model::Truncation;
use crate::message::compare::Difference;
use crate::message::tree::Tree;
use crate::output::render::report::comparison::DifferenceText;
use crate::protocol::event::{Text, counted, times};
use crate::protocol::schema::ApiKey;

/// The most APIs or field names in one line.
const MAX_LISTED: usize = 4;

/// The values of one difference, and the elements that contain it.
pub(crate) fn difference_example(trees: [&Tree; 2], difference: &Difference) -> String {
    let DifferenceText { key, was, is, .. } =
        DifferenceText::new(trees, difference, Truncation::Short);
    let values = Vec::from_iter(was.into_iter().chain(is)).join(" -> ");
    key.map_or_else(|| values.clone(), |key| format!("{values} for {key}"))
}

/// Writes `summary`, and then the line `total`. Without `has_values`, the changed values are only counted.
pub(crate) fn message_summary_text(
    out: &mut impl Write,
    summary: &MessageSummary<'_, String>,
    total: String,
    has_values: bool,
    style: ReportStyle,
) -> fmt::Result {
    let titles = ["error codes", "exchanges on one side", "fields on one side", "values"];
    let mut sections = titles.map(|title| Section { title, items: Vec::new() });
    let [errors, exchanges, fields, values] = &mut sections;
    for it in &summary.recurring {
        let (section, mark) = match it.category {
            Category::ErrorCode(_) => (&mut *errors, '~'),
            Category::OneSided(side) => (&mut *fields, mark(side)),
            Category::Value => (&mut *values, '~'),
        };
        section.push(mark, recurring_text(it));
    }
    let mut unpaired = Vec::from_iter(&summary.unpaired);
    unpaired.sort_by_key(|(_, apis)| Reverse(apis.values().sum::<usize>()));
    for (&(side, client_id), apis) in unpaired {
        let apis = most_frequent(apis.iter().map(|(&api, &n)| {
            let name =
                if api == ApiKey::UNKNOWN { "without an API".to_owned() } else { api.to_string() };
            (n, format!("{n} {name}"))
        }));
        let client = client_text(client_id.unwrap_or_default());
        exchanges.push(mark(side), format!("{client}: {apis}"));
    }
    let mut below = Vec::new();
    if !has_values && !values.items.is_empty() {
        let fields = counted(std::mem::take(&mut values.items).len(), "field");
        below.push(format!("other values in {fields}; --only messages lists them"));
    }
    if !summary.generated.is_empty() {
        let n: usize = summary.generated.values().sum();
        let names = most_frequent(summary.generated.iter().map(|(name, &n)| (n, name.clone())));
        below.push(format!(
            "{} of a kind that differs in every run: {names}; --all lists them",
            counted(n, "value")
        ));
    }
    below.push(total);
    let legend = "messages: - is only in the first capture, and + only in the second".to_owned();
    let has_items = sections.iter().any(|section| !section.items.is_empty());
    write_part(out, [has_items.then_some(legend).as_slice(), &below], sections.into(), style)
}

fn mark(side: When) -> char {
    side.pick(['-', '+'])
}

fn most_frequent(items: impl Iterator<Item = (usize, String)>) -> Text {
    let mut items = Vec::from_iter(items);
    items.sort_by_key(|&(n, _)| Reverse(n));
    Text::list(MAX_LISTED, items.into_iter().map(|(_, text)| text))
}

fn recurring_text(it: &Recurring<String>) -> String {
    let Recurring { api, path, count, exchanges: [first, second], example, .. } = it;
    let api = if *api == ApiKey::UNKNOWN { "SASL token".to_owned() } else { api.to_string() };
    let message = format!("{api} {}", it.direction.name());
    let start = if *count > 1 { format!("{}, first", times(count)) } else { "once,".to_owned() };
    let place = format!("{start} in exchanges {first} and {second}");
    let subject = Text::joined(" ", [message.as_str(), path]);
    Text::joined(": ", [format!("{subject}, {place}"), example.clone()]).into()
}
