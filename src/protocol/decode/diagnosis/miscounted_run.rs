//! Diagnoses a batch that was copied by hand with one byte more or fewer in a run of equal bytes, such
//! as the 14 bytes `ff` of its producer fields. Only a matching CRC proves that.

use super::{Case, Fix, Repair, text_mode::verified_len};
use crate::protocol::decode::edit::{Edit, EditEffect};
use crate::protocol::event::n_bytes;
use crate::protocol::records::{
    BATCH_HEADER_LEN, BatchHeader, MAGIC_AT, declared_len, has_valid_checksum,
};

/// Nobody copies more by hand, and each run costs a checksum of the whole batch.
const MAX_LEN: usize = 16 << 10;

/// How a run differs from the original.
#[derive(Clone, Copy)]
enum Miscount {
    OneMore,
    OneFewer,
}

impl Miscount {
    /// The miscount that leaves `found` bytes in place of `declared`.
    fn of(found: usize, declared: usize) -> Option<Miscount> {
        match found.checked_signed_diff(declared)? {
            1 => Some(Miscount::OneMore),
            -1 => Some(Miscount::OneFewer),
            _ => None,
        }
    }
}

/// Checks the first of the batches in `bytes` that has a wrong CRC, if its length is off by one.
pub(super) fn diagnose_records(bytes: &[u8]) -> Option<Repair> {
    let start = verified_len(bytes);
    let rest = bytes.get(start..)?;
    let declared = declared_len(rest)?;
    let is_end = |&at: &usize| at == rest.len() || rest.get(at..).is_some_and(starts_batch);
    let mut ends = [declared + 1, declared.checked_sub(1)?].into_iter().filter(is_end);
    let repair = ends.find_map(|end| in_batch(rest, Miscount::of(end, declared)?))?;
    Some(repair.shifted(start))
}

impl Case<'_> {
    /// Checks the batches of a message whose size is off by one, which a captured message never is.
    pub(super) fn miscounted_run(&self) -> Option<Repair> {
        if self.start != 4 || self.bytes.len() > MAX_LEN {
            return None;
        }
        let size = usize::try_from(self.size()?).ok()?;
        let miscount = Miscount::of(self.bytes.len() - 4, size)?;
        let found = (0..self.bytes.len())
            .find_map(|at| Some(in_batch(self.bytes.get(at..)?, miscount)?.shifted(at)))?;
        self.restored(&Edit::apply(&found.fix.as_ref()?.edits, self.bytes)?)?;
        Some(found)
    }
}

fn starts_batch(bytes: &[u8]) -> bool {
    bytes.get(MAGIC_AT) == Some(&2)
}

/// Finds the run after the magic byte whose correction gives the first batch of `bytes` its CRC.
fn in_batch(bytes: &[u8], miscount: Miscount) -> Option<Repair> {
    let declared = declared_len(bytes).filter(|len| (BATCH_HEADER_LEN..=MAX_LEN).contains(len))?;
    let batch = bytes.get(
        ..match miscount {
            Miscount::OneMore => declared + 1,
            Miscount::OneFewer => declared - 1,
        },
    )?;
    if !starts_batch(batch) || batch.get(..declared).is_some_and(has_valid_checksum) {
        return None;
    }
    let mut end = MAGIC_AT + 1;
    batch.get(end..)?.chunk_by(|one, next| one == next).find_map(|run| {
        let (start, &byte) = (end, run.first()?);
        end += run.len();
        let (edit, expected) = match miscount {
            Miscount::OneMore => (Edit::new(end - 1..end, []), run.len() - 1),
            Miscount::OneFewer => (Edit::new(end..end, [byte]), run.len() + 1),
        };
        let edit = Edit { effect: EditEffect::Restores, ..edit };
        let restored = Edit::apply(std::slice::from_ref(&edit), batch)?;
        // Without its only byte, it would not be a run.
        let is_proven = expected > 0 && BatchHeader::of(&restored)?.crc_matches(&restored);
        is_proven.then(|| {
            let message = format!(
                "this run of {byte:02x} has {}, expected {expected}: the CRC then matches, so the \
                 copy is miscounted and the encoder is right",
                n_bytes(run.len() as u64)
            );
            Repair::new(start..end, message).with_fixes([Fix::of([edit])])
        })
    })
}
