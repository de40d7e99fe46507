use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};

use tandem_limits::Shares;
use tandem_model::ProjectId;
use tandem_sip_proto::PeerName;
use tandem_tasks::lock;

/// The most names to remember. Beyond that, the project with the most names loses its oldest, which
/// gets another number when it is used again.
const KNOWN_NAMES: usize = 4096;

/// Assigns numbers to the host names expected in the TLS certificates of peers, so that a `Flow` needs no string.
/// A number is never reused, so that no peer is taken for another. Clones share the names.
#[derive(Clone, Default, Debug)]
pub(crate) struct PeerNames(Arc<Mutex<Known>>);

#[derive(Default, Debug)]
struct Known {
    by_number: BTreeMap<u32, Arc<str>>,
    by_name: HashMap<Arc<str>, (u32, ProjectId)>,
    shares: Shares<u32, ProjectId>,
    last: u32,
}

impl Known {
    fn insert(&mut self, name: Arc<str>, project: ProjectId) -> Option<PeerName> {
        let number = self.last.checked_add(1)?;
        if self.by_number.len() >= KNOWN_NAMES
            && let Some((owner, oldest)) = self.shares.largest()
            && let Some(forgotten) = self.by_number.remove(&oldest)
        {
            self.shares.remove(owner, oldest);
            self.by_name.remove(&forgotten);
        }
        self.last = number;
        self.shares.insert(project, number);
        self.by_number.insert(number, Arc::clone(&name));
        self.by_name.insert(name, (number, project));
        Some(PeerName(number))
    }
}

impl PeerNames {
    /// The number of a name. `None` when all numbers are used up.
    pub(crate) fn number(&self, name: &str) -> Option<PeerName> {
        let name = name.to_ascii_lowercase();
        let mut known = lock(&self.0);
        if let Some((number, _)) = known.by_name.get(&*name) {
            return Some(PeerName(*number));
        }
        known.insert(name.into(), ProjectId::DEFAULT)
    }

    /// Counts a name for a project. A name that several projects use counts for the default project.
    pub(crate) fn claim(&self, name: &str, project: ProjectId) {
        let name = name.to_ascii_lowercase();
        let known = &mut *lock(&self.0);
        let Some((number, owner)) = known.by_name.get_mut(&*name) else {
            known.insert(name.into(), project);
            return;
        };
        if *owner != project && !owner.is_default() {
            known.shares.remove(*owner, *number);
            *owner = ProjectId::DEFAULT;
            known.shares.insert(*owner, *number);
        }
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

    #[test]
    fn names_of_one_project_displace_no_others() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let names = PeerNames::default();
        names.claim("carrier.example", bob);
        let anns = ["carrier.example", "pbx.example"].map(|name| {
            names.claim(name, ann);
            names.number(name).expect("numbers are left")
        });
        for number in 0..KNOWN_NAMES {
            names.claim(&format!("{number}.example"), bob);
        }
        assert!(anns.iter().all(|number| names.name(*number).is_some()));
    }
}
