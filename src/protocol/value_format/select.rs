//! Chooses the framing and schema of a key or value: from the registry, from a file, or by the look
//! of the data. The choice depends only on the record and the user's flags.

use std::{
    path::PathBuf,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use super::{
    framing::{Framing, FramingKind, SchemaId},
    literal::Literal,
    projection::WHOLE,
    reading::{Decoded, FramedValue, Subject},
    schema::{Format, Schema},
    schema_file::SchemaFile,
};
use crate::protocol::event::Topic;
use crate::protocol::records::Payload;

/// The schemas that the user has supplied.
#[derive(Default)]
pub(crate) struct Sources {
    keys: Rules,
    values: Rules,
    pub(super) registry: Option<Box<dyn SchemaLookup>>,
    /// Whether a key or value has matched its schema both with and without framing.
    has_met_ambiguity: AtomicBool,
}

/// The arguments for keys, or those for values.
#[derive(Clone, Copy)]
pub(crate) struct Arguments<'a> {
    /// Each is `[TOPIC=]FILE[:MESSAGE]`.
    pub schemas: &'a [String],
    /// Each is `[TOPIC=]FRAMING`.
    pub framings: &'a [String],
}

/// What the user has said about keys, or about values.
#[derive(Default)]
struct Rules {
    files: Vec<SchemaFile>,
    /// With the topic, or `None` for all others.
    framings: Vec<(Option<String>, Option<FramingKind>)>,
}

/// What [`Sources`] needs of a Schema Registry, whose client is only in the program.
pub(super) trait SchemaLookup: Send + Sync {
    fn schema(&self, id: SchemaId) -> Result<Schema, String>;

    /// Whether its URL is that of Apicurio's compatible API.
    fn is_apicurio(&self) -> bool;
}

static INSTALLED: OnceLock<Sources> = OnceLock::new();

impl Sources {
    pub(crate) fn load(keys: Arguments<'_>, values: Arguments<'_>) -> Result<Sources, String> {
        let all = keys.schemas.iter().chain(values.schemas);
        let all: Vec<&str> = all.map(String::as_str).collect();
        Ok(Sources {
            keys: Rules::load(keys, &all)?,
            values: Rules::load(values, &all)?,
            ..Sources::default()
        })
    }

