//! Tells failover which calls hear their peers, so that it notices when this gateway loses its network path to a carrier.

use std::time::Instant;

use tandem_failover_io::{Ownership, Reception};
use tandem_model::CallId;

use super::{CallFailover, is_floating};
use crate::call::SipSession;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::services::Services;

/// Reports that the audio of a call has stopped, if that is a surprise. The call's history must not have the stop yet.
pub(super) fn report_stall(call: &SipSession<'_>, node: LocalNode<'_>, now: Instant) {
    // The audio at a floating address stops whenever that moves, and the loopback has no path to lose.
    if call.failover.peer_media.is_reliable(now)
        && !is_floating(call.media, node.config)
        && !call.media.local().ip().is_loopback()
    {
        tracing::debug!(call = %call.id, "the steady audio of a call has stopped");
        node.services.replication.handle_stall(call.id);
    }
}

pub(super) fn reception(
    call: &CallId,
    failover: &CallFailover,
    media: &CallMedia,
    services: &Services,
) -> Reception {
    let audio = &failover.peer_media;
    if audio.is_flowing() {
        return Reception::Flowing;
    }
    // After a pause or a partition of this node, the peer may be talking to a standby.
    if audio.is_stalled()
        && media.is_two_way()
        && failover.ownership(call, services) == Ownership::Certain
    {
        Reception::Stalled
    } else {
        Reception::NotExpected
    }
}
