//! [`Part`]: the one way in which a call wakes, saves and restores a piece of its state.

use std::time::Instant;

use tandem_call::Input;

use super::PartContext;
use crate::saved_call::{SavedCall, SavedParts};

/// State of a call that has a timer, or survives a failover. It begins with its `Default`.
///
/// A line in the table of [`Parts`](super::Parts) makes the call use all of these methods. A part that is not saved says
/// why where it is defined.
pub(super) trait Part {
    /// The call is confirmed, has passed its PIN, and is in its room. This happens again when the room or the call has
    /// moved. A restored timer should wait for it: until then the call has no participant, and may not be this
    /// process's to act in.
    fn handle_active(&mut self, _now: Instant) {}

    /// When [`Self::handle_timeout`] has work to do.
    fn poll_timeout(&self) -> Option<Instant> {
        None
    }

    /// Does what is due, which may be nothing: each deadline of a call wakes all parts. Returns an input for the call's
    /// state machine.
    fn handle_timeout(&mut self, _call: &mut PartContext<'_>) -> Option<Input> {
        None
    }

    /// Writes this part's fields of the copy. An `Instant` means nothing in another process, so a deadline is saved as
    /// its distance from `began`, the start of the call.
    fn save(&self, _saved: &mut SavedParts, _began: Instant) {}

    /// Reads the copy of another process, whose release may lack this part's fields. `began` is the start of the call by
    /// the clock of this process.
    fn restore(&mut self, _saved: &SavedCall, _began: Instant) {}
}

/// Declares a struct of parts, and the iterators over them, so that no list can lack one.
macro_rules! parts {
    ($(#[$doc:meta])* struct $name:ident { $($(#[$field_doc:meta])* $field:ident: $part:ty,)* }) => {
        $(#[$doc])*
        #[derive(Default)]
        struct $name {
            $($(#[$field_doc])* $field: $part,)*
        }

        impl $name {
            fn iter(&self) -> impl Iterator<Item = &dyn $crate::call::part::Part> {
                [$(&self.$field as &dyn $crate::call::part::Part),*].into_iter()
            }

            fn iter_mut(&mut self) -> impl Iterator<Item = &mut dyn $crate::call::part::Part> {
                [$(&mut self.$field as &mut dyn $crate::call::part::Part),*].into_iter()
            }
        }
    };
}

pub(super) use parts;
