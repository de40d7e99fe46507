//! Ends unwanted dialogs: another fork answered the INVITE first, or the call was cancelled.

use std::time::Instant;

use super::{Client, StateMachine};
use crate::digest::{DigestClient, add_credentials};
use crate::{ClientTx, Dialog, Endpoint, Event, Flow, Message, Method};

/// The `Reason` (RFC 3326) of the BYE.
const UNWANTED_ANSWER: &str = "SIP;cause=200;text=\"unwanted-answer\"";

/// The `Reason` of a CANCEL after which phones list no missed call (RFC 3326 §3.1).
const COMPLETED_ELSEWHERE: &str = "SIP;cause=200;text=\"Call completed elsewhere\"";

/// An unwanted dialog, kept until its BYE is answered.
pub(super) struct UnwantedDialog {
    dialog: Dialog,
    digest: Option<DigestClient>,
}

impl Endpoint {
    /// Lets a later CANCEL of this INVITE say that another phone has answered.
    pub(crate) fn mark_completed_elsewhere(&mut self, tx: ClientTx) {
        self.add_cancel_field(tx, "Reason", COMPLETED_ELSEWHERE);
    }

    /// Adds a header field to a later CANCEL of this INVITE, in place of an earlier one with that name.
    pub(crate) fn add_cancel_field(&mut self, tx: ClientTx, name: &str, value: &str) {
        if let Some(client) = self.clients.get_mut(&tx.0)
            && let StateMachine::Invite(_, invite) = &mut client.state_machine
        {
            invite
                .cancel_fields
                .retain(|(other, _)| !other.eq_ignore_ascii_case(name));
            invite
                .cancel_fields
                .push((name.to_owned(), value.to_owned()));
        }
    }

    /// Releases an INVITE like [`Self::release`]. `digest` answers a challenge of the BYE that ends an unwanted dialog.
    pub(crate) fn release_call(
        &mut self,
        tx: ClientTx,
        digest: Option<&DigestClient>,
        now: Instant,
    ) {
        if let Some(client) = self.clients.get_mut(&tx.0)
            && let StateMachine::Invite(_, invite) = &mut client.state_machine
        {
            invite.digest = digest.cloned();
        }
        self.release(tx, now);
    }

    /// Sends ACK and BYE for an unwanted dialog.
    pub(super) fn decline_fork(&mut self, id: u64, success: &Message, flow: Flow, now: Instant) {
        let Some(Client {
            state_machine: StateMachine::Invite(_, invite),
            token,
            ..
        }) = self.clients.get(&id).map(Box::as_ref)
        else {
            return;
        };
        let token = *token;
        let digest = invite.digest.clone();
        // A 2xx without Contact or another dialog field cannot be acknowledged. Its sender will time out.
        let Ok(dialog) = Dialog::uac(&invite.request, success, flow) else {
            return;
        };
        let sequence = invite.request.sequence();
        self.decline_dialog(ClientTx(id), dialog, sequence, digest, now);
        self.events.push_back(Event::Declined { token });
    }

    /// Sends ACK and BYE in a dialog of the INVITE with this CSeq number.
    pub(super) fn decline_dialog(
        &mut self,
        invite: ClientTx,
        dialog: Dialog,
        sequence: u32,
        digest: Option<DigestClient>,
        now: Instant,
    ) {
        let dialog = dialog.with_refused_networks(self.refused_networks());
        // Even an unwanted 2xx must be acknowledged before its dialog is ended (RFC 3261 §13.2.2.4).
        let (ack, to) = dialog.ack(sequence);
        self.acknowledge(invite, dialog.remote_tag(), &ack, to);
        self.end_unwanted(UnwantedDialog { dialog, digest }, now);
    }

    fn end_unwanted(&mut self, mut unwanted: UnwantedDialog, now: Instant) {
        let reason = [("Reason", UNWANTED_ANSWER)];
        let (mut bye, to) = unwanted.dialog.request(Method::Bye, &reason);
        let uri = bye.uri.clone();
        add_credentials(unwanted.digest.as_mut(), &mut bye, &uri);
        let tx = self.request(&bye, to, now);
        // No user knows this dialog, so the responses to its BYE are not reported.
        self.release(tx, now);
        if let Some(client) = self.clients.get_mut(&tx.0) {
            client.unwanted = Some(Box::new(unwanted));
        }
    }

    /// Repeats a challenged BYE with credentials, as the callee would otherwise stay connected.
    pub(super) fn answer_challenge(
        &mut self,
        mut unwanted: UnwantedDialog,
        response: &Message,
        now: Instant,
    ) {
        let cnonce = self.config.seed ^ self.next_id;
        let digest = unwanted.digest.as_mut();
        if digest.is_some_and(|digest| digest.take_challenge(response, cnonce).is_ok()) {
            self.end_unwanted(unwanted, now);
        }
    }
}
