use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};

use tandem_sip_proto::PeerName;
use tandem_tasks::lock;

/// The most names to remember. Beyond that, the oldest is forgotten; it gets another number when it is used again.
const KNOWN_NAMES: usize = 4096;

/// Assigns numbers to the host names expected in the TLS certificates of peers, so that a `Flow` needs no string.
/// A number is never reused, so that no peer is taken for another. Clones share the names.
#[derive(Clone, Default, Debug)]
pub(crate) struct PeerNames(Arc<Mutex<Known>>);

#[derive(Default, Debug)]
struct Known {
    by_number: BTreeMap<u32, Arc<str>>,
    by_name: HashMap<Arc<str>, u32>,
    last: u32,
}

impl PeerNames {
    /// The number of a name. `None` when all numbers are used up.
    pub(crate) fn number(&self, name: &str) -> Option<PeerName> {
        let name = name.to_ascii_lowercase();
        let mut known = lock(&self.0);
        if let Some(number) = known.by_name.get(&*name) {
            return Some(PeerName(*number));
        }
        let number = known.last.checked_add(1)?;
        if known.by_number.len() >= KNOWN_NAMES
            && let Some((_, oldest)) = known.by_number.pop_first()
        {
            known.by_name.remove(&oldest);
        }
        let name: Arc<str> = name.into();
        known.last = number;
        known.by_number.insert(number, Arc::clone(&name));
        known.by_name.insert(name, number);
        Some(PeerName(number))
    }

    /// The name for a number. `None` if it has been forgotten.
    pub(crate) fn name(&self, number: PeerName) -> Option<Arc<str>> {
        let known = lock(&self.0);
        known.by_number.get(&number.0).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_not_reused() {
        let names = PeerNames::default();
        let first = names.number("One.example").expect("numbers are left");
        assert_eq!(names.number("one.EXAMPLE"), Some(first));
        assert_eq!(names.name(first).as_deref(), Some("one.example"));
        for number in 0..KNOWN_NAMES {
            let other = names.number(&format!("{number}.example"));
            assert_ne!(other.expect("numbers are left"), first);
        }
        assert_eq!(names.name(first), None);
        assert_eq!(names.name(PeerName::NONE), None);
        assert_ne!(names.number("one.example"), Some(first));
    }
}
