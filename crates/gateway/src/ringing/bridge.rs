//! Lets two calls end together: see [`BRIDGE_ATTRIBUTE`].

use tandem_model::{BRIDGE_ATTRIBUTE, CallId, RoomName};
use tandem_rooms::{Cluster, NodeUnreachable, ParticipantKind};

use crate::Services;
use crate::gateway::Gateway;
use crate::live::{LiveCall, Slot};

/// The bridge in which a transfer target is to replace its referrer.
#[derive(Debug)]
pub struct ReferredBridge {
    room: RoomName,
    id: Box<str>,
    referrer: CallId,
}

impl ReferredBridge {
    /// `None` if the referrer is in no bridge.
    pub(super) fn of(referrer: &LiveCall, room: &RoomName) -> Option<Self> {
        Some(Self {
            room: room.clone(),
            id: referrer.facts.bridge.clone()?,
            referrer: referrer.id.clone(),
        })
    }

    async fn remove_last_call(&self, cluster: &Cluster) -> Result<(), NodeUnreachable> {
        let mut calls = cluster.list_participants(&self.room).await?;
        // The referrer's departure may not have reached the room yet.
        calls.retain(|one| {
            one.kind == ParticipantKind::Sip
                && one.attributes.get(BRIDGE_ATTRIBUTE) == Some(&self.id)
                && one.attributes.get("sip.callID").map(|id| &**id) != Some(self.referrer.as_str())
        });
        if let [last] = &calls[..] {
            // The call may have ended meanwhile.
            let _ = cluster
                .remove_participant(&self.room, &last.identity)
                .await?;
        }
        Ok(())
    }
}

impl Gateway {
    /// Ends the other party of a failed transfer if the referrer has hung up. The room only learns of the failure from
    /// a target that has entered it.
    pub(super) fn end_abandoned_bridge(&self, referrer: Slot, bridge: ReferredBridge) {
        if self
            .calls
            .get(referrer)
            .is_some_and(|call| call.closing.is_none())
        {
            return;
        }
        let cluster = self.cluster.clone();
        self.services.coordination.ringer().spawn_after_ring(async move {
            if let Err(error) = bridge.remove_last_call(&cluster).await {
                tracing::warn!(%error, "the other party of a failed transfer could not be hung up");
            }
        });
    }

    /// Puts a call into a bridge of its own, which its callees will join.
    pub(super) fn open_bridge(&mut self, slot: Slot) {
        if let Some(call) = self.calls.get_mut(slot) {
            let bridge = call.id.clone();
            self.services.join_bridge(call, bridge.as_str());
        }
    }
}

impl Services {
    /// The call leaves its former bridge.
    pub(super) fn join_bridge(&self, call: &mut LiveCall, bridge: &str) {
        self.set_attributes(call, &[(BRIDGE_ATTRIBUTE, bridge)]);
        call.facts.bridge = Some(bridge.into());
    }

    pub(super) fn leave_bridge(&self, call: &mut LiveCall) {
        // In a blind transfer, phones hang up before the target is in the room. The target takes their place.
        if call.facts.bridge.take().is_some() && !call.is_referring() {
            self.set_attributes(call, &[(BRIDGE_ATTRIBUTE, "")]);
        }
    }
}
