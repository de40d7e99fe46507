//! The gateway's side of one among several calls that ring for one answer.

use std::time::Instant;

use tandem_call::Input;
use tandem_coordination::outbound::{Dial, PlacedCall, Settlement};
use tandem_coordination::phones::{Binding, PhoneRegistry};
use tandem_model::{CallId, ParticipantSid};
use tandem_sip_io::Resolver;
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Endpoint, Flow, ForkTarget};
use tokio::sync::oneshot;

use crate::gateway::Gateway;
use crate::headers;
use crate::live::{Side, Slot};

/// The contacts of a call that this gateway can reach; none for a call over a trunk. Sets the host in From and To to
/// this gateway, so that phones can call back.
pub(crate) async fn fork_targets(
    dial: &mut Dial,
    registry: &PhoneRegistry,
    own_node: u64,
    resolver: &Resolver,
) -> Vec<ForkTarget> {
    let mut targets = Vec::new();
    let Some(phones) = &dial.phones else {
        return targets;
    };
    let mut bindings = registry.bindings(&phones.account);
    bindings.retain(|binding| phones.bindings.contains(&binding.key()));
    for binding in bindings {
        let flow = match binding.node == own_node {
            true => Some(Flow {
                peer: binding.target(),
                ..binding.flow.to_flow()
            }),
            false => direct_flow(&binding, resolver).await,
        };
        targets.extend(flow.map(|flow| ForkTarget {
            uri: binding.uri().into(),
            path: binding.path().into(),
            flow,
        }));
    }
    if let Some(first) = targets.first() {
        dial.trunk.address = first.flow.advertised.to_string().into();
        dial.trunk.from_host = dial.trunk.address.clone();
    }
    targets
}

/// A new flow to a phone whose own gateway cannot call it. Browsers accept no connections.
async fn direct_flow(binding: &Binding, resolver: &Resolver) -> Option<Flow> {
    let transport = Some(binding.flow.transport).filter(|one| !one.is_websocket())?;
    let destination = Destination {
        host: binding.target().ip().to_string(),
        port: Some(binding.target().port()),
        transport: Some(transport),
        is_secure: transport.is_secure(),
    };
    let (reply, found) = oneshot::channel();
    // The requester may have disconnected.
    resolver.look_up(destination, |flows| drop(reply.send(flows)));
    found.await.ok()?.ok()?.first().copied()
}

impl Gateway {
    /// Reports the answer or the refusal of a branch to its requester.
    pub(crate) fn report_outcome(&mut self, slot: Slot) {
        if let Some(call) = self.calls.get_mut(slot)
            && let Side::Outbound(outbound) = &mut call.side
        {
            match outbound.failure.take() {
                Some(why) => outbound.requester.report_failed(why),
                None => outbound.requester.report_answered(),
            }
        }
    }

    pub(super) fn settle_branch(
        &mut self,
        call: &CallId,
        settlement: Settlement,
        requester: oneshot::Sender<PlacedCall>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.slot_by_id.get(call).copied() else {
            return;
        };
        match settlement {
            Settlement::End(reason) => {
                self.feed(slot, Input::HangupRequested(reason), endpoint, now)
            }
            Settlement::Connect => {
                self.ringing.connecting.insert(slot, requester);
                match self
                    .calls
                    .get(slot)
                    .is_some_and(|call| call.participant.is_some())
                {
                    true => self.report_connected(slot),
                    false => self.feed(slot, Input::Connect, endpoint, now),
                }
            }
        }
    }

    /// Reports that the branch that has won is in its room. Does nothing for other calls.
    pub(crate) fn report_connected(&mut self, slot: Slot) {
        if let (Some(requester), Some(call)) =
            (self.ringing.connecting.remove(slot), self.calls.get(slot))
        {
            // The requester may have disconnected.
            let _ = requester.send(PlacedCall {
                participant: call
                    .participant_id()
                    .unwrap_or_else(|| ParticipantSid::from_random(rand::random())),
                sip_call_id: headers::text(call.sip_call_id()),
            });
        }
    }
}
