//! The key of a call in the table of its SIP thread.

use slotmap::{Key as _, KeyData, new_key_type};

new_key_type! {
    /// Identifies a call on this gateway, also in events of other threads. It never refers to a later call.
    pub struct Slot;
}

impl Slot {
    /// The slot with this number.
    #[must_use]
    pub fn of(number: u64) -> Self {
        KeyData::from_ffi(number).into()
    }

    /// The number of the slot in tokens of SIP requests and in events of media legs.
    pub(crate) fn number(self) -> u64 {
        self.data().as_ffi()
    }
}
