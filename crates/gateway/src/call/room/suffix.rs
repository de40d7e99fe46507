//! Names the room of a single call so that no other node must be told of it.

use tandem_dispatch::{Attempt, has_unique_room, room_name};
use tandem_model::{DispatchRule, IdSuffix};
use tandem_rooms::Cluster;

/// How many random suffixes are tried to find a room name that this node owns. With three nodes, all fail for one call
/// in 400,000; with ten nodes, for one in 30. The room of such a call is reported like any other.
const MAX_DRAWS: usize = 32;

/// The random suffix of a call's room.
///
/// The owners of a name follow from the name alone, so this picks a suffix that makes this node the first of them.
/// Other nodes then find the room by asking this one, and the call causes no message between nodes.
pub(crate) fn local_room_suffix(
    cluster: &Cluster,
    rule: &DispatchRule,
    attempt: &Attempt<'_>,
) -> IdSuffix {
    let mut suffix = IdSuffix::from_random(rand::random());
    if !has_unique_room(rule) || !cluster.has_other_nodes() || !cluster.accepts_new_rooms() {
        return suffix;
    }
    for _ in 1..MAX_DRAWS {
        let is_local = |name| cluster.owns_room(&name);
        if room_name(rule, attempt, suffix).is_ok_and(is_local) {
            break;
        }
        suffix = IdSuffix::from_random(rand::random());
    }
    suffix
}
