//! Fields that Kafka has renamed. JSON output, filters, columns and `encode` know both names,
//! whichever of the two the loaded definition uses.

use std::ops::RangeInclusive;

use super::Plan;

/// A renamed top-level field of a message.
#[derive(Debug)]
pub(crate) struct Rename {
    message: &'static str,
    /// In other versions the former name may belong to a different field.
    versions: RangeInclusive<i16>,
    pub(crate) former: &'static str,
    pub(crate) current: &'static str,
}

const RENAMES: &[Rename] = &[
    Rename {
        message: "StreamsGroupHeartbeatResponse",
        versions: 0..=0,
        former: "AcceptableRecoveryLag",
        current: "AcceptableRecoveryLagLegacy",
    },
    Rename {
        message: "TxnOffsetCommitRequest",
        versions: 3..=i16::MAX,
        former: "GenerationId",
        current: "GenerationIdOrMemberEpoch",
    },
];

impl Rename {
    /// The renames in any version of `message`.
    pub(crate) fn of(message: &str) -> impl Iterator<Item = &'static Rename> {
        RENAMES.iter().filter(move |rename| rename.message == message)
    }

    /// The renames in one version of `message`.
    pub(crate) fn in_version(message: &str, version: i16) -> impl Iterator<Item = &'static Rename> {
        Rename::of(message).filter(move |rename| rename.versions.contains(&version))
    }

    /// The other name of the field, if `name` is one of the two.
    pub(crate) fn alias(&self, name: &str) -> Option<&'static str> {
        match name {
            _ if name == self.former => Some(self.current),
            _ if name == self.current => Some(self.former),
            _ => None,
        }
    }
}

impl Plan {
    /// The definition's name for the top-level field that `name` refers to.
    pub(crate) fn field_name(&self, name: &str) -> Option<&'static str> {
        let alias =
            Rename::in_version(self.name, self.version).find_map(|rename| rename.alias(name));
        let tagged = self.body.tagged.iter().map(|(_, field)| field);
        let fields = self.body.fields.iter().chain(tagged);
        fields.map(|field| field.node.name).find(|&known| known == name || Some(known) == alias)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::Catalogue;

    #[test]
    fn former_names_resolve_only_in_their_versions() {
        let catalogue = Catalogue::current();
        for rename in RENAMES {
            let definition = catalogue.definition(rename.message).unwrap().unwrap();
            for version in definition.ever.iter() {
                let plan = catalogue.plan(rename.message, version).unwrap();
                assert_eq!(
                    plan.field_name(rename.former) == Some(rename.current),
                    rename.versions.contains(&version),
                    "{rename:?} {version}"
                );
            }
        }
    }
}
