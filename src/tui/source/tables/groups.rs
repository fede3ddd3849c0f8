//! The table of groups, and the tables of one group's rebalances and events.

use std::{collections::HashMap, sync::Arc};

use serde_json::{Value as Json, json};

use super::{
    TableInput,
    analysis::Analysis,
    cells::{self, count, details, error_details, list, number, number_column, text, text_column},
    group_offsets::{lag_cell, offsets_json, partition_lines},
    model::{
        Detail, ExchangeSet, RowTarget, RowValues, TableCell, TableColumn, TableData, TableId,
        TableRow, Tone,
    },
    statistics::{by_entity, mentioned_row},
};
use crate::analysis::check::{Incident, Root, Severity};
use crate::analysis::history::{
    groups::{
        self, Epoch, Event, Group, GroupAnalysis, GroupEventKind, GroupKind, Rebalance, Trigger,
    },
    usable::timeline_caveat,
};
use crate::analysis::model::{escape_str, escape_unquoted};
use crate::analysis::query::text_literal;
use crate::analysis::stats::{GroupOffsets, Losses};
use crate::output::render::{
    merged, values,
    wording::{self, Trouble},
};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::error_codes::REBALANCE_IN_PROGRESS;
use crate::source::session::{Entity, Precision};

/// The columns that follow the group's id.
const STATE_COLUMNS: [TableColumn; 3] =
    [number_column("lag", "lag", 1), text_column("finding", 24, 1), text_column("topics", 12, 2)];

/// The table of all groups. Groups with findings come first, in the order of `check`. The rest are
/// ordered by their problems, such as expired members and errors.
pub(super) fn groups(input: TableInput<'_>) -> TableData {
    let (index, analysis) = (input.index, Analysis::of(input));
    let groups = selected_groups(input, &analysis);
    let mut traffic = by_entity(input, Entity::Group);
    let mut offsets_by_id: HashMap<&str, Vec<(usize, &GroupOffsets)>> = HashMap::new();
    for (idx, offsets) in analysis.group_offsets.iter().enumerate() {
        offsets_by_id.entry(&offsets.id).or_default().push((idx, offsets));
    }
    let mut worst_by_id = HashMap::new();
    for (rank, entry) in analysis.findings.entries.iter().enumerate() {
        if let Root::Incident(incident) = &entry.root {
            index_by_group(incident, rank, &mut worst_by_id);
        }
    }
    // Any missing commit or response may have had a later position.
    let lag_precision = Losses::of(index).unplaced(&|_| true).fields.exchanges.derived();
    let mut rows: Vec<_> = wording::by_trouble(&groups)
        .into_iter()
        .map(|(idx, trouble, of_group)| {
            let group = of_group.group;
            let mut with_same_id = offsets_by_id.get(&*group.id).into_iter().flatten().copied();
            let (offsets_idx, offsets) = with_same_id.find(|(_, it)| it.is_of(group)).unzip();
            let worst = worst_by_id.get(&*group.id).copied();
            let incident = worst.map(|(_, incident)| incident);
            let mut row = group_row(trouble, &of_group, offsets, lag_precision, incident);
            let (analysis, finding) = (Arc::clone(&analysis), incident.map(|it| it.kind.name()));
            let shared = SharedGroup { groups: Arc::clone(&groups), idx };
            row.values = group_values(shared, trouble).with(move || {
                let offsets = offsets_idx.and_then(|idx| analysis.group_offsets.get(idx));
                merged(json!({"finding": finding}), offsets_json(offsets, lag_precision))
            });
            row.details.extend(traffic.get(&*group.id).cloned());
            (worst.map_or(usize::MAX, |(rank, _)| rank), row)
        })
        .collect();
    rows.sort_by_key(|&(rank, _)| rank);
    let mut rows: Vec<_> = rows.into_iter().map(|(_, row)| row).collect();
    let mut columns = wording::GROUP_COLUMNS.to_vec();
    columns.splice(1..1, STATE_COLUMNS);
    columns.push(text_column("main cause", 24, 11));
    for group in groups.iter() {
        traffic.remove(&*group.id);
    }
    let mentioned = traffic.into_iter();
    rows.extend(
        mentioned.map(|(id, detail)| mentioned_row(Entity::Group, id, detail, columns.len())),
    );
    TableData {
        title: match rows.len() {
            0 => "0 groups".into(),
            n => format!("{} (lag at the end, members ever seen)", counted(n, "group")).into(),
        },
        columns,
        rows,
        note: timeline_caveat(index, input.keep),
        placeholder: "no group membership or offset requests in these exchanges".to_owned(),
        ..TableData::default()
    }
}

