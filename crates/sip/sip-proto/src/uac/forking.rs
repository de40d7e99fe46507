use std::time::{Duration, Instant};

use smallvec::{SmallVec, smallvec};

use super::{InviteForm, Refused, RefusedBy, Silence, TriedTarget, Uac, UacEvent, UacPolicy};
use crate::{ClientTx, Dialog, Endpoint, Failure, Flow, Message, PendingInvite};

/// How long a contact may take for its first response: three retransmissions. With 64·T1, an unplugged phone would delay
/// the refusal of a busy one for half a minute.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// An outgoing call that may ring at several contacts at once. The first answer wins, and the other contacts get CANCEL,
/// as from a forking proxy (RFC 3261 §16.7). Its methods are used like those of [`Uac`].
pub struct ForkingUac {
    branches: SmallVec<[Branch; 1]>,
    /// The best refusal so far.
    refusal: Option<Refused>,
    /// The targets of the branches that have ended.
    tried: Vec<TriedTarget>,
    /// The highest CSeq number of the branches that have ended.
    sequence: u32,
    /// The form of the INVITE (its offer and optional content) in the branch that had the last event.
    form: InviteForm,
}

/// A registered contact.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ForkTarget {
    /// The Request-URI.
    pub uri: Box<str>,
    /// The value of Route (RFC 3327 §5.4); may be empty.
    pub path: Box<str>,
    /// The flow to the contact, or to the first proxy of the path.
    pub flow: Flow,
}

/// The call to one contact, or the only call if there are no contacts.
struct Branch {
    uac: Uac,
    /// `None` for a call without contacts.
    flow: Option<Flow>,
}

impl ForkingUac {
    /// Copies a call that is not placed yet for each contact. Without contacts, the call stays as it is.
    #[must_use]
    pub fn new(uac: Uac, contacts: &[ForkTarget]) -> Self {
        let branches = match contacts {
            [] => smallvec![Branch { uac, flow: None }],
            _ => contacts
                .iter()
                .filter_map(|contact| Branch::to(contact, &uac))
                .collect(),
        };
        Self {
            branches,
            refusal: None,
            tried: Vec::new(),
            sequence: 0,
            form: InviteForm::default(),
        }
    }

    /// Sends the INVITE to each contact, or else to the first of `targets`.
    pub fn place(
        &mut self,
        token: u64,
        mut targets: Vec<Flow>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        for Branch { uac, flow } in &mut self.branches {
            uac.set_token(token);
            let targets = flow.map_or_else(|| std::mem::take(&mut targets), |flow| vec![flow]);
            uac.place(targets, endpoint, now);
            if let Some(attempt) = uac.attempt.as_mut().filter(|_| flow.is_some()) {
                attempt.until = Some(now + RESPONSE_TIMEOUT);
                // Unlike a provider, a phone does not open a new connection for its final response.
                if attempt.flow.transport.is_reliable() {
                    endpoint.bind_to_connection(attempt.tx);
                }
            }
        }
    }

    /// The call that has reported [`UacEvent::Redirected`]. Contacts cannot redirect a call.
    pub fn redirected(&mut self) -> Option<&mut Uac> {
        self.uacs().next()
    }

    /// Lets later CANCELs say that another phone has answered.
    pub fn mark_completed_elsewhere(&mut self, endpoint: &mut Endpoint) {
        for attempt in self.uacs().filter_map(|uac| uac.attempt.as_ref()) {
            endpoint.mark_completed_elsewhere(attempt.tx);
        }
    }

    /// Adds a header field to later CANCELs. Fields that every request has anyway, such as To, are ignored.
    pub fn add_cancel_field(&mut self, name: &str, value: &str, endpoint: &mut Endpoint) {
        for attempt in self.uacs().filter_map(|uac| uac.attempt.as_ref()) {
            endpoint.add_cancel_field(attempt.tx, name, value);
        }
    }

    /// Cancels all branches.
    pub fn cancel(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.uacs().for_each(|uac| uac.cancel(endpoint, now));
    }

    /// The INVITE that has no response beyond 100 yet, if there is one.
    #[must_use]
    pub fn silence(&self) -> Option<Silence> {
        let uac = &self.branches.first()?.uac;
        let attempt = uac.attempt.as_ref().filter(|one| !one.has_progress)?;
        Some(Silence {
            since: attempt.sent_at,
            has_response: attempt.has_response,
            is_last_target: uac.targets.is_empty(),
        })
    }

    /// Gives up a call that will be placed elsewhere. Its INVITE is not repeated, counts as timed out, and is cancelled as
    /// soon as RFC 3261 §9.1 allows.
    pub fn abandon(&mut self, endpoint: &mut Endpoint, now: Instant) {
        for uac in self.uacs() {
            if let Some(attempt) = &uac.attempt {
                endpoint.stop_retransmissions(attempt.tx);
            }
            uac.cancel_with(408, RefusedBy::Failure(Failure::Timeout), endpoint, now);
        }
    }

    /// The highest CSeq number that was sent in an INVITE.
    #[must_use]
    pub fn sequence(&self) -> u32 {
        let pending = self.branches.iter().map(|branch| branch.uac.sequence);
        pending.fold(self.sequence, u32::max)
    }

