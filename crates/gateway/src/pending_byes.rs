//! BYEs that wait for their responses. Their calls are over already, or go on with another peer.

use std::collections::HashMap;
use std::time::Instant;

use ahash::RandomState;
use tandem_sip_proto::digest::Login;
use tandem_sip_proto::{ClientTx, Dialog, DialogClient, DialogRequest, Endpoint, Failure, Message};
use tokio::sync::oneshot;
use tracing::Span;

use crate::login::Origin;
use crate::owner::Owner;

/// Maximum number of pending BYEs. Further ones are sent, too, but challenges to them are not answered.
const MAX_PENDING: usize = 16_384;

/// The parts of a call that its BYE keeps.
pub(crate) struct PendingBye {
    dialog: Dialog,
    requests: DialogClient,
    origin: Option<Origin>,
    /// Ends with the response.
    _span: Span,
}

impl PendingBye {
    pub(crate) fn new(
        dialog: Dialog,
        requests: DialogClient,
        origin: Option<Origin>,
        span: Span,
    ) -> Self {
        Self {
            dialog,
            requests,
            origin,
            _span: span,
        }
    }
}

/// All pending BYEs, by their owners.
#[derive(Default)]
pub(crate) struct PendingByes {
    by_owner: HashMap<u64, PendingBye, RandomState>,
    count: u32,
    /// Notified when no BYE is pending any more.
    waiters: Vec<oneshot::Sender<()>>,
}

impl PendingByes {
    /// Notifies the waiter when no BYE is pending any more.
    pub(crate) fn notify_when_done(&mut self, waiter: oneshot::Sender<()>) {
        self.waiters.push(waiter);
        self.notify_waiters();
    }

    fn remove(&mut self, owner: u64) {
        self.by_owner.remove(&owner);
        self.notify_waiters();
    }

    fn notify_waiters(&mut self) {
        if self.by_owner.is_empty() {
            for waiter in self.waiters.drain(..) {
                // The shutdown may have given up waiting.
                let _ = waiter.send(());
            }
        }
    }

    /// The packed owner of the next BYE. Each BYE has its own.
    pub(crate) fn next_owner(&mut self) -> u64 {
        self.count = self.count.wrapping_add(1);
        Owner::Bye(self.count).pack()
    }

    /// Sends a BYE whose requests have an owner from [`Self::next_owner`].
    pub(crate) fn send(
        &mut self,
        owner: u64,
        mut pending: PendingBye,
        bye: DialogRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let sent = pending
            .requests
            .ask(&mut pending.dialog, bye, endpoint, now);
        if sent.is_ok() && self.by_owner.len() < MAX_PENDING {
            self.by_owner.insert(owner, pending);
        }
    }

    /// A BYE got a response. A challenge is answered, within the bounds of [`tandem_sip_proto::digest::DigestClient`]; any
    /// other final response ends the dialog.
    pub(crate) fn handle_response(
        &mut self,
        owner: u64,
        tx: ClientTx,
        response: Message,
        login_for: impl FnOnce(&Origin, &Message) -> Option<Login>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(pending) = self.by_owner.get_mut(&owner) else {
            return;
        };
        if let Some(origin) = &pending.origin
            && pending.requests.has_no_login()
            && let Some(login) = login_for(origin, &response)
        {
            pending.requests.log_in(login);
        }
        let outcome =
            pending
                .requests
                .handle_response(tx, response, &mut pending.dialog, endpoint, now);
        if outcome.is_some() {
            self.remove(owner);
        }
    }

    /// A BYE got no response, although its transaction has repeated it.
    pub(crate) fn handle_failure(&mut self, owner: u64, tx: ClientTx, failure: Failure) {
        let pending = self.by_owner.get_mut(&owner);
        if pending.is_some_and(|one| one.requests.handle_failure(tx, failure).is_some()) {
            self.remove(owner);
        }
    }
}