/// The timelines of the groups, as far as the selected exchanges show them.
fn selected_groups(input: TableInput<'_>, analysis: &Analysis) -> Arc<[Group]> {
    if input.is_filtered {
        groups::groups(input.session, input.index, input.keep).into()
    } else {
        Arc::clone(&analysis.groups)
    }
}

/// Stores an incident and its rank under each group that it affects, and then does the same for its
/// symptoms. Each group keeps the first incident stored.
fn index_by_group<'a>(
    incident: &'a Incident,
    rank: usize,
    by_id: &mut HashMap<&'a str, (usize, &'a Incident)>,
) {
    for id in &incident.scope.groups {
        by_id.entry(id).or_insert((rank, incident));
    }
    for symptom in &incident.symptoms {
        index_by_group(symptom, rank, by_id);
    }
}

fn group_row(
    trouble: Trouble,
    analysis: &GroupAnalysis<'_>,
    offsets: Option<&GroupOffsets>,
    lag_precision: Precision,
    worst: Option<&Incident>,
) -> TableRow {
    let group = analysis.group;
    let id = group.id.to_string();
    let causes = causes(trouble, analysis);
    let main_cause = causes.first().map(|(cause, _)| cause.escaped(escape_str));
    let causes = causes.iter().map(|(cause, n)| format!("{n}× {cause}").into());
    let target = if !group.epochs.is_empty() {
        RowTarget::Table(TableId::Group(id.clone()))
    } else if !group.events.is_empty() {
        RowTarget::Table(TableId::GroupEvents(id.clone()))
    } else {
        RowTarget::Filter(format!("group == {}", text_literal(&id)))
    };
    let finding = worst.map_or_else(TableCell::missing, |incident| {
        text(incident.kind.name()).toned(match incident.severity() {
            Severity::Note => Tone::Dim,
            _ => Tone::Warning,
        })
    });
    let topics = offsets.into_iter().flat_map(|offsets| &offsets.topics);
    let topics = cells::names(topics, "topic");
    let mut cells = trouble.cells(group);
    cells.splice(1..1, [lag_cell(offsets, lag_precision), finding, topics]);
    cells.push(text(main_cause.unwrap_or_default()));
    let summary = worst.map(|incident| escape_unquoted(&incident.summary));
    let about = format!("{}: {}", escape_str(&id), wording::group_summary(group));
    let mut lines = offsets.map_or_default(|it| partition_lines(it, lag_precision));
    lines.extend(details([
        ("finding", summary.unwrap_or_default()),
        ("causes", list(causes).into()),
        ("problems", trouble.problems()),
        ("group", about),
    ]));
    TableRow { id, cells, details: lines, target: Some(target), ..TableRow::default() }
}

/// The causes of the rebalances after start-up, the most frequent first.
fn causes(trouble: Trouble, analysis: &GroupAnalysis<'_>) -> Vec<(Text, usize)> {
    let n_start_ups = analysis.rebalances.len() - trouble.n_rebalances;
    analysis.count_causes(analysis.rebalances.get(n_start_ups..).unwrap_or_default())
}

/// The summary of a group, without the epochs, which have a table of their own.
fn group_values(group: SharedGroup, trouble: Trouble) -> RowValues {
    RowValues::new(move || {
        let Some(analysis) = group.get().map(GroupAnalysis::of) else {
            return json!({});
        };
        let mut line = merged(values::group_summary_json(&analysis), trouble.json());
        if let Some(members) = line.as_object_mut() {
            members.shift_remove("epochs");
        }
        let causes = causes(trouble, &analysis);
        let main_cause = causes.first().map(|(cause, _)| cause.as_str());
        merged(
            line,
            json!({"member_count": analysis.group.members.len(), "main_cause": main_cause}),
        )
    })
}

