//! Turns entries of the account of offsets into the evidence and scope of an incident.

use std::collections::BTreeMap;

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::{Incident, RecordHarm},
        kind::IncidentKind,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    offsets::{Consumer, ConsumerProgress, Jump, JumpCause, Offsets, Position},
    periods::Period,
};
use crate::protocol::event::counted;
use crate::protocol::schema::ApiKey;
use crate::source::session::Partition;

/// The first thing said about each exchange, and the partition that it concerns.
#[derive(Default)]
pub(in crate::analysis::check::incidents) struct Citations {
    by_exchange: BTreeMap<u32, (Partition, Shown, String)>,
    primary_idx: Option<u32>,
}

/// What an exchange shows of a partition.
pub(in crate::analysis::check::incidents) enum Shown {
    /// Where a consumer is, in whichever field its API has for that.
    Position,
    /// That the log reaches this offset.
    LogEnd(i64),
    /// A field of the partition.
    Own(FieldRef),
    /// A field anywhere in the message.
    Other(FieldRef),
}

impl Shown {
    fn field(self, api: ApiKey, (topic, partition): (&str, i32), group: Option<&str>) -> FieldRef {
        let field = match (self, api) {
            (Shown::Other(field), _) => return field,
            (Shown::Own(field), _) => field,
            (Shown::Position, ApiKey::OFFSET_FETCH) => FieldRef::response(&["CommittedOffset"]),
            (Shown::Position, ApiKey::METADATA) => FieldRef::response(&["PartitionIndex"]),
            (Shown::Position, _) => FieldRef::request(&["FetchOffset", "CommittedOffset"]),
            (Shown::LogEnd(offset), _) => FieldRef::holding(
                &["HighWatermark", "LastStableOffset", "BaseOffset", "EndOffset", "base_offset"],
                offset,
            ),
        };
        let field = field.in_partition(topic, partition);
        match group.filter(|_| api == ApiKey::OFFSET_FETCH) {
            Some(group) => field.in_group(group),
            None => field,
        }
    }
}

impl Citations {
    pub(in crate::analysis::check::incidents) fn add(
        &mut self,
        n: u32,
        partition: Partition,
        shown: Shown,
        detail: String,
    ) {
        self.by_exchange.entry(n).or_insert((partition, shown, detail));
    }

    /// Adds the primary evidence, in place of any other in its exchange.
    pub(in crate::analysis::check::incidents) fn name(
        &mut self,
        n: u32,
        partition: Partition,
        shown: Shown,
        detail: String,
    ) {
        self.by_exchange.insert(n, (partition, shown, detail));
        self.primary_idx = Some(n);
    }

    /// Makes the end of a jump the primary evidence.
    pub(super) fn name_jump(&mut self, partition: Partition, jump: &Jump) {
        self.name(jump.to.n, partition, Shown::Position, landing(jump));
    }

    /// Adds both ends of a jump.
    pub(in crate::analysis::check::incidents) fn add_jump(
        &mut self,
        partition: Partition,
        jump: &Jump,
    ) {
        self.add(
            jump.from.n,
            partition,
            Shown::Position,
            format!("at offset {}", jump.from.offset),
        );
        self.add(jump.to.n, partition, Shown::Position, landing(jump));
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
        for (n, (partition, shown, detail)) in self.by_exchange {
            if let Some(exchange) = traffic.index.exchange(n as usize) {
                let topic = offsets.reader.topic(partition);
                let field = shown.field(exchange.api_key(), (topic, partition.index), group);
                let detail = format!("{}: {detail}", offsets.reader.label(partition));
                evidence.push(Evidence::field(&exchange, field, detail));
                exchanges.push(exchange);
                topics.push(topic.to_owned());
            }
        }
        let mut scope = traffic.scope_without_topics(&exchanges);
        scope.topics.extend(topics);
        scope.groups.extend(group.map(str::to_owned));
        Incident {
            scope,
            primary: evidence.iter().position(|piece| piece.n == self.primary_idx),
            ..Incident::new(kind, subject, evidence)
        }
    }
}

fn landing(Jump { from, to, cause }: &Jump) -> String {
    let verb = match cause {
        JumpCause::Reset => "commits",
        _ => "fetches from",
    };
    format!("{verb} offset {}, after {}", to.offset, from.offset)
}

/// A consumer's progress in each partition that it reads.
type PartitionProgress<'t> = Vec<(Partition, &'t ConsumerProgress)>;

/// The progress in each partition, by consumer and cluster. Groups with the same id in two clusters
/// are unrelated.
pub(super) fn by_consumer<'t>(
    traffic: &'t Traffic<'_>,
) -> BTreeMap<(&'t Consumer<'t>, usize), PartitionProgress<'t>> {
    let offsets = traffic.history.offsets();
    let mut consumers: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for ((consumer, partition), flow) in &traffic.history.fetch_attribution().flows {
        consumers
            .entry((consumer, offsets.cluster(*partition)))
            .or_default()
            .push((*partition, flow));
    }
    consumers
}

/// The numbers of offsets that some jumps skipped and went back.
pub(in crate::analysis::check::incidents) fn distances<'j>(
    jumps: impl IntoIterator<Item = &'j Jump>,
) -> (i64, i64) {
    let distances = jumps.into_iter().map(Jump::distance);
    distances.fold((0, 0), |(skipped, rewound): (i64, i64), by| {
        (skipped.saturating_add(by.max(0)), rewound.saturating_sub(by.min(0)))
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
    let request = traffic.index.exchange(from.n as usize).and_then(|it| it.request);
    Absence {
        period: Period::new(from.time.min(to.time), from.time.max(to.time)),
        client: request.map(|request| request.source.addr),
        server: None,
    }
}

/// Whether a key or value has nothing but the filler of redaction.
pub(super) fn is_mask(bytes: &[u8]) -> bool {
    bytes.iter().all(|&byte| byte == b'*')
}

/// A key in quotes, shortened if it is long; `None` if it is null or redacted.
pub(in crate::analysis::check::incidents) fn quoted_key(key: Option<&[u8]>) -> Option<String> {
    const MAX_BYTES: usize = 40;
    let key = key.filter(|key| !is_mask(key))?;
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
