//! Names the room of a single call so that no other node must be told of it.

use tandem_dispatch::{Attempt, has_unique_room, room_name};
use tandem_model::{DispatchRule, IdSuffix};
use tandem_rooms::Cluster;

/// The random suffix of a call's room.
///
/// The nodes that are asked where a room is follow from its name alone, so this picks a suffix that makes this node the
/// first of them. Other nodes then find the room by asking this one, and the call causes no message between nodes.
pub(crate) fn local_room_suffix(
    cluster: &Cluster,
    rule: &DispatchRule,
    attempt: &Attempt<'_>,
) -> IdSuffix {
    let draw = || IdSuffix::from_random(rand::random());
    if !has_unique_room(rule) {
        return draw();
    }
    cluster.draw_local(draw, |suffix| room_name(rule, attempt, *suffix).ok())
}
