//! One account of what became of each produced record: whether it was stored, refused or is unknown,
//! and whether it was sent again. Counts, findings and the fates of errors all read it.

mod ledger;
mod possibly_lost;
mod sequences;

use foldhash::HashMap;

use super::{History, offsets::ClientKey};
use crate::protocol::schema::ApiKey;
pub(crate) use ledger::{Fates, WriteLedger};
pub(crate) use possibly_lost::PossiblyLost;

/// The accounts of all producers.
pub(crate) struct Writes<'a> {
    ledgers: HashMap<ClientKey<'a>, WriteLedger>,
    /// In time order.
    pub(crate) possibly_lost: Vec<PossiblyLost>,
}

impl<'a> Writes<'a> {
    pub(super) fn of(history: &History<'a>) -> Writes<'a> {
        let index = history.index;
        let counted = history.session.counting_once(index, &|_| true);
        let mut ledgers: HashMap<ClientKey<'a>, WriteLedger> = HashMap::default();
        let writes = index.exchanges_by_time().filter(|it| it.api_key() == ApiKey::PRODUCE);
        for write in writes.filter_map(&counted).filter(|it| it.request.is_some()) {
            ledgers.entry(ClientKey::of(index, &write)).or_default().add(history, &write);
        }
        for ack in &history.offsets().repeated_acks {
            let write = index.exchange(ack.at.n as usize);
            if let Some(ledger) = write.and_then(|it| ledgers.get_mut(&ClientKey::of(index, &it))) {
                ledger.add_repeated_ack(ack);
            }
        }
        ledgers.values_mut().for_each(|ledger| ledger.settle(history));
        Writes { possibly_lost: possibly_lost::find(history, &ledgers), ledgers }
    }

    pub(crate) fn of_client(&self, client: ClientKey<'a>) -> Option<&WriteLedger> {
        self.ledgers.get(&client)
    }
}
