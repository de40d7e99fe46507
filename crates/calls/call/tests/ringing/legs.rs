//! The ledger of all legs, of callers and of callees.
//!
//! A gateway ignores the order to end a call that is gone, and so hides a second one. The ledger does not: exactly one
//! party must take care of the end of each leg. That is its fork, its caller's gateway, or the room.

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Leg(usize);

/// The cause of each leg's end; `None` while it lasts.
#[derive(Default)]
pub(crate) struct Legs(Vec<Option<&'static str>>);

impl Legs {
    pub(crate) fn begin(&mut self) -> Leg {
        self.0.push(None);
        Leg(self.0.len() - 1)
    }

    pub(crate) fn end(&mut self, leg: Leg, cause: &'static str) {
        if let Some(first) = self.0[leg.0].replace(cause) {
            panic!("{leg:?} ends twice: by {first}, and by {cause}");
        }
    }

    pub(crate) fn has_ended(&self, leg: Leg) -> bool {
        self.0[leg.0].is_some()
    }

    pub(crate) fn assert_all_ended(&self) {
        let open = self.0.iter().position(Option::is_none).map(Leg);
        assert_eq!(open, None, "a leg never ends");
    }
}