/// The rebalances of a group, each with its cause.
pub(super) fn rebalances(input: TableInput<'_>, id: &str) -> TableData {
    of_group(input, id, |analysis, exchanges, shared| {
        let group = analysis.group;
        let values = RowValues::by_index(move || shared.get().map_or_default(rebalances_json));
        let rebalances = analysis.rebalances.iter().zip(&group.epochs).enumerate();
        let rows = rebalances.map(|(idx, (rebalance, epoch))| TableRow {
            values: values(idx),
            ..rebalance_row(analysis, rebalance, epoch, exchanges)
        });
        let n_rebalances = analysis.n_rebalances();
        let n_start_ups = analysis.rebalances.len() - n_rebalances;
        let start_up = if n_start_ups > 0 { " after start-up" } else { "" };
        // Joins and leaves are routine, so put the cursor on the first rebalance with another
        // cause.
        let is_routine = |rebalance: &Rebalance| {
            use Trigger::{Joined, Left, SecondRound, Simultaneous, Unknown};
            matches!(rebalance.trigger, Joined | Left { .. } | SecondRound | Simultaneous | Unknown)
        };
        let notable = analysis.rebalances.iter().position(|rebalance| !is_routine(rebalance));
        let term = wording::epoch_term(group);
        let short_term = match group.kind {
            Some(GroupKind::Classic) | None => "gen",
            Some(_) => term,
        };
        TableData {
            title: format!("{}{start_up}", counted(n_rebalances, "rebalance")).into(),
            columns: vec![
                number_column(term, short_term, 1),
                text_column("time", 12, 5),
                text_column("cause", 44, 0),
                number_column("duration", "duration", 3),
                number_column("members", "members", 4),
                number_column("unowned", "unowned", 2),
            ],
            rows: rows.collect(),
            initial_row: notable.or((n_rebalances > 0).then_some(n_start_ups)),
            placeholder: "no rebalances were captured".to_owned(),
            ..TableData::default()
        }
    })
}

fn rebalances_json(group: &Group) -> Vec<Json> {
    let epochs = values::epochs_json(&GroupAnalysis::of(group)).into_iter();
    epochs.map(|epoch| merged(json!({"type": "rebalance", "group": group.id}), epoch)).collect()
}

/// The timeline of a group.
pub(super) fn events(input: TableInput<'_>, id: &str) -> TableData {
    of_group(input, id, |analysis, exchanges, shared| {
        let events = &analysis.group.events;
        let numbers = exchanges.iter().map(|&(_, n)| n).chain(events.iter().map(|event| event.n));
        let all = ExchangeSet::of_numbers(format!("group {}", escape_str(id)), numbers);
        let values = RowValues::by_index(move || shared.get().map_or_default(events_json));
        let rows = events.iter().enumerate().map(|(nth, event)| TableRow {
            values: values(nth),
            ..event_row(analysis, nth, event, &all)
        });
        TableData {
            title: counted(events.len(), "event").into(),
            columns: vec![
                text_column("time", 12, 2),
                number_column("exchange", "n", 3),
                text_column("member", 12, 1),
                text_column("event", 44, 0),
            ],
            rows: rows.collect(),
            placeholder: "no membership changes or errors were captured".to_owned(),
            ..TableData::default()
        }
    })
}

fn events_json(group: &Group) -> Vec<Json> {
    let names = GroupAnalysis::of(group).names_without_hosts();
    let lines = group.events.iter().map(|event| {
        let member = event.member.and_then(|at| names.get(at)).map(Text::as_str);
        merged(values::group_event_json(group, event), json!({"member": member}))
    });
    lines.collect()
}

/// A group that the values of rows can keep.
struct SharedGroup {
    groups: Arc<[Group]>,
    idx: usize,
}

impl SharedGroup {
    fn get(&self) -> Option<&Group> {
        self.groups.get(self.idx)
    }
}

