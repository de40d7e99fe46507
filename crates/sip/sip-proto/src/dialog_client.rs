//! Requests that we send inside a dialog.
//!
//! The *token* is a number chosen by the transaction user. The endpoint repeats it in the events of each request, so
//! that they can be routed back here.

use std::borrow::Cow;
use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::dialog::Flows;
use crate::digest::{DigestClient, Login, add_credentials};
use crate::endpoint::is_same_server;
use crate::{ClientTx, Dialog, Endpoint, Failure, Message, Method, PeerServers};

/// Sends requests in one dialog, on either side of the call: BYE, REFER, re-INVITE, UPDATE, INFO.
///
/// Challenges are answered, and known credentials are sent with every request (RFC 3261 §22.3). The 2xx to a re-INVITE
/// is acknowledged, and its Contact becomes the new target. A request goes on to the dialog's next server if one cannot
/// be reached, stays silent for 2 s, or responds with 503 (RFC 3263 §4.3).
///
/// Pass it the [`Event::Response`](crate::Event::Response)s and [`Event::ClientFailed`](crate::Event::ClientFailed)s of
/// its token.
#[derive(Debug)]
pub struct DialogClient {
    token: u64,
    digest: Option<DigestClient>,
    /// Random; generates cnonces.
    seed: u64,
    open: Vec<Open>,
    /// The transaction and the CSeq number of the last INVITE that was acknowledged.
    acknowledged: Option<(ClientTx, u32)>,
}

/// A request to send inside a dialog.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DialogRequest {
    /// Any method except ACK and CANCEL.
    pub method: Method<'static>,
    /// Extra header fields. The dialog adds its own, including Contact.
    pub headers: Vec<(String, String)>,
    /// Content type and body.
    pub body: Option<(Cow<'static, str>, Bytes)>,
}

/// A request that waits for its final response.
#[derive(Debug)]
struct Open {
    tx: ClientTx,
    request: DialogRequest,
    sequence: u32,
    /// Those that it was given, in their order.
    flows: Flows,
    /// Its outcome is not reported.
    is_abandoned: bool,
}

/// The outcome of a request.
#[derive(Debug)]
pub enum RequestOutcome {
    /// The final response. 481 and 408 mean that the dialog is gone (RFC 3261 §12.2.1.2). 491 means that both sides
    /// sent a request at the same time: see [`glare_wait`].
    Answered {
        method: Method<'static>,
        message: Message,
    },
    /// No final response was received.
    Failed {
        method: Method<'static>,
        failure: Failure,
    },
}

/// Too many requests are waiting for their responses. Retry after one has arrived.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("too many requests of this dialog are pending")]
pub struct TooManyOpen;

/// How long to wait before repeating a re-INVITE or UPDATE that was refused with 491 (RFC 3261 §14.1): 2.1 to 4 s for
/// the side that created the Call-ID, which is the caller; otherwise 0 to 2 s. In steps of 10 ms.
#[must_use]
pub fn glare_wait(is_caller: bool, random: u64) -> Duration {
    let (from, steps) = if is_caller { (2100, 191) } else { (0, 201) };
    Duration::from_millis(from + random % steps * 10)
}

impl DialogClient {
    /// The most requests that may wait for their responses at a time.
    pub const MAX_OPEN: usize = 8;

    /// `seed` must be random.
    #[must_use]
    pub fn new(token: u64, digest: Option<DigestClient>, seed: u64) -> Self {
        Self {
            token,
            digest,
            seed,
            open: Vec::new(),
            acknowledged: None,
        }
    }

    /// Notes the INVITE of an outgoing call, whose 2xx has been acknowledged. [`Self::set_servers`] may repeat that ACK.
    #[must_use]
    pub fn after_invite(self, invite: ClientTx, sequence: u32) -> Self {
        Self {
            acknowledged: Some((invite, sequence)),
            ..self
        }
    }

