//! Reads the 3xx with which the phone of an account forwards its call.
//!
//! This call then fails, and names the target in its failure. `tandem-outbound`, which has rung the phone, calls the
//! target.

use std::time::Instant;

use tandem_model::ReasonCode;
use tandem_outbound::{CallFailed, forwarded};
use tandem_sip_proto::{ClientTx, Endpoint, Flow, HeaderName, Message, Method, NameAddr};

use super::Outbound;
use crate::services::Services;

impl Outbound {
    /// Passes a response to the pending INVITE. If one phone forwards the call, the INVITEs to the account's other
    /// phones are cancelled.
    pub(in crate::call) fn handle_response(
        &mut self,
        tx: ClientTx,
        response: Message,
        flow: Flow,
        services: &Services,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.silent = None;
        let is_forwarded = self.note_forwarding(&response, services);
        let Some(invite) = self.invite() else { return };
        invite.handle_response(tx, response, flow, endpoint, now);
        if is_forwarded {
            invite.mark_completed_elsewhere(endpoint);
            invite.cancel(endpoint, now);
        }
    }

    /// Notes the target of a 3xx from a phone, and returns `true`, unless the account cannot forward calls there.
    fn note_forwarding(&mut self, response: &Message, services: &Services) -> bool {
        let is_of_invite = response
            .cseq()
            .is_ok_and(|cseq| cseq.method == Method::Invite);
        if !matches!(response.status(), 300..=302)
            || !is_of_invite
            || self.request.dial.phones.is_none()
        {
            return false;
        }
        let catalog = services.plane.catalog_of(self.request.call.project());
        let router = services.outbound.router();
        let target = target_of(response)
            .filter(|target| forwarded(&self.request, target, &catalog, router).is_some());
        tracing::debug!(call = %self.request.call, is_followed = target.is_some(), "a phone forwards its call");
        self.forward_to = target;
        self.forward_to.is_some()
    }

    /// The failure for the requester: the forwarding if there is one, else the refusal.
    pub(super) fn with_forwarding(&mut self, refusal: CallFailed) -> CallFailed {
        match self.forward_to.take() {
            Some(target) => CallFailed {
                sip_status: Some(302),
                sip_phrase: "Moved Temporarily".into(),
                reason: ReasonCode::Redirected,
                forward_to: Some(target),
                ..refusal
            },
            None => refusal,
        }
    }
}

/// The user of the most preferred Contact. Its host is ignored: phones write the domain that they register at, and a call to any
/// other host would escape the limits of the account.
fn target_of(response: &Message) -> Option<Box<str>> {
    let contacts = response
        .list(HeaderName::Contact)
        .filter_map(|value| NameAddr::parse(value).ok());
    let best = contacts.min_by_key(|contact| std::cmp::Reverse(contact.quality()))?;
    Some(best.uri().user_decoded().into())
}
