//! The registrar (RFC 3261 §10.3).

use std::sync::Arc;
use std::time::Instant;

use tandem_model::Account;
use tandem_registrar::{Refusal, Register};
use tandem_sip_proto::{Endpoint, Flow, Message, Reply};
use tandem_telemetry::instruments;

use super::Phones;
use super::lookups::{Lookups, NextStep};
use super::unstored::Registered;
use crate::auth::Authenticator;
use crate::auth::accounts::respond_once;
use crate::edge::Edge;
use crate::guard::refused_for_peer;
use crate::project;
use crate::sip::request::IncomingRequest;

type Headers = Vec<(&'static str, String)>;

impl Phones {
    /// Answers a REGISTER (RFC 3261 §10.3). Its contacts are not read before it has authenticated.
    pub(crate) fn handle_register(
        &mut self,
        incoming: IncomingRequest<'_>,
        auth: &Authenticator,
        edge: &mut Edge,
        lookups: &mut Lookups,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let IncomingRequest { tx, message, flow } = incoming;
        // Before authentication, because a retransmission has a used nonce count and would be challenged again.
        let fingerprint = self.accepted.fingerprint(message, flow.peer);
        if self.accepted.contains(fingerprint, now)
            && let Some(headers) = self.repeat_registration(message, flow)
        {
            return respond_once(tx, Reply::new(200), &headers, endpoint, now);
        }
        if !self.services.plane.has_log() {
            // The account would be unknown, and its right password would count as a guess.
            return self.refuse_phone(tx, Refusal::UNAVAILABLE, endpoint, now);
        }
        let Some(account) = auth.authenticate_account(
            project::of_phone(message, &self.services.plane),
            incoming,
            edge,
            endpoint,
            now,
        ) else {
            return instruments::phone_registration("challenged");
        };
        // The request may remove, replace or list bindings of other gateways.
        if !lookups.defer(
            incoming,
            &account.id,
            NextStep::Register(Arc::clone(&account)),
            now,
        ) {
            self.finish_register(incoming, &account, endpoint, now);
        }
    }

    /// Answers a REGISTER that has proved its account.
    pub(crate) fn finish_register(
        &mut self,
        incoming: IncomingRequest<'_>,
        account: &Account,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let IncomingRequest { tx, message, flow } = incoming;
        match self.register(account, message, flow, endpoint) {
            Ok(response) => {
                instruments::phone_registration("accepted");
                let fingerprint = self.accepted.fingerprint(message, flow.peer);
                self.accepted.insert(fingerprint, now);
                self.unstored.respond(tx, response, endpoint, now);
            }
            Err(refusal) => {
                instruments::phone_registration("refused");
                tracing::debug!(account = %account.id, ?refusal, "a registration was refused");
                self.refuse_phone(tx, refusal, endpoint, now);
            }
        }
    }

    /// Changes the bindings, and returns the 200.
    fn register(
        &self,
        account: &Account,
        request: &Message,
        flow: Flow,
        endpoint: &Endpoint,
    ) -> Result<Registered, Refusal> {
        // The first comparison spares most requests a second look-up.
        let is_own = request
            .to()
            .is_ok_and(|to| to.uri().user() == account.spec.user.as_bytes())
            || self
                .account_in_to(request)
                .is_some_and(|named| named.id == account.id);
        if !is_own {
            return Err(Refusal::OTHER_ACCOUNT);
        }
        let request = Register::parse(request, flow, &self.config.registrar.policy)?;
        // A phone may still remove its bindings at a draining gateway.
        if self.is_draining && request.adds_bindings() {
            return Err(Refusal::UNAVAILABLE);
        }
        let plane = &self.services.plane;
        let project = plane
            .cluster_catalog()
            .projects()
            .of_object(account.id.as_str());
        let refused = refused_for_peer(project, flow, endpoint);
        let revision = plane.cluster_catalog().revision();
        let now = tandem_telemetry::now();
        let registry = &self.services.phones;
        let (bindings, change) = registry.with_locations(|locations| {
            let is_refresh = locations.is_refresh(&account.id, &request, now);
            let bindings = locations.register(account, revision, &request, &refused, now)?;
            // The 200 waits until the change with this sequence number is on disk. 0 sends it at once.
            let change = if is_refresh {
                0
            } else {
                locations.cursor().since
            };
            Ok::<_, Refusal>((bindings, change))
        })?;
        let headers = request.response_headers(bindings, now);
        Ok(Registered { headers, change })
    }

    /// The header fields of the 200 for a retransmission, which changes nothing.
    fn repeat_registration(&self, request: &Message, flow: Flow) -> Option<Headers> {
        let bindings = self
            .services
            .phones
            .bindings(&self.account_in_to(request)?.id);
        let request = Register::parse(request, flow, &self.config.registrar.policy).ok()?;
        Some(request.response_headers(bindings, tandem_telemetry::now()))
    }

    /// The account whose user or number is in To. The domain is ignored: phones use any name or address of the cluster.
    pub(super) fn account_in_to(&self, request: &Message) -> Option<Arc<Account>> {
        let user = request.to().ok()?.uri().user_decoded();
        let plane = &self.services.plane;
        let catalog = plane.catalog_of(project::of_phone(request, plane));
        catalog.accounts().dialled(&user).cloned()
    }
}