    /// Passes the result of a look-up to [`Dialog::set_servers`]. An ACK does not wait for a look-up, because peers hold
    /// their audio back for it. So the last one is sent again if it has gone elsewhere.
    pub fn set_servers(
        &mut self,
        dialog: &mut Dialog,
        servers: PeerServers,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let former = flows(dialog, endpoint, now)[0];
        dialog.set_servers(servers);
        let first = flows(dialog, endpoint, now)[0];
        let has_moved = first.transport != former.transport || !is_same_server(&first, &former);
        if let Some((tx, sequence)) = self.acknowledged.take().filter(|_| has_moved) {
            acknowledge(tx, sequence, dialog, endpoint, now);
        }
    }

    /// Creates a sender with the same credentials, for another dialog with this peer or for the last request of this
    /// one.
    #[must_use]
    pub fn successor(&self, token: u64) -> Self {
        Self::new(token, self.digest.clone(), self.seed.rotate_left(7))
    }

    /// Whether a challenge cannot be answered for lack of credentials. Set them with [`Self::log_in`].
    #[must_use]
    pub fn has_no_login(&self) -> bool {
        self.digest.is_none()
    }

    /// Sets the credentials that answer challenges from now on.
    pub fn log_in(&mut self, login: Login) {
        self.digest = Some(DigestClient::new(login));
    }

    /// The request that waits for the final response of this transaction. It tells requests of one method apart.
    #[must_use]
    pub fn pending_request(&self, tx: ClientTx) -> Option<&DialogRequest> {
        let open = self.open.iter().find(|open| open.tx == tx)?;
        Some(&open.request)
    }

    /// Whether a re-INVITE of ours is pending. An INVITE from the peer must get 491 meanwhile (RFC 3261 §14.2).
    #[must_use]
    pub fn is_inviting(&self) -> bool {
        self.open
            .iter()
            .any(|open| open.request.method == Method::Invite && !open.is_abandoned)
    }

    /// Stops waiting for a pending re-INVITE, because the peer has left the flow that it was sent on. It has no outcome,
    /// but a late 2xx is still acknowledged.
    pub fn abandon_invite(&mut self) {
        for open in &mut self.open {
            open.is_abandoned |= open.request.method == Method::Invite;
        }
    }

    /// Gives up a re-INVITE that has had no response at all, and returns whether there was one. It is not repeated, and
    /// has no outcome. A re-INVITE with a provisional response stays, because its 2xx would need an ACK.
    pub fn withdraw_invite(&mut self, endpoint: &mut Endpoint) -> bool {
        let before = self.open.len();
        self.open.retain(|open| !endpoint.withdraw(open.tx));
        self.open.len() < before
    }

