//! The notifier of RFC 6665: it keeps the subscriptions of phones, and sends a NOTIFY when the watched account changes.
//!
//! The *resource* of a subscription is the watched account. The *token* of a NOTIFY is the number that the SIP endpoint
//! returns with its response; its lower half is the id of the subscription.

use std::collections::{BTreeSet, HashMap};
use std::time::Instant;

use tandem_limits::ProjectShares;
use tandem_model::{AccountId, ProjectId};
use tandem_sip_proto::{Deadlines, Endpoint, Flow, Message, ServerTx};

use crate::{Presence, Refusal, Subscription};

/// The most subscriptions of one notifier. Further ones get 503.
const MAX_SUBSCRIPTIONS: usize = 200_000;
/// The most subscriptions of one account, enough for the lamps of an attendant's console. Another one replaces the oldest,
/// which a restarted phone has probably left behind.
pub(crate) const MAX_OF_SUBSCRIBER: usize = 256;

/// The subscriptions of one SIP thread. Call [`Self::notify`] after each input.
#[derive(Default)]
pub struct Notifier {
    by_id: HashMap<u32, Box<Subscription>>,
    by_tag: HashMap<Vec<u8>, u32>,
    by_resource: AccountIndex,
    by_subscriber: AccountIndex,
    shares: ProjectShares,
    expiries: Deadlines<u32>,
    /// Subscriptions that may need a NOTIFY.
    due: BTreeSet<u32>,
    last_id: u32,
}

type AccountIndex = BTreeSet<(AccountId, u32)>;

fn ids<'a>(index: &'a AccountIndex, account: &AccountId) -> impl Iterator<Item = u32> + use<'a> {
    index
        .range((account.clone(), 0)..=(account.clone(), u32::MAX))
        .map(|(_, id)| *id)
}

impl Notifier {
    /// The number of subscriptions.
    #[must_use]
    pub fn count(&self) -> usize {
        self.by_id.len()
    }

    /// Accepts a new subscription, and answers its request.
    ///
    /// # Errors
    /// [`Refusal::UNAVAILABLE`] if there are too many, or if the subscriber's project has its share.
    pub fn subscribe(
        &mut self,
        project: ProjectId,
        mut subscription: Subscription,
        request: &Message,
        tx: ServerTx,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Result<(), Refusal> {
        let of_subscriber: Vec<_> = ids(&self.by_subscriber, &subscription.subscriber).collect();
        if of_subscriber.len() >= MAX_OF_SUBSCRIBER {
            self.remove(of_subscriber[0]);
        }
        self.last_id = self.last_id.wrapping_add(1);
        let id = self.last_id;
        if self.by_id.contains_key(&id) || !self.shares.try_add(project, MAX_SUBSCRIPTIONS) {
            return Err(Refusal::UNAVAILABLE);
        }
        subscription.project = project;
        subscription.accept(request, tx, endpoint, now);
        self.by_tag
            .insert(subscription.tag.clone().into_bytes(), id);
        self.by_resource.insert((subscription.resource.clone(), id));
        self.by_subscriber
            .insert((subscription.subscriber.clone(), id));
        self.expiries.set(id, None, subscription.expires_at);
        self.by_id.insert(id, Box::new(subscription));
        self.due.insert(id);
        Ok(())
    }

    /// Answers a SUBSCRIBE inside a dialog, which extends or ends its subscription.
    ///
    /// # Errors
    /// The [`Refusal`] to answer with.
    pub fn refresh(
        &mut self,
        request: &Message,
        tx: ServerTx,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Result<(), Refusal> {
        let tag = request
            .to()
            .ok()
            .and_then(|to| to.tag())
            .unwrap_or_default();
        let id = *self.by_tag.get(tag).ok_or(Refusal::NO_SUBSCRIPTION)?;
        let subscription = self.by_id.get_mut(&id).ok_or(Refusal::NO_SUBSCRIPTION)?;
        subscription.refresh(request, flow)?;
        let before = subscription.expires_at;
        subscription.accept(request, tx, endpoint, now);
        self.expiries.set(id, before, subscription.expires_at);
        self.due.insert(id);
        Ok(())
    }

    /// Notes that the presence of an account may have changed.
    pub fn handle_change(&mut self, account: &AccountId) {
        self.due.extend(ids(&self.by_resource, account));
    }

    /// Lets [`Self::notify`] examine every subscription.
    pub fn handle_change_of_all(&mut self) {
        self.due.extend(self.by_id.keys());
    }

    /// Handles a response to a NOTIFY, or its timeout as 408. A failure ends the subscription (RFC 6665 §4.2.2).
    pub fn handle_response(&mut self, token: u64, status: u16) {
        // The upper half is the `token_kind` that was passed to `notify`.
        let id = token as u32;
        match (status, self.by_id.get_mut(&id)) {
            (..200, _) | (_, None) => {}
            (200..300, Some(subscription)) => {
                // Changes were held back while the NOTIFY was pending.
                subscription.awaits_response = false;
                self.due.insert(id);
            }
            (300.., Some(_)) => self.remove(id),
        }
    }

    /// Sends the notifications that are due. `token_kind` becomes the upper half of their token.
    ///
    /// `presence` returns the state that a subscription may see, or the reason of RFC 6665 §4.1.3 that ends it.
    pub fn notify(
        &mut self,
        token_kind: u64,
        presence: impl Fn(&Subscription) -> Result<Presence, &'static str>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        while let Some((_, id)) = self.expiries.pop_due(now) {
            self.due.insert(id);
        }
        while let Some(id) = self.due.pop_first() {
            let Some(subscription) = self.by_id.get_mut(&id).filter(|one| !one.awaits_response)
            else {
                continue;
            };
            let (notify, is_last) = match presence(subscription) {
                Ok(presence) => (
                    subscription.notify(&presence, now),
                    subscription.time_left(now).is_zero(),
                ),
                Err(reason) => (Some(subscription.terminate(reason)), true),
            };
            if let Some((request, flow)) = notify {
                subscription.awaits_response = true;
                endpoint.request(&request.of(token_kind << 32 | u64::from(id)), flow, now);
            }
            if is_last {
                self.remove(id);
            }
        }
    }

    fn remove(&mut self, id: u32) {
        if let Some(subscription) = self.by_id.remove(&id) {
            self.shares.remove(subscription.project);
            self.by_tag.remove(subscription.tag.as_bytes());
            self.expiries.set(id, subscription.expires_at, None);
            self.by_resource.remove(&(subscription.resource, id));
            self.by_subscriber.remove(&(subscription.subscriber, id));
        }
    }
}
