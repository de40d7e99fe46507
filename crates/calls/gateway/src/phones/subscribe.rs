//! Subscriptions of phones to the state of accounts (RFC 6665).

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::Account;
use tandem_registrar::{Cursor, Notifier, Refusal, Subscription};
use tandem_sip_proto::{Dialog, Endpoint, Flow, Message, ServerTx};
use tandem_telemetry::instruments;

use super::Phones;
use super::lookups::{Lookups, NextStep};
use crate::auth::Authenticator;
use crate::edge::Edge;
use crate::guard::refused_for_peer;
use crate::project;
use crate::sip::request::IncomingRequest;
use crate::token::Token;

/// How often a thread with subscriptions looks for changes and expiries. This also limits the rate of NOTIFYs.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// How long other nodes keep sending us the changes of a watched account, the *resource* of a subscription. Each
/// refresh of the subscription renews this lease, and so at least every ten minutes.
const RESOURCE_LEASE: Duration = Duration::from_secs(630);

/// The subscriptions of one SIP thread.
#[derive(Default)]
pub(crate) struct Subscriptions {
    notifier: Notifier,
    /// The changes that the notifier knows of.
    cursor: Cursor,
    /// `None` without subscriptions.
    pub(super) due_at: Option<Instant>,
    /// This thread's part of the metric.
    reported: i32,
}

impl Phones {
    pub(crate) fn handle_subscribe(
        &mut self,
        incoming: IncomingRequest<'_>,
        auth: &Authenticator,
        edge: &mut Edge,
        lookups: &mut Lookups,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let IncomingRequest { tx, message, flow } = incoming;
        // A To tag marks the refresh of a subscription, whose first SUBSCRIBE has authenticated.
        let outcome = if message.to().is_ok_and(|to| to.tag().is_some()) {
            self.subscriptions
                .notifier
                .refresh(message, tx, flow, endpoint, now)
        } else if !self.services.plane.has_log() {
            Err(Refusal::UNAVAILABLE)
        } else if let Some(account) = auth.authenticate_account(
            project::of_phone(message, &self.services.plane),
            incoming,
            edge,
            endpoint,
            now,
        ) {
            // The request waits for the state of the watched account from other nodes. Otherwise the first NOTIFY could
            // switch off a busy lamp that should be on.
            let next = NextStep::Subscribe(Arc::clone(&account));
            let resource = self.account_in_to(message);
            if !resource.is_some_and(|resource| lookups.defer(incoming, &resource.id, next, now)) {
                self.finish_subscribe(incoming, &account, endpoint, now);
            }
            return;
        } else {
            return;
        };
        self.conclude(tx, outcome, endpoint, now);
    }

    /// Answers a first SUBSCRIBE that has proved its account.
    pub(crate) fn finish_subscribe(
        &mut self,
        incoming: IncomingRequest<'_>,
        subscriber: &Account,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let IncomingRequest { tx, message, flow } = incoming;
        let outcome = self.subscribe(subscriber, message, tx, flow, endpoint, now);
        self.conclude(tx, outcome, endpoint, now);
    }

    /// Sends the NOTIFYs that an accepted SUBSCRIBE has made due, or else the refusal.
    fn conclude(
        &mut self,
        tx: ServerTx,
        outcome: Result<(), Refusal>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match outcome {
            Ok(()) => self.notify_subscribers(endpoint, now),
            Err(refusal) => self.refuse_phone(tx, refusal, endpoint, now),
        }
    }

    fn subscribe(
        &mut self,
        subscriber: &Account,
        request: &Message,
        tx: ServerTx,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Result<(), Refusal> {
        if self.is_draining {
            return Err(Refusal::UNAVAILABLE);
        }
        let tag = self
            .command_sender
            .draw_tag(|| format!("{:016x}", rand::random::<u64>()));
        let project = self
            .services
            .plane
            .cluster_catalog()
            .projects()
            .of_object(subscriber.id.as_str());
        let dialog = Dialog::uas(request, &tag, flow)
            .map_err(|_| Refusal::BAD_REQUEST)?
            .with_refused_networks(refused_for_peer(project, flow, endpoint))
            .with_host_name(self.config.host_name(None, flow));
        let resource = self.account_in_to(request);
        let subscription =
            Subscription::new(request, flow, dialog, tag, subscriber, resource.as_deref())?;
        let own = &mut self.subscriptions;
        if own.due_at.is_none() {
            own.cursor = self
                .services
                .phones
                .with_locations(|locations| locations.cursor());
            own.due_at = Some(now + POLL_INTERVAL);
        }
        let project = project::of_phone(request, &self.services.plane);
        own.notifier
            .subscribe(project, subscription, request, tx, endpoint, now)
    }

    pub(super) fn subscriptions_due(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let own = &mut self.subscriptions;
        if own.due_at.is_none_or(|at| at > now) {
            return;
        }
        self.services.phones.with_locations(|locations| {
            locations.read_changes(&mut own.cursor, |account, _| {
                own.notifier.handle_change(account)
            });
        });
        // Makes every subscription due for the NOTIFY that sends its phone to another gateway.
        if self.is_draining {
            own.notifier.handle_change_of_all();
        }
        let count = i32::try_from(own.notifier.count()).unwrap_or(i32::MAX);
        instruments::phone_subscriptions(count - std::mem::replace(&mut own.reported, count));
        let has_more_pages = own.cursor.shard != 0;
        own.due_at = (count > 0).then(|| {
            if has_more_pages {
                now
            } else {
                now + POLL_INTERVAL
            }
        });
        self.notify_subscribers(endpoint, now);
    }

    fn notify_subscribers(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let plane = &self.services.plane;
        let is_draining = self.is_draining;
        let catalog = plane.cluster_catalog();
        let presence = |subscription: &Subscription| {
            let catalog = catalog.containing(subscription.subscriber.as_str());
            let subscriber = catalog.accounts().by_id(subscription.subscriber.as_str());
            if is_draining || !subscriber.is_some_and(|account| subscription.is_valid_for(account))
            {
                // The phone subscribes again at once: at another gateway, or with its new password.
                return Err("deactivated");
            }
            let resource = catalog.accounts().by_id(subscription.resource.as_str());
            let resource = &resource.ok_or("noresource")?.id;
            let registry = &self.services.phones;
            registry.keep_current(resource, RESOURCE_LEASE);
            Ok(registry.presence(resource))
        };
        self.subscriptions
            .notifier
            .notify(Token::SUBSCRIPTION_KIND, presence, endpoint, now);
    }

    /// Handles the outcome of a NOTIFY to a subscriber.
    pub(crate) fn handle_notify_status(
        &mut self,
        token: u64,
        status: u16,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.subscriptions.notifier.handle_response(token, status);
        self.notify_subscribers(endpoint, now);
    }
}