    /// Sources with one schema for values, which last as long as the process.
    #[cfg(feature = "internals")]
    pub(crate) fn of_text(schema: &str) -> Result<&'static Sources, String> {
        let mut sources = Sources::default();
        sources.values.files.push(SchemaFile::of_text(schema)?);
        Ok(super::schema::retain(sources))
    }

    /// Makes these the sources of the process. Has no effect once anything has been decoded.
    pub(crate) fn install(self) {
        let _ = INSTALLED.set(self);
    }

    /// The schema files and their imports, which are inputs that no output may overwrite.
    pub(crate) fn paths(&self) -> impl Iterator<Item = PathBuf> {
        let files = self.keys.files.iter().chain(&self.values.files);
        let paths = files.flat_map(|file| &file.paths);
        paths.filter(|path| path.is_file()).cloned()
    }

    pub(crate) fn current() -> &'static Sources {
        INSTALLED.get_or_init(Sources::default)
    }

    /// A warning if a framing was guessed, because not every output can mark a guess.
    pub(crate) fn ambiguity_warning(&self) -> Option<&'static str> {
        self.has_met_ambiguity.load(Ordering::Relaxed).then_some(
            "some keys or values match their schema with and without framing, so the likelier \
             reading was used; state the framing with --key-framing or --value-framing",
        )
    }

    /// Whether the user has supplied schema files or a registry.
    pub(crate) fn has_schemas(&self) -> bool {
        self.has_registry() || !(self.keys.files.is_empty() && self.values.files.is_empty())
    }

    pub(crate) fn has_registry(&self) -> bool {
        self.registry.is_some()
    }

    /// Decodes a key or value that is outside a record, so that the rules of any topic may apply.
    /// With `is_framed`, a prefix is not taken for data.
    pub(crate) fn decode_standalone(&'static self, bytes: &[u8], is_framed: bool) -> Decoded {
        let prefix = Framing::of_prefix(bytes);
        let subject = |payload, topic| Subject {
            topic,
            payload,
            bytes,
            in_header: None,
            framing: prefix.filter(|_| is_framed).map(|prefix| prefix.kind),
            projection: WHOLE,
        };
        let mut subjects = Vec::new();
        for payload in [Payload::Value, Payload::Key] {
            let topics = self.rules(payload).topics();
            subjects.extend(topics.into_iter().map(|topic| subject(payload, topic)));
        }
        if subjects.is_empty() {
            subjects.push(subject(Payload::Value, None));
        }
        let outcomes = subjects.into_iter().filter_map(|one| self.decode(one));
        first_match(outcomes).unwrap_or_else(|| {
            let value = subject(Payload::Value, None);
            FramedValue::new(value, prefix.filter(|_| is_framed), false)
                .missing_schema(Payload::Value)
        })
    }

    /// Returns `None` if the key or value has no known format.
    pub(super) fn decode(&'static self, mut subject: Subject<'_>) -> Option<Decoded> {
        let topic = subject.topic;
        let rules = self.rules(subject.payload);
        if self.is_opaque(topic, subject.payload) {
            return None;
        }
        let scope = rules.scope(topic);
        let files = rules.files.iter().filter(|file| file.topic.as_deref() == scope);
        let (framed, bare) = match readings(subject, rules.framing(topic).or(subject.framing)) {
            Ok(readings) => readings,
            Err(why) => return Some(Decoded::refused(why)),
        };
        let from_files = |reading: &FramedValue<'_>| {
            let decode =
                |file: &'static SchemaFile| Some(reading.decode(file.schema?, Some(&file.name)));
            first_match(files.clone().filter_map(decode))
        };

        let registered = framed.as_ref().and_then(|framed| self.look_up(framed));
        let is_registered = registered.is_some();
        let has_writer_schema = registered.as_ref().is_some_and(|found| found.has_schema);
        // No registry assigns id 0.
        let lacks_schema = registered.as_ref().is_some_and(|found| {
            !found.has_schema && !found.is_guess && found.schema_id != Some(SchemaId::Number(0))
        });
        let with_prefix = match registered {
            // Only a schema for this very topic competes with the registry's.
            Some(found) if found.data.is_ok() && !found.is_guess && scope.is_none() => {
                return Some(found);
            }
            Some(found) if has_writer_schema && !found.is_guess => Some(found),
            Some(found) if found.data.is_ok() => {
                let own = framed.as_ref().and_then(from_files);
                first_match(own.into_iter().chain([found]))
            }
            found => first_match(found.into_iter().chain(framed.as_ref().and_then(from_files))),
        };
        let found = match (with_prefix, bare.as_ref().and_then(from_files)) {
            // The choice between two matches depends on all fields.
            (Some(Decoded { data: Ok(_), .. }), Some(Decoded { data: Ok(_), .. }))
                if !subject.projection.is_whole =>
            {
                subject.projection = WHOLE;
                return self.decode(subject);
            }
            (Some(framed), Some(bare)) => Some(self.likelier(framed, bare, is_registered)),
            (framed, bare) => framed.or(bare),
        };
        // A schema for all topics meets other formats; one for this topic should have matched.
        let is_match = found.as_ref().is_some_and(|found| found.data.is_ok());
        if is_match || has_writer_schema {
            return found;
        }
        let guess = if scope.is_some() { None } else { framed.or(bare)?.guess(subject.payload) };
        let chosen = match (guess, found) {
            (Some(guess), None) => Some(guess),
            (Some(guess), Some(failure)) if guess.exceeds_limit => {
                Some(Decoded { is_guess: failure.is_guess, ..guess })
            }
            (Some(guess), Some(_)) if guess.data.is_ok() && guess.format == Some(Format::Json) => {
                Some(guess)
            }
            // Field numbers are still of use if the registry could not supply the names.
            (Some(guess), Some(failure)) if guess.data.is_ok() && failure.format.is_none() => {
                Some(guess)
            }
            (_, failure) => failure,
        }?;
        let is_json = chosen.data.is_ok() && chosen.format == Some(Format::Json);
        Some(Decoded { lacks_schema: lacks_schema && !is_json, ..chosen })
    }

    /// Whether the topic's keys or values stay bytes, by the user's choice or as Kafka's own.
    pub(super) fn is_opaque(&self, topic: Option<&str>, payload: Payload) -> bool {
        let rules = self.rules(payload);
        let scope = rules.scope(topic);
        let is_bytes = |file: &SchemaFile| file.topic.as_deref() == scope && file.schema.is_none();
        let is_internal = Topic::named(topic.unwrap_or_default().as_bytes()) != Topic::Ordinary;
        is_internal && scope.is_none() || rules.files.iter().any(is_bytes)
    }

    /// Whether any reading that [`Sources::decode`] may choose can produce `literal` from bytes that
    /// lack it.
    pub(super) fn may_supply(&self, subject: Subject<'_>, literal: &Literal) -> bool {
        if Framing::of_prefix(subject.bytes).is_some_and(|prefix| prefix.is_compressed) {
            return true;
        }
        let rules = self.rules(subject.payload);
        let applies =
            |file: &&SchemaFile| file.topic.is_none() || file.topic.as_deref() == subject.topic;
        let files = rules.files.iter().filter(applies).filter_map(|file| file.schema);
        let framed = readings(subject, rules.framing(subject.topic)).ok();
        let named = match framed.and_then(|(framed, _)| framed).map(|it| self.registered(&it)) {
            // A missing schema could supply anything.
            Some(Some((Err(_), _))) => return true,
            Some(Some((Ok(schema), _))) => Some(schema),
            Some(None) => (files.clone().count() == 0).then_some(Schema::ProtobufWire),
            None => None,
        };
        files.chain(named).any(|schema| schema.may_supply(literal))
    }

    /// Whether [`Sources::decode`] may try an Avro or Protobuf schema.
    pub(super) fn has_binary_schema(&self, subject: Subject<'_>) -> bool {
        let is_binary = |schema: Schema| schema.format() != Format::Json;
        let rules = self.rules(subject.payload);
        let applies =
            |file: &&SchemaFile| file.topic.is_none() || file.topic.as_deref() == subject.topic;
        let registered = || {
            let (framed, _) = readings(subject, rules.framing(subject.topic)).ok()?;
            self.registered(&framed?)?.0.ok()
        };
        rules.files.iter().filter(applies).filter_map(|file| file.schema).any(is_binary)
            || self.has_registry() && registered().is_some_and(is_binary)
    }

    /// The schema and framing with which [`Sources::decode`] succeeds, if it succeeds with a schema.
    /// `None` if there is a choice.
    pub(super) fn only_candidate<'a>(
        &self,
        subject: Subject<'a>,
    ) -> Option<(Schema, Option<Framing<'a>>)> {
        let is_compressed = |prefix: Framing<'_>| prefix.is_compressed;
        if !self.has_schemas() || Framing::of_prefix(subject.bytes).is_some_and(is_compressed) {
            return None;
        }
        let rules = self.rules(subject.payload);
        let scope = rules.scope(subject.topic);
        let mut files = rules.files.iter().filter(|file| file.topic.as_deref() == scope);
        let (framed, bare) = readings(subject, rules.framing(subject.topic)).ok()?;
        let registered = framed.as_ref().and_then(|framed| self.registered(framed));
        let schema = match (registered, files.next(), files.next()) {
            (Some((schema, _)), None, _) => schema.ok()?,
            (None, Some(file), None) => {
                let has_both_readings = framed.is_some() && bare.is_some();
                file.schema
                    .filter(|it| !has_both_readings || !it.matches_unframed(subject.bytes))?
            }
            _ => return None,
        };
        Some((schema, framed.and_then(|framed| framed.framing)))
    }

    /// Chooses between the outcomes with and without a prefix, because data can start like one.
    fn likelier(&self, framed: Decoded, bare: Decoded, is_registered: bool) -> Decoded {
        let (is_framed, is_ambiguous) = match (&framed.data, &bare.data, framed.schema_id) {
            (Ok(_), Err(_), _) | (Ok(_), _, Some(SchemaId::Fingerprint(_))) => (true, false),
            (Ok(_), Ok(_), _) => (framed.cost() <= bare.cost(), true),
            (Err(_), Ok(_), _) => (false, false),
            (Err(_), Err(_), id) => {
                (is_registered || id.is_some_and(SchemaId::is_plausible), false)
            }
        };
        if is_ambiguous {
            self.has_met_ambiguity.store(true, Ordering::Relaxed);
        }
        let mut chosen = if is_framed { framed } else { bare };
        chosen.is_guess |= is_ambiguous;
        chosen
    }

    fn rules(&self, payload: Payload) -> &Rules {
        match payload {
            Payload::Key => &self.keys,
            Payload::Value => &self.values,
        }
    }

    /// The registry's schema, and whether the id may mean another; `None` if no registry can have it.
    fn registered(&self, reading: &FramedValue<'_>) -> Option<(Result<Schema, String>, bool)> {
        let registry = self.registry.as_ref()?;
        let (id, may_be_other) = match reading.framing?.id {
            id @ (SchemaId::Number(_) | SchemaId::Guid(_)) => (id, false),
            // Apicurio's compatible API takes a global id only in its legacy id mode.
            SchemaId::Long(id) if reading.is_stated || registry.is_apicurio() => {
                (SchemaId::Number(id), true)
            }
            _ => return None,
        };
        Some((registry.schema(id), may_be_other))
    }

    /// Decodes with the registry's schema.
    fn look_up(&self, reading: &FramedValue<'_>) -> Option<Decoded> {
        let (schema, may_be_other) = self.registered(reading)?;
        let decoded = match schema {
            Ok(schema) => reading.decode(schema, None),
            Err(why) => reading.failure(why),
        };
        let is_guess = match decoded.data {
            Ok(_) => may_be_other,
            Err(_) => reading.may_be_unframed() || may_be_other && decoded.has_schema,
        };
        Some(Decoded { is_guess, ..decoded })
    }
}

