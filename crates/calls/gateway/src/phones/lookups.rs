//! Requests that wait until this node has the current state of an account.
//!
//! The phones of an account may be registered at other nodes. A *look-up* asks other nodes for the account's
//! registrations and calls. The SIP thread cannot block, so it keeps the request here and polls for the result.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::{Account, AccountId};
use tandem_registrar_io::phones::{Lookup, PhoneRegistry};
use tandem_sip_proto::{Endpoint, Flow, Message, Reply, ServerTx};

use crate::sip::request::IncomingRequest;

/// The most requests of one thread that wait. Further ones go on with the state that this node has.
const MAX_WAITING: usize = 1024;
/// How often waiting requests are examined. The interval is short, because the look-up is answered within this region.
const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// The waiting requests of one SIP thread.
pub(crate) struct Lookups {
    registry: Arc<PhoneRegistry>,
    waiting: Vec<WaitingRequest>,
    due_at: Option<Instant>,
}

/// A request, and the account that it waits for.
pub(crate) struct WaitingRequest {
    tx: ServerTx,
    message: Message,
    flow: Flow,
    account: AccountId,
    next: NextStep,
}

/// Where the handling of a request goes on. Credentials can be used only once, so the proven account is kept.
pub(crate) enum NextStep {
    Register(Arc<Account>),
    Subscribe(Arc<Account>),
    /// The INVITE has no credentials, and is routed again.
    Invite,
}

impl Lookups {
    pub(crate) fn new(registry: Arc<PhoneRegistry>) -> Self {
        Self {
            registry,
            waiting: Vec::new(),
            due_at: None,
        }
    }

    /// Keeps a request if other nodes must be asked for the account first. Returns whether it has.
    pub(crate) fn defer(
        &mut self,
        request: IncomingRequest<'_>,
        account: &AccountId,
        next: NextStep,
        now: Instant,
    ) -> bool {
        if self.registry.poll_lookup(account) != Lookup::Waiting
            || self.waiting.len() >= MAX_WAITING
        {
            return false;
        }
        tracing::debug!(%account, "a request waits for the state of an account");
        self.due_at.get_or_insert(now + POLL_INTERVAL);
        self.waiting.push(WaitingRequest {
            tx: request.tx,
            message: request.message.clone(),
            flow: request.flow,
            account: account.clone(),
            next,
        });
        true
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.due_at
    }

    /// Removes the requests whose look-up is over, in the order of their arrival.
    pub(crate) fn take_ready(&mut self, now: Instant) -> Vec<WaitingRequest> {
        if self.due_at.is_none_or(|at| at > now) {
            return Vec::new();
        }
        let is_ready = |request: &WaitingRequest| {
            self.registry.poll_lookup(&request.account) != Lookup::Waiting
        };
        let (ready, waiting) = std::mem::take(&mut self.waiting)
            .into_iter()
            .partition(is_ready);
        self.waiting = waiting;
        self.due_at = (!self.waiting.is_empty()).then(|| now + POLL_INTERVAL);
        ready
    }

    /// Ends an INVITE, if it is a waiting one.
    pub(crate) fn cancel(&mut self, tx: ServerTx, endpoint: &mut Endpoint, now: Instant) {
        if let Some(index) = self.waiting.iter().position(|request| request.tx == tx) {
            self.waiting.remove(index);
            endpoint.respond(tx, &Reply::new(487).to_tag("cancelled"), now);
        }
    }
}

impl WaitingRequest {
    pub(crate) fn request(&self) -> IncomingRequest<'_> {
        IncomingRequest {
            tx: self.tx,
            message: &self.message,
            flow: self.flow,
        }
    }

    pub(crate) fn next(&self) -> &NextStep {
        &self.next
    }
}
