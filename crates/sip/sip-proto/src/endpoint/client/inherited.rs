//! Ends the INVITEs that another process has sent, after that process has ended.
//!
//! The callee sends its final response to the address in the INVITE's Via. A restarted node receives it, but another
//! node does not. So that node cannot tell whether its CANCEL came before the answer, and must end the call in both
//! ways: with CANCEL, and then with ACK and BYE.
//!
//! The *head* of such an INVITE is a copy without body, which has only the fields that a CANCEL repeats.

use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;

use super::{Client, InviteState, StateMachine};
use crate::digest::{DigestClient, Login};
use crate::transaction::ClientInvite;
use crate::{
    ClientTx, Dialog, Endpoint, Flow, HeaderName, HostName, Message, Method, OutgoingRequest,
    PendingInvite, SavedDialog, Transmit,
};

impl Endpoint {
    /// An INVITE of ours, in the form that another process needs to cancel it. `None` if the transaction is gone.
    pub(crate) fn sent_invite(
        &self,
        tx: ClientTx,
        early: Vec<SavedDialog>,
    ) -> Option<PendingInvite> {
        let client = self.clients.get(&tx.0)?;
        let StateMachine::Invite(_, invite) = &client.state_machine else {
            return None;
        };
        let flow = client.flow;
        let request = &invite.request;
        let head = request.write_for_invite(Method::Invite, &client.branch, flow, None, &[]);
        Some(PendingInvite { head, flow, early })
    }

    /// Cancels an INVITE of another process, with this `Reason` (RFC 3326). A final response that arrives here is handled
    /// as after [`Self::release`], and `login` answers a challenge of the BYE. See also [`Self::hang_up_inherited`].
    ///
    /// `None` if the head is malformed.
    pub fn cancel_inherited(
        &mut self,
        sent: &PendingInvite,
        login: Option<Login>,
        reason: &str,
        now: Instant,
    ) -> Option<ClientTx> {
        let head = Message::parse(sent.head.clone(), &self.config.limits).ok()?;
        let via = head.top_via().ok()?;
        let branch = std::str::from_utf8(via.branch()?).ok()?;
        // The callee finds the INVITE by branch and sent-by (RFC 3261 §17.2.3), so Via keeps the other process's address.
        let host = match via.ip() {
            Some(ip) => HostName::new(&ip.to_string()),
            None => HostName::new(&String::from_utf8_lossy(via.host())),
        };
        let flow = Flow {
            advertised: SocketAddr::new(sent.flow.advertised.ip(), via.port()?),
            ..sent.flow
        };
        let request = request_of(&head).with_host_name(host);
        let invite = InviteState {
            digest: login.map(DigestClient::new),
            cancel_fields: vec![("Reason".to_owned(), reason.to_owned())],
            ..InviteState::new(request.clone())
        };
        // Whether a provisional response had come is unknown. If the INVITE was lost, the CANCEL only gets 481.
        let state_machine = ClientInvite::proceeding(flow.transport.is_reliable());
        let state_machine = StateMachine::Invite(state_machine, Box::new(invite));
        let tx = ClientTx(self.fresh_id());
        self.insert_client(tx.0, state_machine, &request, branch, flow, None);
        self.release(tx, now);
        Some(tx)
    }

    /// Ends each known dialog of a cancelled INVITE whose final response has not arrived here. Call it when the CANCEL
    /// has had time for its own response.
    pub fn hang_up_inherited(&mut self, tx: ClientTx, sent: PendingInvite, now: Instant) {
        let Some(Client {
            state_machine: StateMachine::Invite(state_machine, invite),
            flow,
            branch,
            ..
        }) = self.clients.get(&tx.0).map(Box::as_ref)
        else {
            return;
        };
        if !state_machine.is_proceeding() {
            return;
        }
        let mut dialogs = sent.early;
        // A callee that has answered without ringing shows its tag only in the response to the CANCEL (RFC 3261 §9.2).
        if let Some(response) = &invite.cancel_response
            && let Ok(dialog) = Dialog::uac(&invite.request, response, sent.flow)
            && !dialog.remote_tag().is_empty()
            && !dialogs
                .iter()
                .any(|other| dialog.has_remote_tag(&other.remote_tag))
        {
            dialogs.push(dialog.save());
        }
        for dialog in &dialogs {
            // If the CANCEL came in time, the callee waits for the ACK of its 487.
            let bytes = ack_of_refusal(&invite.request, dialog, branch, *flow);
            self.transmits.push_back(Transmit::new(*flow, bytes));
        }
        let sequence = invite.request.sequence();
        let digest = invite.digest.clone();
        for dialog in dialogs {
            // Otherwise it waits for the ACK of its 200. A callee that was cancelled refuses the BYE, which does no harm.
            let dialog = dialog.resume(sent.flow);
            self.decline_dialog(tx, dialog, sequence, digest.clone(), now);
        }
    }

    /// Keeps the response to a CANCEL with its INVITE, for [`Self::hang_up_inherited`].
    pub(super) fn note_cancel_response(&mut self, branch: &[u8], response: &Message) {
        let key = self.keys.client(branch, b"INVITE");
        if let Some(id) = self.client_by_key.get(&key)
            && let Some(client) = self.clients.get_mut(id)
            && let StateMachine::Invite(_, invite) = &mut client.state_machine
        {
            invite.cancel_response = Some(Box::new(response.clone()));
        }
    }
}

/// The request that a head was written from.
fn request_of(head: &Message) -> OutgoingRequest {
    let names = [
        ("Route", HeaderName::Route),
        ("From", HeaderName::From),
        ("To", HeaderName::To),
        ("Call-ID", HeaderName::CallId),
        ("CSeq", HeaderName::CSeq),
    ];
    let mut headers = Vec::new();
    for (text, name) in names {
        let values = head.headers(name);
        headers.extend(values.map(|value| (text.to_owned(), value.to_vec())));
    }
    OutgoingRequest::new(Method::Invite, head.request_uri(), headers)
}

/// The ACK of a refusal that has the tag of this dialog (RFC 3261 §17.1.1.3).
fn ack_of_refusal(
    invite: &OutgoingRequest,
    dialog: &SavedDialog,
    branch: &str,
    flow: Flow,
) -> Bytes {
    let mut invite = invite.clone();
    for (name, value) in &mut invite.headers {
        if name == "To" {
            *value = dialog.remote.to_vec();
        }
    }
    invite.write_for_invite(Method::Ack, branch, flow, None, &[])
}