    /// The INVITEs without a final response, for [`Endpoint::cancel_inherited`] in another process.
    #[must_use]
    pub fn sent_invites(&self, endpoint: &Endpoint) -> Vec<PendingInvite> {
        let attempts = self.branches.iter().flat_map(|branch| &branch.uac.attempt);
        attempts
            .filter_map(|attempt| {
                let early = attempt.early.iter().map(|early| early.dialog.save());
                endpoint.sent_invite(attempt.tx, early.collect())
            })
            .collect()
    }

    /// The targets that were sent the INVITE, oldest first.
    #[must_use]
    pub fn tried(&self) -> Vec<TriedTarget> {
        let pending = self.branches.iter().flat_map(|branch| &branch.uac.tried);
        let mut tried: Vec<_> = self.tried.iter().chain(pending).copied().collect();
        tried.sort_by_key(|target| target.started);
        tried
    }

    /// The early dialog with this remote tag.
    pub fn early(&mut self, remote_tag: &[u8]) -> Option<&mut Dialog> {
        self.uacs().find_map(|uac| uac.early(remote_tag))
    }

    /// Whether there is an early dialog with this remote tag.
    #[must_use]
    pub fn has_early(&self, remote_tag: &[u8]) -> bool {
        self.branches
            .iter()
            .any(|branch| branch.uac.has_early(remote_tag))
    }

    /// The next event. A refusal is reported when the last branch has failed, or at once if it is a 6xx.
    pub fn poll_event(&mut self, endpoint: &mut Endpoint, now: Instant) -> Option<UacEvent> {
        loop {
            let next = |(index, uac): (usize, &mut Uac)| Some((index, uac.poll_event()?));
            let (index, event) = self.uacs().enumerate().find_map(next)?;
            self.form = self.branches[index].uac.fallbacks.form();
            match event {
                UacEvent::Progress(_) | UacEvent::Redirected { .. } => return Some(event),
                UacEvent::Answered(_) => {
                    self.remove_branch(index);
                    self.mark_completed_elsewhere(endpoint);
                    self.cancel(endpoint, now);
                    while !self.branches.is_empty() {
                        self.remove_branch(0);
                    }
                    return Some(event);
                }
                UacEvent::Refused(refused) => {
                    self.remove_branch(index);
                    // A 6xx speaks for all phones of the callee (RFC 3261 §16.7, step 5).
                    if refused.status >= 600 {
                        self.cancel(endpoint, now);
                    }
                    let both = self.refusal.take().into_iter().chain([refused]);
                    // A decline or a busy phone tells the caller more than other refusals, and any response more than a
                    // timeout.
                    self.refusal = both.max_by_key(|one| {
                        (one.status >= 600, one.status == 486, one.message.is_some())
                    });
                    if self.branches.is_empty() {
                        return self.refusal.take().map(UacEvent::Refused);
                    }
                }
            }
        }
    }

    /// The form of the INVITE that the last event belongs to. Each contact may have accepted another offer.
    #[must_use]
    pub fn form(&self) -> InviteForm {
        self.form
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.branches
            .iter()
            .filter_map(|branch| branch.uac.poll_timeout())
            .min()
    }

    /// Handles the expired timers of all branches.
    pub fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.uacs()
            .for_each(|uac| uac.handle_timeout(endpoint, now));
    }

    /// Handles the failure of one of its requests.
    pub fn handle_failure(
        &mut self,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.uacs()
            .for_each(|uac| uac.handle_failure(tx, failure, endpoint, now));
    }

    /// Handles a response to one of its requests.
    pub fn handle_response(
        &mut self,
        tx: ClientTx,
        message: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let has_sent = |uac: &Uac| uac.is_current_attempt(tx) || uac.dialog_of_prack(tx).is_some();
        if let Some(uac) = self.uacs().find(|uac| has_sent(uac)) {
            uac.handle_response(tx, message, flow, endpoint, now);
        }
    }

    fn remove_branch(&mut self, index: usize) {
        let branch = self.branches.remove(index);
        self.sequence = self.sequence.max(branch.uac.sequence);
        self.tried.extend(branch.uac.tried);
    }

    fn uacs(&mut self) -> impl Iterator<Item = &mut Uac> {
        self.branches.iter_mut().map(|branch| &mut branch.uac)
    }
}

impl Branch {
    /// `None` if the contact or its path cannot be written into an INVITE.
    fn to(contact: &ForkTarget, call: &Uac) -> Option<Self> {
        let mut invitation = call.invitation.clone();
        invitation.uri = contact.uri.as_bytes().to_vec();
        invitation
            .headers
            .retain(|(name, _)| !name.eq_ignore_ascii_case("Route"));
        if !contact.path.is_empty() {
            invitation
                .headers
                .push(("Route".to_owned(), contact.path.as_bytes().to_vec()));
        }
        let policy = UacPolicy {
            redirections: 0,
            ..call.policy.clone()
        };
        let mut uac = Uac::new(invitation, policy, call.token, call.seed).ok()?;
        uac.fallbacks.clone_from(&call.fallbacks);
        Some(Self {
            uac,
            flow: Some(contact.flow),
        })
    }
}
