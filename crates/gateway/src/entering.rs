//! The participant with which a call enters its room.

use tandem_call::Input;
use tandem_dispatch::{Entry, PseudonymKey, has_unique_room};
use tandem_model::{AGENT_DIALLED_ATTRIBUTE, Attributes, CallStatus, ReasonCode, RoomConfig};
use tandem_rooms::{Cluster, Entering, Join, NotEntered, Replaces};
use tandem_telemetry::spans;

use crate::announcement::Announcement;
use crate::incoming::inbound_entry;
use crate::live::{Inbound, LiveCall, RoomParticipant, Side};
use crate::media_peer::is_admitted;
use crate::{GatewayConfig, Services};

impl LiveCall {
    /// The room and the participant: those that a resumed call has had, or new ones. `None` if the rule gives the room no
    /// valid name.
    pub(crate) fn take_entry(
        &mut self,
        cluster: &Cluster,
        key: &PseudonymKey,
        config: &GatewayConfig,
    ) -> Option<Entry> {
        let is_resumed = self.failover.entry.is_some();
        let mut entry = match self.failover.entry.take() {
            Some(former) => *former,
            None => self.new_entry(cluster, key)?,
        };
        entry
            .attributes
            .extend(std::mem::take(&mut self.facts.from_headers));
        let is_announced = config.recording_announcement.is_some() && !is_resumed;
        self.announcement = Announcement::new(&mut entry.attributes, is_announced);
        self.hold.enter(&entry.attributes, is_resumed);
        Some(entry)
    }

    /// The settings of the rule's room, in case this call opens it.
    pub(crate) fn room_config(&self, attributes: &Attributes) -> Option<Box<RoomConfig>> {
        let Side::Inbound(inbound) = &self.side else {
            return None;
        };
        if self.failover.has_moved {
            return None;
        }
        let mut config = inbound.rule.spec.room.config.clone()?;
        if attributes.contains_key(AGENT_DIALLED_ATTRIBUTE) {
            config.agents.clear();
        }
        Some(config)
    }

    /// Asks the room to admit the call. `None` if the answer comes later, as a [`RoomEvent`](tandem_rooms::RoomEvent).
    pub(crate) fn join_room(
        &mut self,
        join: Join,
        cluster: &Cluster,
        services: &Services,
    ) -> Option<Input> {
        let joining = spans::room_join(self.spans.call());
        match joining.in_scope(|| cluster.enter(join, self.relayed_audio())) {
            Entering::Now(Ok(joined)) => {
                self.participant = Some(RoomParticipant::Local(joined.handle));
                self.take_pending_join();
                Some(Input::Entered {
                    heard: joined.heard,
                })
            }
            Entering::Now(Err(error)) => self.handle_refusal(error.into(), cluster, services),
            Entering::Later(handle) => {
                self.participant = Some(RoomParticipant::Remote(handle));
                None
            }
        }
    }

    /// A caller whose identity is taken enters beside that participant, under the id of its call. A refusal would let a
    /// stranger keep the owner of a number out.
    pub(crate) fn handle_refusal(
        &mut self,
        refusal: NotEntered,
        cluster: &Cluster,
        services: &Services,
    ) -> Option<Input> {
        let pending = self.take_pending_join();
        let Some(mut join) = pending.filter(|_| refusal == NotEntered::IdentityTaken) else {
            return Some(Input::NotEntered(refusal_reason(refusal)));
        };
        tracing::debug!(call = %self.id, "the identity of a caller is taken, so it gets its own");
        if let Some(RoomParticipant::Remote(refused)) = self.participant.take() {
            refused.leave_with_leg();
        }
        join.identity = format!("sip_{}", self.id).into();
        services.plane.calls().update(&self.id, |record| {
            record.identity = Some(join.identity.clone())
        });
        self.join_room(*join, cluster, services)
    }

    pub(crate) fn take_pending_join(&mut self) -> Option<Box<Join>> {
        match &mut self.side {
            Side::Inbound(inbound) => inbound.pending_join.take(),
            Side::Outbound(_) => None,
        }
    }

    /// The participant that the call removes if that has its identity.
    pub(crate) fn replaces(&self) -> Replaces {
        match &self.side {
            Side::Outbound(outbound) if outbound.request.participant.may_replace => {
                Replaces::Anybody
            }
            Side::Outbound(_) => Replaces::Nobody,
            Side::Inbound(_) if self.facts.account.is_some() => Replaces::Anybody,
            Side::Inbound(inbound) if has_unique_room(&inbound.rule) => Replaces::Nobody,
            Side::Inbound(inbound) => Replaces::SameOrigin(self.way_in(inbound).into()),
        }
    }

    /// A room shows the number of a caller, and anybody can write it in From. So a call replaces only one that has come the
    /// same way, as when a caller dials again after losing its network.
    fn way_in(&self, inbound: &Inbound) -> String {
        let trunk = inbound.trunk.as_ref().map_or("", |trunk| trunk.id.as_str());
        let is_hidden = self.facts.is_private || inbound.rule.spec.hide_phone_number;
        // A carrier has many addresses. At an open trunk, the address is all that tells callers apart.
        let source = (!is_admitted(self)).then(|| self.flow.peer.ip());
        format!("{trunk} {is_hidden} {source:?}")
    }

    fn new_entry(&self, cluster: &Cluster, key: &PseudonymKey) -> Option<Entry> {
        let mut entry = match &self.side {
            Side::Inbound(inbound) => inbound_entry(cluster, key, self, inbound)?,
            Side::Outbound(outbound) => return Some(outbound.entry(&self.id)),
        };
        // Only a caller that has dialled a PIN is answered before it enters.
        let status = if self.state_machine.is_answered() {
            CallStatus::Active
        } else {
            CallStatus::Ringing
        };
        entry
            .attributes
            .insert("sip.callStatus".into(), status.as_str().into());
        Some(entry)
    }
}

fn refusal_reason(refusal: NotEntered) -> ReasonCode {
    match refusal {
        NotEntered::Full => ReasonCode::RoomFull,
        NotEntered::IdentityTaken => ReasonCode::IdentityTaken,
        NotEntered::Unreachable => ReasonCode::RoomLost,
        NotEntered::BackendUnreachable => ReasonCode::LiveKitUnreachable,
        NotEntered::BackendRefused => ReasonCode::LiveKitRefused,
    }
}
