//! The commands that replace the cluster's certificate authority (CA), and that record the keys of nodes.
//!
//! A *rotation* replaces the authority in three steps. After `Announce`, nodes also accept the next authority. After
//! `Activate`, that one signs. After `Finish`, the former one is no longer accepted. A *pin* records the public key
//! with which a node may ask for certificates.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Authorities, Authority, Fingerprint, Pin, Rotation, TrustEvent, TrustState};

/// A requested change of the [`TrustState`].
///
/// A command that no longer fits the state changes nothing, and is not refused. So a leader can repeat each step of a
/// rotation, and must read the result from the state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TrustCommand {
    /// Starts anew, with one authority and one voter: in a new cluster, and after a restore.
    Found {
        /// The authority.
        authority: Authority,
        /// The only member.
        node: u64,
        /// Its key.
        key: Fingerprint,
    },
    /// Begins a rotation, unless one is under way.
    Announce {
        /// The next authority.
        authority: Authority,
        /// An announced authority whose key is lost, and which this one replaces.
        instead_of: Option<Fingerprint>,
    },
    /// Lets the announced authority sign.
    Activate(Fingerprint),
    /// Ends a rotation: only the active authority is accepted from now on.
    Finish {
        /// The active authority.
        authority: Fingerprint,
        /// The present members. The old keys of other nodes are forgotten.
        members: BTreeSet<u64>,
    },
    /// Sets the key of a node.
    Pin {
        /// The node.
        node: u64,
        /// Its new pin.
        pin: Pin,
        /// The pin that it must have now, so that only one of two requests with the same old key succeeds.
        expected: Option<Pin>,
    },
}

impl TrustCommand {
    pub(crate) fn events(&self, state: &TrustState) -> Vec<TrustEvent> {
        let present = &**state.authorities();
        match self {
            Self::Found {
                authority,
                node,
                key,
            } => found(state, authority, *node, *key),
            Self::Announce {
                authority,
                instead_of,
            } => Vec::from_iter(announce(present, authority, *instead_of)),
            Self::Activate(id) => Vec::from_iter(activate(present, *id)),
            Self::Finish { authority, members } => finish(state, *authority, members),
            Self::Pin {
                node,
                pin,
                expected,
            } => {
                let is_current = state.pin(*node) == *expected;
                Vec::from_iter(is_current.then_some(TrustEvent::KeyPinned(*node, *pin)))
            }
        }
    }
}

fn found(
    state: &TrustState,
    authority: &Authority,
    node: u64,
    key: Fingerprint,
) -> Vec<TrustEvent> {
    let authorities = Authorities {
        active: Some(authority.clone()),
        ..Authorities::default()
    };
    let mut events = vec![set(state.authorities(), authorities)];
    events.extend(state.pins().map(|(old, _)| TrustEvent::KeyUnpinned(old)));
    let pin = Pin::first(key, true, authority.id);
    events.push(TrustEvent::KeyPinned(node, pin));
    events
}

fn announce(
    present: &Authorities,
    authority: &Authority,
    instead_of: Option<Fingerprint>,
) -> Option<TrustEvent> {
    let announced = present.next.as_ref().map(|next| next.id);
    if announced != instead_of || present.rotation() == Some(Rotation::Reissuing) {
        return None;
    }
    let authorities = Authorities {
        next: Some(authority.clone()),
        replaces_files: present.accepts_files(),
        ..present.clone()
    };
    Some(set(present, authorities))
}

fn activate(present: &Authorities, id: Fingerprint) -> Option<TrustEvent> {
    let next = present.next.clone().filter(|next| next.id == id)?;
    let authorities = Authorities {
        active: Some(next),
        next: None,
        former: present.active.clone(),
        ..present.clone()
    };
    Some(set(present, authorities))
}

fn finish(state: &TrustState, active: Fingerprint, members: &BTreeSet<u64>) -> Vec<TrustEvent> {
    let present = state.authorities();
    if present.rotation() != Some(Rotation::Reissuing) || present.active_id() != Some(active) {
        return Vec::new();
    }
    let authorities = Authorities {
        active: present.active.clone(),
        ..Authorities::default()
    };
    // A node with a new pin may be joining right now, and become a member in a moment.
    let gone = state
        .pins()
        .filter(|(node, pin)| !members.contains(node) && pin.authority != Some(active));
    let mut events = vec![set(present, authorities)];
    events.extend(gone.map(|(node, _)| TrustEvent::KeyUnpinned(node)));
    events
}

fn set(present: &Authorities, wanted: Authorities) -> TrustEvent {
    TrustEvent::AuthoritiesSet(Arc::new(Authorities {
        epoch: present.epoch + 1,
        ..wanted
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(number: u8) -> Fingerprint {
        Fingerprint([number; 32])
    }

    fn announce(number: u8, instead_of: Option<u8>) -> TrustCommand {
        let authority = Authority {
            id: id(number),
            certificate: String::new(),
            lineage: Vec::new(),
        };
        TrustCommand::Announce {
            authority,
            instead_of: instead_of.map(id),
        }
    }

    fn finish(number: u8) -> TrustCommand {
        TrustCommand::Finish {
            authority: id(number),
            members: BTreeSet::from([1]),
        }
    }

    fn pin(node: u64, key: u8, expected: Option<Pin>) -> TrustCommand {
        TrustCommand::Pin {
            node,
            pin: Pin::first(id(key), false, id(1)),
            expected,
        }
    }

    /// Returns whether the command has changed the state.
    fn run(state: &mut TrustState, command: &TrustCommand) -> bool {
        let events = command.events(state);
        events.iter().for_each(|event| state.fold(event));
        !events.is_empty()
    }

    #[test]
    fn each_step_of_a_rotation_happens_once_and_in_order() {
        let mut state = TrustState::default();
        for number in [1, 2] {
            let activate = TrustCommand::Activate(id(number));
            assert!(!run(&mut state, &activate));
            assert!(run(&mut state, &announce(number, None)));
            assert!(!run(&mut state, &announce(9, None)));
            assert!(!run(&mut state, &finish(number)));
            assert!(run(&mut state, &activate));
            assert!(!run(&mut state, &announce(9, None)));
            assert_eq!(state.authorities().accepts_files(), number == 1);
            assert!(state.authorities().trusts(id(1)));
            assert!(run(&mut state, &finish(number)));
            assert!(!run(&mut state, &finish(number)));
        }
        assert!(!state.authorities().trusts(id(1)));
        assert!(!state.authorities().accepts_files());
    }

    #[test]
    fn lost_authority_is_replaced() {
        let mut state = TrustState::default();
        run(&mut state, &announce(1, None));
        assert!(run(&mut state, &announce(2, Some(1))));
        assert!(!run(&mut state, &TrustCommand::Activate(id(1))));
        assert!(state.authorities().accepts_files());
    }

    #[test]
    fn key_is_replaced_once() {
        let mut state = TrustState::default();
        run(&mut state, &pin(1, 10, None));
        let old = state.pin(1);
        assert!(run(&mut state, &pin(1, 11, old)));
        assert!(!run(&mut state, &pin(1, 12, old)));
    }

    #[test]
    fn rotation_forgets_only_former_members() {
        let mut state = TrustState::default();
        run(&mut state, &pin(1, 10, None));
        run(&mut state, &pin(2, 20, None));
        run(&mut state, &announce(2, None));
        run(&mut state, &TrustCommand::Activate(id(2)));
        run(&mut state, &finish(2));
        assert!(state.pin(1).is_some());
        assert_eq!(state.pin(2), None);
    }
}
