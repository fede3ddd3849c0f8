//! Turns entries of the account of offsets into the evidence and scope of an incident.

use std::collections::BTreeMap;

use crate::analysis::check::{
    findings::{Occurrence, occurrence_at},
    incidents::{
        incident::{Incident, RecordHarm},
        kind::IncidentKind,
        traffic::Traffic,
    },
};
use crate::analysis::stats::{
    history::Absence,
    offsets::{Consumer, Flow, Jump, JumpCause, Offsets, Position},
};
use crate::protocol::event::counted;
use crate::source::session::Partition;

/// The first thing said about each exchange, and the partition that it concerns.
#[derive(Default)]
pub(in crate::analysis::check::incidents) struct Evidence(BTreeMap<u32, (Partition, String)>);

impl Evidence {
    pub(in crate::analysis::check::incidents) fn add(
        &mut self,
        n: u32,
        partition: Partition,
        detail: String,
    ) {
        self.0.entry(n).or_insert((partition, detail));
    }

    /// Adds both ends of a jump.
    pub(in crate::analysis::check::incidents) fn add_jump(
        &mut self,
        partition: Partition,
        Jump { from, to, cause }: &Jump,
    ) {
        let verb = match cause {
            JumpCause::Reset => "commits",
            _ => "fetches from",
        };
        self.add(from.n, partition, format!("at offset {}", from.offset));
        self.add(to.n, partition, format!("{verb} offset {}", to.offset));
    }

    /// Starts an incident whose scope is that of the evidence, and `group`.
    pub(in crate::analysis::check::incidents) fn incident(
        self,
        (traffic, offsets): (&Traffic<'_>, &Offsets<'_>),
        kind: IncidentKind,
        subject: String,
        group: Option<&str>,
    ) -> Incident {
        let (mut exchanges, mut evidence, mut topics) = (Vec::new(), Vec::new(), Vec::new());
        for (n, (partition, detail)) in self.0 {
            if let Some(exchange) = traffic.index.exchange(n as usize) {
                evidence.push(Occurrence {
                    detail: format!("{}: {detail}", offsets.reader.label(partition)),
                    ..occurrence_at(&exchange)
                });
                exchanges.push(exchange);
                topics.push(offsets.reader.topic(partition).to_owned());
            }
        }
        let mut scope = traffic.scope_without_topics(&exchanges);
        scope.topics.extend(topics);
        scope.groups.extend(group.map(str::to_owned));
        Incident {
            scope,
            ..Incident::new(kind, subject, evidence)
        }
    }
}

/// The flows of each consumer.
pub(super) fn by_consumer<'t>(
    traffic: &'t Traffic<'_>,
) -> BTreeMap<&'t Consumer<'t>, Vec<(Partition, &'t Flow)>> {
    let mut consumers: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for ((consumer, partition), flow) in &traffic.history.ownership().flows {
        (consumers.entry(consumer).or_default()).push((*partition, flow));
    }
    consumers
}

/// The numbers of offsets that some jumps skipped and went back.
pub(in crate::analysis::check::incidents) fn distances<'j>(
    jumps: impl IntoIterator<Item = &'j Jump>,
) -> (i64, i64) {
    let distances = jumps.into_iter().map(Jump::distance);
    distances.fold((0, 0), |(skipped, rewound): (i64, i64), by| {
        (
            skipped.saturating_add(by.max(0)),
            rewound.saturating_sub(by.min(0)),
        )
    })
}

/// A number of offsets with its noun.
pub(in crate::analysis::check::incidents) fn n_offsets(n: i64) -> String {
    counted(usize::try_from(n).unwrap_or(usize::MAX), "offset")
}

/// A number of records with its noun.
pub(super) fn n_records(n: i64) -> String {
    counted(usize::try_from(n).unwrap_or(usize::MAX), "record")
}

/// The share of `part` in `whole`, from 0 to 1.
pub(super) fn share(part: i64, whole: i64) -> f64 {
    (part as f64 / whole.max(1) as f64).min(1.0)
}

impl RecordHarm {
    /// The harm of jumps that skipped and went back over these numbers of offsets.
    pub(super) fn of_jumps(skipped: i64, rewound: i64) -> RecordHarm {
        match (skipped, rewound) {
            (1.., _) => RecordHarm::Lost,
            (_, 1..) => RecordHarm::Duplicated,
            _ => RecordHarm::Intact,
        }
    }
}

/// That the consumer did nothing else between stating two positions, with any broker.
pub(super) fn nothing_between(traffic: &Traffic<'_>, from: Position, to: Position) -> Absence {
    let request = (traffic.index.exchange(from.n as usize)).and_then(|it| it.request);
    Absence {
        period: from.time.min(to.time)..from.time.max(to.time),
        client: request.map(|request| request.source.addr),
        server: None,
    }
}

/// A key in quotes, shortened if it is long; `None` if it is null or redacted.
pub(in crate::analysis::check::incidents) fn quoted_key(key: Option<&[u8]>) -> Option<String> {
    const MAX_BYTES: usize = 40;
    let key = key.filter(|key| key.iter().any(|&byte| byte != b'*'))?;
    let start = key.get(..MAX_BYTES).unwrap_or(key);
    let ellipsis = if start.len() < key.len() { "..." } else { "" };
    Some(match str::from_utf8(key) {
        Ok(_) => format!("'{}{ellipsis}'", String::from_utf8_lossy(start)),
        Err(_) => {
            let digits = start.iter().map(|byte| format!("{byte:02x}"));
            format!("0x{}{ellipsis}", Vec::from_iter(digits).concat())
        }
    })
}