    /// Sends a request.
    ///
    /// # Errors
    /// [`TooManyOpen`] if [`Self::MAX_OPEN`] requests are pending.
    pub fn ask(
        &mut self,
        dialog: &mut Dialog,
        request: DialogRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Result<(), TooManyOpen> {
        if self.open.len() >= Self::MAX_OPEN {
            return Err(TooManyOpen);
        }
        let flows = flows(dialog, endpoint, now);
        self.send(dialog, request, flows, endpoint, now);
        Ok(())
    }

    fn send(
        &mut self,
        dialog: &mut Dialog,
        request: DialogRequest,
        flows: Flows,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let extra: Vec<(&str, &str)> = request
            .headers
            .iter()
            .map(|(name, value)| (name.as_str(), value.as_str()))
            .collect();
        let (outgoing, _) = dialog.request(request.method, &extra);
        let flow = flows[0];
        let mut outgoing = outgoing.of(self.token);
        // Requests that may refresh the target carry a Contact (RFC 3261 §12.2, RFC 6665 §4.4.1).
        let has_contact = matches!(
            request.method,
            Method::Invite | Method::Update | Method::Refer | Method::Notify
        );
        if has_contact {
            let contact = dialog.contact(flow);
            outgoing
                .headers
                .push(("Contact".to_owned(), contact.into()));
        }
        outgoing.body.clone_from(&request.body);
        let uri = outgoing.uri.clone();
        add_credentials(self.digest.as_mut(), &mut outgoing, &uri);
        let tx = endpoint.request_with_fallbacks(&outgoing, flow, &flows[1..], now);
        self.open.push(Open {
            tx,
            request,
            sequence: outgoing.sequence(),
            flows,
            is_abandoned: false,
        });
    }

    /// Handles a response. Returns `None` if it is provisional, belongs to another request, or has made the request go out
    /// again: with credentials, or to the next server.
    pub fn handle_response(
        &mut self,
        tx: ClientTx,
        message: Message,
        dialog: &mut Dialog,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<RequestOutcome> {
        let index = self.open.iter().position(|open| open.tx == tx)?;
        let status = message.status();
        if status < 200 {
            return None;
        }
        let Open {
            request,
            sequence,
            flows: mut remaining,
            is_abandoned,
            ..
        } = self.open.remove(index);
        let method = request.method;
        if matches!(status, 401 | 407)
            && !is_abandoned
            && let Some(digest) = &mut self.digest
        {
            self.seed = self.seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
            // The request is composed again, because its repetition needs a higher CSeq number (RFC 3261 §22.2).
            if digest.take_challenge(&message, self.seed).is_ok() {
                let flows = flows(dialog, endpoint, now);
                self.send(dialog, request, flows, endpoint, now);
                return None;
            }
        }
        if status == 503 && !is_abandoned {
            // The request may have gone on from a silent server.
            let targets = endpoint.unresponsive_targets();
            targets.prefer_reachable(&mut remaining, now);
            let unavailable = remaining[0];
            remaining.retain(|flow| !is_same_server(flow, &unavailable));
            if !remaining.is_empty() {
                endpoint.unresponsive_targets().insert(&unavailable, now);
                self.send(dialog, request, remaining, endpoint, now);
                return None;
            }
        }
        if let Some(digest) = self
            .digest
            .as_mut()
            .filter(|_| !matches!(status, 401 | 407))
        {
            // Any status but a challenge means that the credentials were accepted.
            digest.accepted();
        }
        if (200..300).contains(&status) {
            if matches!(method, Method::Invite | Method::Update) {
                dialog.refresh(&message);
            }
            // The ACK is composed after the refresh, so that it goes to the new target.
            if method == Method::Invite {
                acknowledge(tx, sequence, dialog, endpoint, now);
                self.acknowledged = Some((tx, sequence));
            }
        }
        (!is_abandoned).then_some(RequestOutcome::Answered { method, message })
    }

    /// Handles a request that got no final response. Returns `None` if it was not sent by this client, or was
    /// abandoned.
    pub fn handle_failure(&mut self, tx: ClientTx, failure: Failure) -> Option<RequestOutcome> {
        let index = self.open.iter().position(|open| open.tx == tx)?;
        let open = self.open.remove(index);
        let method = open.request.method;
        (!open.is_abandoned).then_some(RequestOutcome::Failed { method, failure })
    }
}

/// The flows of a dialog. Those that have failed lately, in this dialog or in another, come last.
fn flows(dialog: &Dialog, endpoint: &mut Endpoint, now: Instant) -> Flows {
    let mut flows = dialog.flows();
    endpoint
        .unresponsive_targets()
        .prefer_reachable(&mut flows, now);
    flows
}

fn acknowledge(
    invite: ClientTx,
    sequence: u32,
    dialog: &Dialog,
    endpoint: &mut Endpoint,
    now: Instant,
) {
    let (ack, _) = dialog.ack(sequence);
    let flow = flows(dialog, endpoint, now)[0];
    endpoint.acknowledge(invite, dialog.remote_tag(), &ack, flow);
}
