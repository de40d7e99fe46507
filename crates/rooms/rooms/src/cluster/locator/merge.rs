//! Decides between two rooms with one name.
//!
//! Two nodes may each open the same name, as during a partition. In a *merge*, one room ends and its participants move
//! into the other. A room's *entry nodes* are the other nodes through which its participants are connected, and its
//! *residency* is the set of regions that its audio must not leave.

use super::view::{RoomNode, View};
use crate::instance::Instance;

/// Whether the participants of the room on `other_host` are to move into the room of this node.
///
/// The older room stays, because its agents know the conversation and its recordings run. But no call may end by a
/// merge, so both rooms stay while this one could not admit every participant of the other.
pub(super) fn absorbs(view: &View, own: &Instance, other_host: u64, other: &Instance) -> bool {
    let is_older = (own.created_at, view.own_id()) < (other.created_at, other_host);
    let arriving = || other.entry_nodes.iter().copied().chain([other_host]);
    // A node that is not known here has just joined the cluster, and there is no reason to doubt its link.
    let reaches_all = arriving().all(|id| view.node(id).is_none_or(RoomNode::is_reachable));
    let present = own.entry_nodes.iter().copied().chain([view.own_id()]);
    let keeps_residency = own
        .residency
        .intersection(&other.residency)
        .is_some_and(|common| {
            let mut all = present.chain(arriving());
            all.all(|id| view.is_inside(id, &common))
        });
    let participants = own.participants.saturating_add(other.participants);
    let has_space = own.max_participants == 0 || participants <= own.max_participants;
    is_older && reaches_all && keeps_residency && has_space
}

#[cfg(test)]
mod tests {
    use tandem_model::{Residency, Timestamp};

    use super::super::fixtures::{node, view, within};
    use super::super::view::RoomNodeState;
    use super::*;

    fn room(unix_nanos: u64) -> Instance {
        Instance {
            created_at: Timestamp { unix_nanos },
            residency: Residency::ANYWHERE,
            entry_nodes: Vec::new(),
            participants: 2,
            max_participants: 0,
        }
    }

    #[test]
    fn exactly_one_of_two_rooms_stays() {
        for [one, other] in [[1, 2], [2, 1], [1, 1]] {
            let first = absorbs(&view(11, &[11, 21]), &room(one), 21, &room(other));
            let second = absorbs(&view(21, &[11, 21]), &room(other), 11, &room(one));
            assert_eq!(first, one <= other);
            assert_ne!(first, second);
        }
    }

    #[test]
    fn unreachable_gateway_prevents_a_merge() {
        let silent = RoomNode {
            state: RoomNodeState::Silent,
            ..node(31)
        };
        let view = View::new(11, vec![node(11), node(21), silent], false);
        let other = Instance {
            entry_nodes: vec![31],
            ..room(2)
        };
        assert!(!absorbs(&view, &room(1), 21, &other));
    }

    #[test]
    fn residency_of_either_room_prevents_a_merge() {
        let view = view(11, &[11, 12, 21]);
        let bound = |unix_nanos, region| Instance {
            residency: within(&[region]),
            ..room(unix_nanos)
        };
        let with_far_caller = Instance {
            entry_nodes: vec![21],
            ..room(1)
        };
        assert!(absorbs(&view, &room(1), 12, &bound(2, 1)));
        assert!(!absorbs(&view, &room(1), 21, &bound(2, 2)));
        assert!(!absorbs(&view, &bound(1, 1), 21, &room(2)));
        assert!(!absorbs(&view, &with_far_caller, 12, &bound(2, 1)));
    }

    #[test]
    fn full_room_absorbs_nobody() {
        for (max_participants, fits) in [(3, false), (4, true)] {
            let own = Instance {
                max_participants,
                ..room(1)
            };
            assert_eq!(absorbs(&view(11, &[11, 12]), &own, 12, &room(2)), fits);
        }
    }
}
