//! What the number in a field measures, which decides the values that it is likely to have.

use super::{FieldPlan, TypePlan};
use crate::protocol::event::{Meaning, Names, Role, Section};

/// Refines the [`Role`] and [`Meaning`] of an integer field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Quantity {
    Flag,
    Choice,
    CorrelationId,
    ErrorCode,
    Throttle,
    ApiKey,
    MinVersion,
    MaxVersion,
    Partition,
    BrokerId,
    Port,
    /// A bit set of ACL operations.
    Operations,
    Time,
    /// A duration or a size, which people usually configure.
    Setting,
    /// An id that the broker picks at random.
    SessionId,
    /// An offset, or another int64 that only grows.
    Offset,
    /// An epoch, a generation or a count.
    Counter,
}

impl FieldPlan {
    pub(crate) fn quantity(&self) -> Quantity {
        let name = self.field.name.as_str();
        match (self.node.role, self.node.meaning, &self.ty) {
            (_, _, TypePlan::Bool) => Quantity::Flag,
            (Role::ErrorCode, ..) => Quantity::ErrorCode,
            (Role::Throttle, ..) => Quantity::Throttle,
            (Role::ApiKey, ..) => Quantity::ApiKey,
            (Role::Partition, ..) => Quantity::Partition,
            (Role::BrokerId, ..) => Quantity::BrokerId,
            (Role::Port, ..) => Quantity::Port,
            (_, Meaning::Choice(_), _) | (_, _, TypePlan::Int8) => Quantity::Choice,
            (_, Meaning::Bits(_), _) => Quantity::Operations,
            (_, Meaning::Time(_), _) => Quantity::Time,
            (_, Meaning::Duration(_) | Meaning::Size(_), _) => Quantity::Setting,
            (_, Meaning::Number(Names::FetchSession), _) => Quantity::SessionId,
            (_, _, TypePlan::Int64) => Quantity::Offset,
            (_, _, TypePlan::Int32) if self.node.section == Section::Header => {
                Quantity::CorrelationId
            }
            _ => match name {
                "SubscriptionId" => Quantity::SessionId,
                "MaxRecords" | "BatchSize" | "ResponsePartitionLimit" | "Iterations" => {
                    Quantity::Setting
                }
                "MinVersion" | "MinVersionLevel" | "MinSupportedVersion" => Quantity::MinVersion,
                "MaxVersion" | "MaxVersionLevel" | "MaxSupportedVersion" => Quantity::MaxVersion,
                _ => Quantity::Counter,
            },
        }
    }
}
