//! Tells failover which calls hear their peers, so that it notices when this gateway loses its network path to a carrier.

use std::time::Instant;

use tandem_dispatch::carrier_paths::{Suspicion, Symptom};
use tandem_failover_io::{Ownership, Reception};
use tandem_model::CallId;

use super::{CallFailover, is_floating};
use crate::call::SipSession;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::services::Services;
use crate::trunks::path_probes::server_of;

/// Reports that the audio of a call has stopped, if that is a surprise. The call's history must not have the stop yet.
pub(super) fn report_stall(call: &mut SipSession<'_>, node: LocalNode<'_>, now: Instant) {
    // The loopback has no path to lose.
    if !call.failover.peer_media.is_reliable(now) || call.media.local().ip().is_loopback() {
        return;
    }
    tracing::debug!(call = %call.id, "the steady audio of a call has stopped");
    report_silence(call, Symptom::NoAudio, node);
    // The audio at a floating address stops whenever that moves, so it justifies no trial.
    if !is_floating(call.media, node.config) {
        node.services.replication.handle_stall(call.id);
    }
}

/// Has the path to the peer of an answered call checked.
pub(in crate::call) fn report_silence(
    call: &mut SipSession<'_>,
    symptom: Symptom,
    node: LocalNode<'_>,
) {
    if let Some(suspicion) = suspicion(call, symptom, node) {
        node.services.outbound.carriers().suspect(suspicion);
    }
}

/// `None` for a registered phone, whose NAT lets no other gateway's OPTIONS in.
fn suspicion(
    call: &mut SipSession<'_>,
    symptom: Symptom,
    node: LocalNode<'_>,
) -> Option<Suspicion> {
    let dial = call.side.request().map(|request| &request.dial);
    if call.info.account.is_some() || dial.is_some_and(|dial| dial.phones.is_some()) {
        return None;
    }
    let trunk = dial.and_then(|dial| dial.trunk_id.clone());
    let flow = call.side.dialog()?.request_flow();
    Some(Suspicion {
        server: server_of(flow, node.resolver?.locals())?,
        symptom,
        project: call.id.project(),
        trunk,
        is_floating: is_floating(call.media, node.config),
    })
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
