//! Digest authentication of accounts. No response and no amount of work depends on whether a user exists.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_model::{Account, ProjectId, ReasonCode};
use tandem_sip_proto::digest::{Credentials, challenge};
use tandem_sip_proto::{Endpoint, HeaderName, Message, Reply, ServerTx};

use super::{Authenticator, CredentialCheck, Principal, is_accepted, limit_challenges};
use crate::edge::Edge;
use crate::sip::request::{IncomingRequest, Refused, with_fields};

/// The digest realm of all accounts.
const REALM: &str = "tandem";

impl Authenticator {
    /// The account whose password the request proves, if it may be used from this source. Every other request is answered
    /// here, with a new challenge.
    pub(crate) fn authenticate_account(
        &self,
        project: ProjectId,
        request: IncomingRequest<'_>,
        edge: &mut Edge,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Arc<Account>> {
        let source = request.flow.peer.ip();
        let mut is_stale = false;
        if let Some(credentials) = Self::account_credentials(request.message) {
            let account = self.proven_account(project, &credentials, request.message, source);
            match self.judge_digest(
                project,
                Principal::Account,
                &credentials,
                account.is_some(),
                source,
                edge,
            ) {
                CredentialCheck::Valid => return account,
                // A phone that comes from another gateway must not conclude that its password is wrong.
                CredentialCheck::Missing | CredentialCheck::Stale => is_stale = true,
                CredentialCheck::Wrong => {}
            }
        }
        let unix_s = tandem_telemetry::now().unix_nanos / 1_000_000_000;
        let nonce = self.shared.nonces(Principal::Account).issue(source, unix_s);
        let all = self
            .config
            .registrar
            .digests
            .iter()
            .map(|digest| challenge(REALM, &nonce, *digest, is_stale));
        let challenges: Vec<_> =
            limit_challenges(all.collect(), request.message, request.flow, edge)
                .into_iter()
                .map(|value| ("WWW-Authenticate", value))
                .collect();
        respond_once(request.tx, Reply::new(401), &challenges, endpoint, now);
        None
    }

    /// The credentials for the realm of accounts. Only one set counts, so that a request is one guess: the last, because
    /// some phones append to those of their earlier attempts.
    pub(crate) fn account_credentials(request: &Message) -> Option<Credentials> {
        let fields = [HeaderName::ProxyAuthorization, HeaderName::Authorization];
        let values = fields.into_iter().flat_map(|name| request.headers(name));
        values
            .filter_map(|value| Credentials::parse(value).ok())
            .filter(|credentials| credentials.realm() == REALM.as_bytes())
            .last()
    }

    fn proven_account(
        &self,
        project: ProjectId,
        credentials: &Credentials,
        request: &Message,
        source: IpAddr,
    ) -> Option<Arc<Account>> {
        if !is_accepted(credentials.algorithm(), &self.config.registrar.digests) {
            return None;
        }
        let plane = &self.services.plane;
        let catalog = plane.catalog_of(project);
        let user = std::str::from_utf8(credentials.username()).ok()?;
        // An unknown user is checked against another account, so that the time taken does not show which users exist.
        let account = catalog.accounts().by_user_or_decoy(user)?;
        let Ok(password) = plane.vault().open(account.spec.password.as_ref()?) else {
            tracing::error!(
                account = %account.id,
                "the password of an account cannot be decrypted"
            );
            return None;
        };
        // This compares the user too, so the password of a decoy proves nothing.
        let is_right = credentials.prove(
            &account.spec.user,
            REALM,
            &password,
            request.method().as_bytes(),
        );
        let nodes = &self.services.nodes;
        (is_right && account.admits(source, nodes.here().region.as_ref()))
            .then(|| Arc::clone(account))
    }

    /// Whether a request from a new address has the credentials of its call's account. If not, it has been answered.
    pub(crate) fn verify_account_or_refuse(
        &self,
        account: &Account,
        request: IncomingRequest<'_>,
        edge: &mut Edge,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let project = self
            .services
            .plane
            .cluster_catalog()
            .projects()
            .of_object(account.id.as_str());
        let Some(sender) = self.authenticate_account(project, request, edge, endpoint, now) else {
            return false;
        };
        if sender.id != account.id {
            request.refuse(
                &Refused::new(403, ReasonCode::ForeignRequest),
                endpoint,
                now,
            );
        }
        sender.id == account.id
    }
}

/// Sends a final response, and keeps no transaction (RFC 3261 §8.2.7).
pub(crate) fn respond_once(
    tx: ServerTx,
    reply: Reply<'_>,
    headers: &[(&str, String)],
    endpoint: &mut Endpoint,
    now: Instant,
) {
    let reply = with_fields(reply, headers);
    endpoint.respond(tx, &reply.to_tag("registrar"), now);
    endpoint.abandon(tx);
}
