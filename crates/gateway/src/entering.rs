//! The participant with which a call enters its room.

use tandem_dispatch::{Entry, PseudonymKey};
use tandem_model::{AGENT_DIALLED_ATTRIBUTE, Attributes, CallStatus, ReasonCode, RoomConfig};
use tandem_rooms::{Cluster, NotEntered};

use crate::GatewayConfig;
use crate::announcement::Announcement;
use crate::incoming::inbound_entry;
use crate::live::{LiveCall, Side};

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

    /// Whether the call removes a participant that has its identity. An API client needs a grant for that.
    pub(crate) fn may_replace(&self) -> bool {
        match &self.side {
            Side::Inbound(_) => true,
            Side::Outbound(outbound) => outbound.request.participant.may_replace,
        }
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

pub(crate) fn refusal_reason(refusal: NotEntered) -> ReasonCode {
    match refusal {
        NotEntered::Full => ReasonCode::RoomFull,
        NotEntered::IdentityTaken => ReasonCode::IdentityTaken,
        NotEntered::Unreachable => ReasonCode::RoomLost,
        NotEntered::BackendUnreachable => ReasonCode::LiveKitUnreachable,
        NotEntered::BackendRefused => ReasonCode::LiveKitRefused,
    }
}
