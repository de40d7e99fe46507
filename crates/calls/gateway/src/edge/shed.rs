//! Counts the calls that an overloaded node refuses before it has matched them, so that the statistics show them.

use tandem_call_log::ShedCall;
use tandem_control_plane::ControlPlane;
use tandem_dispatch::{Attempt, Verdict};
use tandem_model::{Blame, PinInput, ReasonCode};
use tandem_sip_proto::{Flow, Message};
use tandem_telemetry::instruments::TrunkSeries;

use super::{Edge, lists};
use crate::call_info::CallInfo;
use crate::project;

impl Edge {
    /// Counts an INVITE, unless it is a stranger's: a flood from forged addresses must not lower the ASR of a trunk.
    pub(crate) fn count_shed(&self, invite: &Message, flow: Flow, reason: ReasonCode) {
        let source = flow.peer.ip();
        let is_known = self.is_known(source);
        // Before the INVITE is read, so that a flood stays cheap. A customer's carrier may not be known yet.
        if !is_known && self.plane.cluster_routing().carrier_owner(source).is_none() {
            return;
        }
        let call = shed_call(invite, flow, reason, &self.plane);
        if let Some(trunk) = &call.trunk {
            TrunkSeries::inbound(trunk).ended_unanswered(Blame::Node);
        } else if !is_known {
            return;
        }
        self.plane.calls().count_shed(call);
    }
}

fn shed_call(invite: &Message, flow: Flow, reason: ReasonCode, plane: &ControlPlane) -> ShedCall {
    let source = flow.peer.ip();
    let info = CallInfo::of_invite(invite);
    let recipient = project::of_invite_from(source, invite, &info, plane);
    let attempt = Attempt {
        called: &recipient.numbers.called,
        caller: &recipient.numbers.caller,
        is_private: info.is_private,
        source,
        pin: PinInput::NotAsked,
        authenticated: None,
        account: None,
    };
    let matcher = plane.matcher_of(recipient.project);
    let decision = matcher.evaluate(&attempt).cloned();
    // No password is checked here, so any source could name a trunk that has one.
    let trunk = decision.trunk.filter(|trunk| match decision.verdict {
        Verdict::Enter(_) | Verdict::AskPin(_) => true,
        Verdict::Challenge | Verdict::Refuse(_) => lists(&trunk.spec.allowed_addresses, source),
    });
    ShedCall {
        project: recipient.project,
        trunk: trunk.map(|trunk| trunk.id.clone()),
        reason,
    }
}