impl Rules {
    fn load(arguments: Arguments<'_>, all_schemas: &[&str]) -> Result<Rules, String> {
        let framing = |argument: &String| {
            let split = argument.split_once('=');
            let name = split.map_or(argument.as_str(), |(_, name)| name);
            match FramingKind::NAMES.iter().find(|(known, _)| *known == name) {
                Some(&(_, kind)) => Ok((split.map(|(topic, _)| topic.to_owned()), kind)),
                None => {
                    let names = FramingKind::NAMES.map(|(name, _)| name).join(", ");
                    Err(format!("unknown framing '{name}', expected one of: {names}"))
                }
            }
        };
        let files = arguments.schemas.iter();
        let files = files.map(|argument| SchemaFile::load(argument, all_schemas));
        let framings = arguments.framings.iter().map(framing);
        Ok(Rules {
            files: files.collect::<Result<_, _>>()?,
            framings: framings.collect::<Result<_, _>>()?,
        })
    }

    /// `topic` if it has schemas of its own; `None` selects those for all topics.
    fn scope<'t>(&self, topic: Option<&'t str>) -> Option<&'t str> {
        topic.filter(|_| self.files.iter().any(|file| file.topic.as_deref() == topic))
    }

    /// The last framing stated for `topic`, or else for all topics.
    fn framing(&self, topic: Option<&str>) -> Option<FramingKind> {
        let stated = |topic| {
            let mut framings = self.framings.iter();
            framings.rfind(|(own, _)| own.as_deref() == topic)
        };
        stated(topic).or_else(|| stated(None))?.1
    }

    /// The topics that have a rule; `None` stands for all others.
    fn topics(&self) -> Vec<Option<&str>> {
        let of_files = self.files.iter().map(|file| &file.topic);
        let all = of_files.chain(self.framings.iter().map(|(topic, _)| topic));
        let mut topics: Vec<_> = all.map(Option::as_deref).collect();
        topics.sort_unstable();
        topics.dedup();
        topics
    }
}

/// The possible readings with and without framing.
fn readings(
    subject: Subject<'_>,
    stated: Option<FramingKind>,
) -> Result<(Option<FramedValue<'_>>, Option<FramedValue<'_>>), String> {
    let reading = |framing, is_stated| Some(FramedValue::new(subject, framing, is_stated));
    let (in_header, prefix) = (subject.in_header, Framing::of_prefix(subject.bytes));
    Ok(match stated {
        None if in_header.is_some() => (reading(in_header, true), None),
        None => (prefix.and_then(|_| reading(prefix, false)), reading(None, false)),
        Some(FramingKind::None) => (None, reading(None, true)),
        Some(kind) => {
            let mut found = in_header.into_iter().chain(prefix);
            match found.find_map(|framing| framing.as_kind(kind)) {
                None => return Err(format!("expected {}", kind.describe())),
                framing => (reading(framing, true), None),
            }
        }
    })
}

/// The first success, or else the first failure, which is that of the most authoritative schema.
fn first_match(outcomes: impl Iterator<Item = Decoded>) -> Option<Decoded> {
    let mut failure = None;
    for decoded in outcomes {
        if decoded.data.is_ok() {
            return Some(decoded);
        }
        failure.get_or_insert(decoded);
    }
    failure
}
