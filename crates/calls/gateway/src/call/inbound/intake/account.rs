//! Admits the calls that the phones of accounts place.
//!
//! An *account* is a SIP user with a password, for which phones register; their registrations are its *bindings*.
//! Phones and carriers send to the same port, so `needs_account` first decides whether an INVITE is from a phone.
//! `admit_account` then checks the password, and asks the matcher for a `Decision` again, now with the account.

use tandem_dispatch::{Decision, Verdict, emergency};
use tandem_registrar_io::phones::Binding;
use tandem_sip_proto::{Uri, is_emergency_urn};

use super::Intake;
use super::claim::SenderEvidence;
use crate::auth::Authenticator;
use crate::call::CallContext;
use crate::phones::lookups::NextStep;
use crate::sip::headers;
use crate::sip::request::Refused;

impl Intake<'_> {
    /// Whether an INVITE must bring the credentials of an account. `decision` is the one without them.
    pub(super) fn needs_account(&self, decision: &Decision, cx: &CallContext<'_>) -> bool {
        let matcher = cx.services.plane.matcher_of(self.project());
        if matcher.accounts().is_empty() {
            return false;
        }
        if is_emergency_urn(self.invite.request_uri()) {
            return true;
        }
        let trunk = decision.trunk.as_ref();
        let challenging = trunk.filter(|_| decision.verdict == Verdict::Challenge);
        let trunk_auth = challenging.map(|trunk| &trunk.spec.auth);
        // A trunk may have the same realm as accounts.
        let trunk_realm = trunk_auth.map(|auth| cx.auth.realm(auth).as_bytes());
        if Authenticator::account_credentials(self.invite)
            .is_some_and(|credentials| Some(credentials.realm()) != trunk_realm)
        {
            return true;
        }
        // Any trunk counts, because a call to an unknown number has none.
        let is_listed = matcher.lists_source(self.flow.peer.ip());
        let is_refused = matches!(decision.verdict, Verdict::Refuse(_));
        if is_refused && !is_listed && !cx.config.hide_unmatched {
            // Challenged whichever user it names, so that a refusal does not show which users exist.
            return true;
        }
        let from_user = &*self.written_caller();
        // A PBX writes the username of its trunk into From.
        if trunk_auth.is_some_and(|auth| &*auth.username == from_user) {
            return false;
        }
        matcher
            .accounts()
            .dialled(from_user)
            .is_some_and(|account| {
                let is_carrier = is_listed || trunk_auth.is_some();
                let origin = origin(self, &cx.services.phones.bindings(&account.id), is_carrier);
                origin.claims(&account.spec, from_user)
            })
    }

    /// Whether the account in From, which is not proved yet, would make an emergency call with this INVITE.
    pub(super) fn may_be_emergency(&self, cx: &CallContext<'_>) -> bool {
        let catalog = cx.services.plane.catalog_of(self.project());
        let named = catalog.accounts().dialled(&self.info.caller);
        named.is_some_and(|account| {
            let dialled = self.dialled_by(account, cx.services);
            emergency::number(&catalog, account, &dialled).is_some()
        })
    }

    /// Lets an INVITE wait for the bindings of the account in From, because its source may be a phone that has registered
    /// at another gateway. Returns whether it waits.
    pub(super) fn awaits_bindings(&self, cx: &mut CallContext<'_>) -> bool {
        let catalog = cx.services.plane.catalog_of(self.project());
        let named = catalog.accounts().dialled(&self.written_caller());
        named.is_some_and(|account| {
            cx.lookups
                .defer(self.request(), &account.id, NextStep::Invite, cx.now)
        })
    }

    /// Challenges the INVITE, or decides it again for its account.
    pub(super) fn admit_account(mut self, decision: &Decision, cx: &mut CallContext<'_>) {
        let Some(account) = cx.auth.authenticate_account(
            self.project(),
            self.request(),
            cx.edge,
            cx.endpoint,
            cx.now,
        ) else {
            tracing::debug!(call = %self.id, "an INVITE is challenged for an account");
            return self.remember_challenged(decision, cx);
        };
        tracing::debug!(call = %self.id, account = %account.id, "an INVITE has proved its account");
        // Some phones withhold their number only by an anonymous From (RFC 3323 §4.1.1.3).
        let is_anonymous = self.written_caller().eq_ignore_ascii_case("anonymous");
        self.info.is_private |= is_anonymous;
        // A phone can write anything into From.
        self.info.caller = account.spec.caller_id().into();
        self.info.called = self.dialled_by(&account, cx.services).into();
        self.info.account = Some(account);
        let uri = Uri::parse(self.invite.request_uri()).ok();
        self.info.instance = uri.and_then(|uri| uri.param(b"gr")?).map(headers::text);
        let decision = self.decide(None);
        self.admit(&decision, cx);
    }

    /// Records the matcher's refusal of an INVITE that was sent a challenge in its place, so that operators can see why
    /// the calls of a new provider fail.
    fn remember_challenged(&self, decision: &Decision, cx: &mut CallContext<'_>) {
        // The first INVITE of a phone is always challenged, which is no refusal worth a record.
        let is_phone = cx
            .services
            .plane
            .matcher_of(self.project())
            .accounts()
            .dialled(&self.written_caller())
            .is_some();
        if let Verdict::Refuse(refusal) = decision.verdict
            && !is_phone
        {
            self.remember_refused(Some(decision), &Refused::new(401, refusal.reason()), cx);
        }
    }
}

fn origin(intake: &Intake<'_>, bindings: &[Binding], is_carrier: bool) -> SenderEvidence {
    let source = intake.flow.peer;
    let from_host = &*intake.info.caller_host;
    let is_dialled_domain = Uri::parse(intake.invite.request_uri())
        .is_ok_and(|uri| uri.host().eq_ignore_ascii_case(from_host.as_bytes()));
    let mut registered = bindings.iter().map(|binding| binding.flow.peer);
    SenderEvidence {
        is_carrier,
        // A carrier on this node's host writes its own address, which is ours too.
        has_our_domain: is_dialled_domain && from_host.parse() != Ok(source.ip()),
        has_registered_address: registered.clone().any(|peer| peer.ip() == source.ip()),
        has_registered_flow: registered.any(|peer| peer == source),
    }
}
