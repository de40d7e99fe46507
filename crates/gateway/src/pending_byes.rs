//! BYEs that wait for their responses. Their calls are over already, or go on with another peer.
//!
//! An owner is a number that the SIP stack returns with each response or failure of a request. Each BYE has its own.

use std::collections::HashMap;
use std::time::Instant;

use ahash::RandomState;
use tandem_sip_proto::{ClientTx, Dialog, DialogClient, DialogRequest, Endpoint, Failure, Message};
use tandem_telemetry::spans;
use tokio::sync::oneshot;
use tracing::Span;

use crate::gateway::Gateway;
use crate::live::LiveCall;
use crate::login::Origin;

/// The upper half of the owner of each BYE (see [`crate::outgoing::owner`]).
const OWNER_KIND: u64 = 4;
/// Maximum number of pending BYEs. Further ones are sent, too, but challenges to them are not answered.
const MAX_PENDING: usize = 16_384;

/// All pending BYEs, by their owners.
#[derive(Default)]
pub(crate) struct PendingByes {
    by_owner: HashMap<u64, PendingBye, RandomState>,
    count: u32,
    /// Notified when no BYE is pending any more.
    waiters: Vec<oneshot::Sender<()>>,
}

struct PendingBye {
    dialog: Dialog,
    requests: DialogClient,
    origin: Option<Origin>,
    /// Ends with the response.
    _span: Span,
}

impl PendingByes {
    /// Whether a request is a pending BYE.
    pub(crate) fn owns(owner: u64) -> bool {
        owner >> 32 == OWNER_KIND
    }

    /// Sends the BYE of a call, if it has a dialog.
    pub(crate) fn send(
        &mut self,
        call: &mut LiveCall,
        bye: DialogRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(dialog) = call.dialog().cloned() else {
            return;
        };
        self.count = self.count.wrapping_add(1);
        let owner = OWNER_KIND << 32 | u64::from(self.count);
        let mut pending = PendingBye {
            dialog,
            requests: call.requests.successor(owner),
            origin: call.origin(),
            _span: spans::bye(call.spans.call(), "tandem"),
        };
        let sent = pending
            .requests
            .ask(&mut pending.dialog, bye, endpoint, now);
        if sent.is_ok() && self.by_owner.len() < MAX_PENDING {
            self.by_owner.insert(owner, pending);
        }
    }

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
}

impl Gateway {
    /// A BYE got a response. A challenge is answered, within the bounds of [`tandem_sip_proto::digest::DigestClient`]; any
    /// other final response ends the dialog.
    pub(crate) fn bye_answered(
        &mut self,
        (owner, tx): (u64, ClientTx),
        response: Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let pending = self.byes.by_owner.get(&owner);
        let origin = pending.and_then(|pending| pending.origin.as_ref());
        let login = self.login_for(origin, &response);
        let Some(pending) = self.byes.by_owner.get_mut(&owner) else {
            return;
        };
        let PendingBye {
            dialog, requests, ..
        } = pending;
        if let Some(login) = login.filter(|_| requests.has_no_login()) {
            requests.log_in(login);
        }
        let asked = requests.handle_response(tx, response, dialog, endpoint, now);
        if asked.is_some() {
            self.byes.remove(owner);
        }
    }

    /// A BYE got no response, although its transaction has repeated it.
    pub(crate) fn bye_failed(&mut self, (owner, tx): (u64, ClientTx), failure: Failure) {
        let pending = self.byes.by_owner.get_mut(&owner);
        if pending.is_some_and(|one| one.requests.handle_failure(tx, failure).is_some()) {
            self.byes.remove(owner);
        }
    }
}