/// Builds a table from a group's analysis and the times and numbers of its exchanges, in time order.
fn of_group(
    input: TableInput<'_>,
    id: &str,
    build: impl FnOnce(&GroupAnalysis<'_>, &[(i64, u32)], SharedGroup) -> TableData,
) -> TableData {
    let analysis = Analysis::of(input);
    let groups = selected_groups(input, &analysis);
    let name = Text::named("group", &escape_str(id));
    let Some((idx, group)) = groups.iter().enumerate().find(|(_, group)| *group.id == *id) else {
        return TableData {
            title: name,
            placeholder: "this group is not in these exchanges".to_owned(),
            ..TableData::default()
        };
    };
    let mut exchanges: Vec<_> = input
        .index
        .exchanges()
        .filter(|exchange| {
            let ids = || input.session.entity_ids(exchange, Entity::Group);
            (input.keep)(exchange) && ids().iter().any(|named| named == id)
        })
        .map(|exchange| (exchange.time(), exchange.n))
        .collect();
    exchanges.sort_unstable();
    let shared = SharedGroup { groups: Arc::clone(&groups), idx };
    let table = build(&GroupAnalysis::of(group), &exchanges, shared);
    TableData {
        title: name + ": " + &table.title,
        note: timeline_caveat(input.index, input.keep),
        ..table
    }
}

fn rebalance_row(
    analysis: &GroupAnalysis<'_>,
    rebalance: &Rebalance,
    epoch: &Epoch,
    exchanges: &[(i64, u32)],
) -> TableRow {
    let group = analysis.group;
    let n_unowned = rebalance.unowned.as_ref().map(|topics| {
        let counts = topics.iter().map(|topic| topic.partitions.len() as u64);
        count(counts.sum()).toned(Tone::Warning)
    });
    let n_members = match (epoch.members.len(), epoch.is_complete) {
        (0, _) => TableCell::missing(),
        (n, true) => number(n),
        (n, false) => TableCell::number(format!("{n}+"), n),
    };
    let start = rebalance.time.min(epoch.asked.unwrap_or(epoch.start));
    let end = epoch.settled.unwrap_or(epoch.start);
    let first = exchanges.partition_point(|&(time, _)| time < start);
    let during =
        exchanges.get(first..).unwrap_or_default().iter().take_while(|&&(time, _)| time <= end);
    let numbers = during.map(|&(_, n)| n).chain([rebalance.n, epoch.n]);
    let term = wording::epoch_term(group);
    let label = format!("{term} {} of {}", epoch.number, escape_str(&group.id));
    let set = ExchangeSet::of_numbers(label, numbers).selecting(rebalance.n);
    TableRow {
        id: rebalance.epoch.to_string(),
        cells: vec![
            number(epoch.number),
            cells::time(epoch.start),
            text(analysis.cause(rebalance).escaped(escape_str)),
            cells::duration(epoch.took()),
            n_members,
            n_unowned.unwrap_or_else(TableCell::missing),
        ],
        details: rebalance_details(analysis, rebalance, epoch),
        target: Some(RowTarget::Exchanges(set)),
        ..TableRow::default()
    }
}

fn rebalance_details(
    analysis: &GroupAnalysis<'_>,
    rebalance: &Rebalance,
    epoch: &Epoch,
) -> Vec<Detail> {
    let mut cause = escape_str(&analysis.cause(rebalance));
    if rebalance.member.is_some() {
        cause.push_str(&format!(" (exchange {})", rebalance.n));
    }
    let mut about = vec![Detail::new("cause", cause)];
    if let Some(unowned) = rebalance.unowned.as_ref().filter(|all| !all.is_empty()) {
        let unowned = format!("no member owns {}", wording::assigned(unowned));
        about.push(Detail::new("unowned", unowned).toned(Tone::Warning));
    }
    let mut loops = analysis.loops.iter();
    if let Some(range) = loops.find(|range| range.contains(&rebalance.epoch)) {
        let nth = rebalance.epoch - range.start + 1;
        let place = format!("rebalance {nth} of {} in a loop", range.len());
        about.push(Detail::new("loop", place).toned(Tone::Warning));
    }
    let start = wording::epoch_start_text(analysis, rebalance.epoch);
    let time = cells::time(epoch.start).text;
    about.push(Detail::new("result", format!("{time}: {start}")));
    about
}

fn event_row(
    analysis: &GroupAnalysis<'_>,
    nth: usize,
    event: &Event,
    all: &ExchangeSet,
) -> TableRow {
    let member = event.member.map_or_default(|at| analysis.member_name(at).escaped(escape_str));
    let what = wording::group_event(analysis, event);
    let mut about = vec![Detail::new("event", format!("{member} {what}").trim_start())];
    let tone = match event.what {
        GroupEventKind::Failed(failure) => {
            about.extend(error_details(failure.code));
            match failure.code {
                REBALANCE_IN_PROGRESS => Tone::Normal,
                _ => Tone::Error,
            }
        }
        GroupEventKind::Gone { .. } => Tone::Warning,
        GroupEventKind::Began { epoch } => {
            let rebalance = analysis.rebalances.get(epoch);
            if let Some((rebalance, epoch)) = rebalance.zip(analysis.group.epochs.get(epoch)) {
                about = rebalance_details(analysis, rebalance, epoch);
            }
            Tone::Normal
        }
        _ => Tone::Normal,
    };
    TableRow {
        id: nth.to_string(),
        cells: vec![cells::time(event.time), number(event.n), text(member), text(what).toned(tone)],
        details: about,
        target: Some(RowTarget::Exchanges(all.clone().selecting(event.n))),
        ..TableRow::default()
    }
}
