//! Records the producer epochs that brokers granted and rejected for one transactional id.
//!
//! For example, a producer writes at epoch 0, and a second instance gets epoch 2 from
//! InitProducerId. A request that is then rejected at epoch 0 was fenced by the second instance.

use std::collections::HashMap;

use crate::protocol::schema::{
    ApiKey,
    error_codes::{INVALID_PRODUCER_EPOCH, PRODUCER_FENCED},
};
use crate::source::session::Exchange;

/// A producer id and its epoch, as a message states them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ProducerIdAndEpoch {
    pub(crate) id: i64,
    pub(crate) epoch: i64,
}

impl ProducerIdAndEpoch {
    /// What a producer sends before it has a producer id.
    pub(super) const NONE: Self = Self { id: -1, epoch: -1 };

    pub(crate) fn is_valid(self) -> bool {
        self.id >= 0
    }
}

/// The epochs that were granted and rejected for one transactional id.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Epochs {
    pub(crate) rejections: Vec<EpochRejection>,
    /// The numbers of the exchanges in which a partition leader had the coordinator verify a
    /// producer's transaction (KIP-890), and the coordinator rejected the epoch.
    pub(crate) failed_verifications: Vec<u32>,
    /// The producers that initialised the transactional id, in order of their first attempt.
    instances: Vec<ProducerInstance>,
    /// When each epoch was last used in an EndTxn or InitProducerId request that succeeded.
    last_accepted: HashMap<ProducerIdAndEpoch, i64>,
    /// When each epoch was first rejected with a fatal error.
    first_fatal: HashMap<ProducerIdAndEpoch, i64>,
    /// By connection, when a new producer that still waits for its epoch first asked for it.
    first_attempts: HashMap<u32, i64>,
}

/// A producer's request that got INVALID_PRODUCER_EPOCH or PRODUCER_FENCED.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct EpochRejection {
    pub(crate) n: u32,
    pub(crate) api: ApiKey,
    pub(crate) code: i16,
    pub(crate) producer: ProducerIdAndEpoch,
    sent: i64,
    answered: i64,
}

/// A newly started producer, to which InitProducerId granted an epoch in exchange `n`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ProducerInstance {
    pub(crate) n: u32,
    pub(crate) producer: ProducerIdAndEpoch,
    /// When the producer first sent InitProducerId. Even an attempt that gets
    /// CONCURRENT_TRANSACTIONS fences an older producer with an open transaction.
    first_attempt: i64,
}

impl Epochs {
    /// The producer with a higher epoch that had started by the time a request was rejected. One that
    /// started after the epoch's first fatal error only replaced its holder.
    pub(crate) fn fenced_by(&self, rejection: &EpochRejection) -> Option<&ProducerInstance> {
        let first_fatal = self.first_fatal.get(&rejection.producer).copied();
        let ended = rejection.answered.min(first_fatal.unwrap_or(i64::MAX));
        let n_started = self.instances.partition_point(|instance| instance.first_attempt <= ended);
        self.instances.get(n_started.checked_sub(1)?).filter(|latest| {
            latest.producer.id == rejection.producer.id
                && latest.producer.epoch > rejection.producer.epoch
        })
    }

    /// Whether a rejection ends the producer: its error is fatal, and the coordinator accepts no
    /// later abort or epoch bump at the rejected epoch.
    pub(crate) fn is_fatal(&self, rejection: &EpochRejection) -> bool {
        is_fatal_error(rejection.api, rejection.code)
            && self.last_accepted.get(&rejection.producer).is_none_or(|&time| time < rejection.sent)
    }

    /// Records a rejection if one of a response's error codes concerns the producer's epoch.
    pub(super) fn add_errors(
        &mut self,
        exchange: &Exchange,
        producer: ProducerIdAndEpoch,
        codes: &[i16],
    ) {
        let code = codes.iter().copied().find(|&code| is_epoch_error(code));
        let Some((code, response)) = code.zip(exchange.response) else {
            return;
        };
        if is_verification(exchange) {
            self.failed_verifications.push(exchange.n);
            return;
        }
        self.rejections.push(EpochRejection {
            n: exchange.n,
            api: exchange.api_key(),
            code,
            producer,
            sent: exchange.time(),
            answered: response.time,
        });
    }

    /// Records that the coordinator accepted an epoch in EndTxn or InitProducerId.
    pub(super) fn add_accepted(&mut self, exchange: &Exchange, producer: ProducerIdAndEpoch) {
        self.last_accepted.insert(producer, exchange.time());
    }

    /// Records that a new producer must repeat InitProducerId, because the coordinator is still
    /// ending the transaction of its predecessor.
    pub(super) fn add_attempt(&mut self, exchange: &Exchange) {
        self.first_attempts.entry(exchange.connection).or_insert(exchange.time());
    }

    pub(super) fn add_instance(&mut self, exchange: &Exchange, producer: ProducerIdAndEpoch) {
        let first_attempt =
            self.first_attempts.remove(&exchange.connection).unwrap_or(exchange.time());
        self.instances.push(ProducerInstance { n: exchange.n, producer, first_attempt });
    }

    pub(super) fn finish(&mut self) {
        self.instances.sort_by_key(|instance| instance.first_attempt);
        let mut first_fatal = HashMap::new();
        for rejection in self.rejections.iter().filter(|rejection| self.is_fatal(rejection)) {
            // TCP can deliver the answer to an earlier request last.
            let earliest = first_fatal.entry(rejection.producer).or_insert(rejection.answered);
            *earliest = rejection.answered.min(*earliest);
        }
        self.first_fatal = first_fatal;
    }
}

pub(crate) fn is_epoch_error(code: i16) -> bool {
    matches!(code, INVALID_PRODUCER_EPOCH | PRODUCER_FENCED)
}

/// Whether an error fences the producer. A transaction timeout also bumps the epoch: Produce then
/// fails with INVALID_PRODUCER_EPOCH, and the producer may abort and continue.
pub(super) fn is_fatal_error(api: ApiKey, code: i16) -> bool {
    code == PRODUCER_FENCED || code == INVALID_PRODUCER_EPOCH && api != ApiKey::PRODUCE
}

/// Whether an exchange is AddPartitionsToTxn from version 4, which a broker sends on a producer's
/// behalf (KIP-890). The broker passes either epoch error on as INVALID_PRODUCER_EPOCH.
pub(super) fn is_verification(exchange: &Exchange) -> bool {
    exchange.api_key() == ApiKey::ADD_PARTITIONS_TO_TXN && matches!(exchange.api, Some((_, 4..)))
}
