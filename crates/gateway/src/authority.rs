//! Decides who may replace or transfer a call (RFC 3891 §8, RFC 3515 §5.2).
//!
//! Both hand the call to somebody else, so an address that the dialog merely knows is not enough: it may be that of a
//! NAT or of a proxy with many users. Senders without the authority of this module need the call's password.

use tandem_call_log::{CallRecord, Direction};
use tandem_model::CallId;
use tandem_sip_proto::{Flow, Message, RefusedNetworks};

use crate::Services;
use crate::dialog_tags::named_call;
use crate::live::{LiveCall, Side};

/// The sender of a REFER, or of an INVITE with Replaces.
pub(crate) struct Claimant<'a> {
    services: &'a Services,
    flow: Flow,
    /// Whether it has named the dialog with the secret of our tag.
    knows_secret: bool,
}

impl<'a> Claimant<'a> {
    /// The sender of an INVITE whose Replaces has this `to-tag`.
    pub(crate) fn of_replaces(services: &'a Services, flow: Flow, to_tag: &[u8]) -> Self {
        Self {
            services,
            flow,
            knows_secret: services.tags().has_secret(to_tag),
        }
    }

    /// The sender of a request that has the tags of its dialog.
    pub(crate) fn in_dialog(services: &'a Services, flow: Flow) -> Self {
        Self {
            services,
            flow,
            knows_secret: true,
        }
    }

    /// Whether it uses the call's own flow, or an address that the call's trunk lists.
    pub(crate) fn controls(&self, call: &LiveCall) -> bool {
        // A flow can be forged over UDP, and records show it. So it only counts together with the secret.
        if self.knows_secret
            && call.flow.transport == self.flow.transport
            && call.flow.peer == self.flow.peer
        {
            return true;
        }
        // A trunk that lists the network of an office does not vouch for the accounts there.
        if call.facts.account.is_some() {
            return false;
        }
        let source = self.flow.peer.ip().to_canonical();
        let is_called_server = match &call.side {
            Side::Inbound(_) => false,
            // The addresses of a call that another process has placed are among those of the peer.
            Side::Outbound(outbound) => {
                outbound.addresses.contains(&source) || call.peer_addresses.contains(&source)
            }
        };
        (self.knows_secret && is_called_server) || self.services.is_listed(call, source)
    }

    /// Whether the INVITE is the one that this node sends to itself for an attended transfer, whose REFER has been
    /// checked. The source address does not show that, because a proxy may run on the same host.
    pub(crate) fn is_own_transfer(&self, invite: &Message, own: &RefusedNetworks) -> bool {
        let from_tag = invite.from().ok().and_then(|from| from.tag());
        let from_tag = from_tag.filter(|tag| self.services.tags().has_secret(tag));
        let placed = from_tag.and_then(|tag| live_record(self.services, tag));
        let Flow {
            transport,
            local,
            peer,
            ..
        } = self.flow;
        self.knows_secret
            && peer.ip() == local.ip()
            && placed.is_some_and(|placed| {
                placed.direction == Direction::Outbound
                    && own.is_own(transport, placed.parties.source, local.ip())
            })
    }
}

/// The record of the live call of this node that a tag names. The call may belong to another SIP thread.
pub(crate) fn live_record(services: &Services, tag: &[u8]) -> Option<CallRecord> {
    let id = CallId::try_new(named_call(tag)).ok()?;
    let record = services.plane.calls().get(&id);
    record.filter(|record| record.times.ended.is_none())
}

/// Whether the peer of a call may have this node replace another call for it: both calls must have the same owner.
pub(crate) fn owns_both(services: &Services, referrer: &LiveCall, replaced: &CallRecord) -> bool {
    let Some(verdict) = &replaced.verdict else {
        return false;
    };
    if verdict.account.is_some() || referrer.facts.account.is_some() {
        return verdict.account.as_ref() == referrer.facts.account_id();
    }
    let (peer, other_peer) = (referrer.flow.peer, replaced.parties.source);
    let (trunk, is_vouched_for) = match &referrer.side {
        Side::Inbound(inbound) => (
            inbound.trunk.as_ref().map(|trunk| &trunk.id),
            services.is_listed(referrer, peer.ip()) || services.credentials(referrer).is_some(),
        ),
        Side::Outbound(outbound) => (outbound.request.dial.trunk_id.as_ref(), true),
    };
    // The inbound and the outbound calls of one provider have different trunks.
    let is_same_provider =
        (trunk.is_some() && trunk == verdict.trunk.as_ref()) || peer.ip() == other_peer.ip();
    peer == other_peer || (is_vouched_for && is_same_provider)
}
