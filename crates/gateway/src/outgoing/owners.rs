use crate::live::Slot;

/// The owner of a call's requests in the SIP stack. Its upper half is the slot's version, which is always odd. Other
/// requests have even upper halves, and 0 means no owner.
pub(crate) fn owner(slot: Slot) -> u64 {
    slot.number()
}

pub(crate) fn slot_of(owner: u64) -> Option<Slot> {
    let is_of_call = (owner >> 32) % 2 == 1;
    is_of_call.then(|| Slot::of(owner))
}
