//! One SIP subscription: its dialog, its expiry, and the NOTIFY requests that it needs.

use std::time::{Duration, Instant};

use tandem_model::{Account, AccountId, ProjectId};
use tandem_sip_proto::{
    Dialog, Endpoint, Flow, HeaderName, Message, Method, OutgoingRequest, Reply, ServerTx,
};

use crate::binding::still_admits;
use crate::package::{State, event};
use crate::register::{address_of_record, delta_seconds};
use crate::{Package, Presence, Refusal};

/// The longest subscription. Subscriptions end with their gateway, which a phone only notices when it refreshes.
const MAX_EXPIRY: Duration = Duration::from_secs(600);
/// The largest SUBSCRIBE, which bounds the memory of its dialog.
const MAX_REQUEST_OCTETS: usize = 4096;

/// One account's subscription to the state of an account (RFC 6665 §4.2).
pub struct Subscription {
    pub subscriber: AccountId,
    /// The watched account.
    pub resource: AccountId,
    /// The project of both accounts, once the notifier has accepted the subscription.
    pub(crate) project: ProjectId,
    credentials_hash: u64,
    dialog: Dialog,
    flow: Flow,
    pub(crate) tag: String,
    package: Package,
    /// The value of `Event`, whose `id` each NOTIFY must repeat.
    event: String,
    entity: String,
    /// `None` until the first SUBSCRIBE is answered.
    pub(crate) expires_at: Option<Instant>,
    /// The state in the last NOTIFY.
    notified: Option<State>,
    /// The number of bodies sent (RFC 4235 §4.1).
    version: u32,
    /// Each SUBSCRIBE gets a NOTIFY, even if the state is the same (RFC 6665 §4.2.1.2).
    is_refreshed: bool,
    /// One NOTIFY at a time, so that none overtakes another.
    pub(crate) awaits_response: bool,
}

impl Subscription {
    /// Reads the SUBSCRIBE that has created `dialog` with our `tag`.
    ///
    /// # Errors
    /// The [`Refusal`] to answer with.
    pub fn new(
        request: &Message,
        flow: Flow,
        mut dialog: Dialog,
        tag: String,
        subscriber: &Account,
        resource: Option<&Account>,
    ) -> Result<Self, Refusal> {
        let package = checked_package(request)?;
        dialog.pin_to_peer();
        let resource = match package {
            // Phones name their own account or the number of the voicemail service.
            Package::MessageSummary if resource.is_none_or(|one| one.id == subscriber.id) => {
                subscriber
            }
            Package::MessageSummary => return Err(Refusal::OTHER_ACCOUNT),
            Package::Dialog | Package::Presence => resource.ok_or(Refusal::NO_ACCOUNT)?,
        };
        Ok(Self {
            subscriber: subscriber.id.clone(),
            resource: resource.id.clone(),
            project: ProjectId::DEFAULT,
            credentials_hash: subscriber.spec.credentials_hash(),
            dialog,
            flow,
            tag,
            package,
            event: String::from_utf8_lossy(event(request)).into_owned(),
            entity: address_of_record(request),
            expires_at: None,
            notified: None,
            version: 0,
            is_refreshed: false,
            awaits_response: false,
        })
    }

    /// Whether the subscriber's account would still accept the SUBSCRIBE.
    #[must_use]
    pub fn is_valid_for(&self, subscriber: &Account) -> bool {
        still_admits(subscriber, self.credentials_hash, self.flow.peer.ip())
    }

    /// Checks a SUBSCRIBE inside the dialog. A phone with a new address must subscribe again, with credentials.
    pub(crate) fn refresh(&mut self, request: &Message, flow: Flow) -> Result<(), Refusal> {
        if flow.peer.ip() != self.flow.peer.ip()
            || !self.dialog.is_named_by(request)
            || checked_package(request)? != self.package
        {
            return Err(Refusal::NO_SUBSCRIPTION);
        }
        self.dialog
            .accept(request)
            .map_err(|_| Refusal::OUT_OF_ORDER)?;
        self.dialog.refresh(request);
        self.dialog.follow_connection(flow);
        Ok(())
    }

    /// Answers a SUBSCRIBE with 200, and sets the expiry.
    pub(crate) fn accept(
        &mut self,
        request: &Message,
        tx: ServerTx,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let wanted = request.header(HeaderName::Expires).and_then(delta_seconds);
        let expiry = wanted.unwrap_or(MAX_EXPIRY).min(MAX_EXPIRY);
        self.expires_at = Some(now + expiry);
        self.is_refreshed = true;
        let expires = expiry.as_secs().to_string();
        let contact = self.dialog.contact(self.flow);
        let reply = Reply::new(200)
            .to_tag(&self.tag)
            .header("Expires", &expires)
            .header("Contact", &contact);
        endpoint.respond(tx, &reply, now);
    }

    pub(crate) fn time_left(&self, now: Instant) -> Duration {
        self.expires_at
            .unwrap_or(now)
            .saturating_duration_since(now)
    }

    /// The next NOTIFY, unless the subscriber is up to date.
    pub(crate) fn notify(
        &mut self,
        presence: &Presence,
        now: Instant,
    ) -> Option<(OutgoingRequest, Flow)> {
        let state = self.package.state(presence);
        let left = self.time_left(now);
        let (request, flow) = if left.is_zero() {
            self.terminate("timeout")
        } else if std::mem::take(&mut self.is_refreshed) || self.notified.as_ref() != Some(&state) {
            self.request(&format!("active;expires={}", left.as_secs().max(1)))
        } else {
            return None;
        };
        let body = state.body(self.notified.as_ref(), &self.entity, self.version);
        self.notified = Some(state);
        self.version = self.version.wrapping_add(1);
        Some((
            request.with_body(self.package.content_type(), body.into()),
            flow,
        ))
    }

    /// The last NOTIFY, with a reason of RFC 6665 §4.1.3.
    pub(crate) fn terminate(&mut self, reason: &str) -> (OutgoingRequest, Flow) {
        self.request(&format!("terminated;reason={reason}"))
    }

    fn request(&mut self, state: &str) -> (OutgoingRequest, Flow) {
        let contact = self.dialog.contact(self.flow);
        let headers = [
            ("Contact", &*contact),
            ("Event", &*self.event),
            ("Subscription-State", state),
        ];
        self.dialog.request(Method::Notify, &headers)
    }
}

fn checked_package(request: &Message) -> Result<Package, Refusal> {
    if request.bytes().len() > MAX_REQUEST_OCTETS {
        return Err(Refusal::TOO_LARGE);
    }
    Package::of(request)
}
