//! Admits the calls of accounts, and reports the dialogs of their phones.

use std::time::Instant;

use tandem_call::Input;
use tandem_coordination::phones::{Binding, DialogRole, DialogState};
use tandem_dispatch::{Decision, Verdict};
use tandem_model::{Account, MediaConfig, MediaEncryption, ReasonCode};
use tandem_sip_proto::{Endpoint, Flow, Message, ServerTx, Uri};

use super::claim::Origin;
use crate::Services;
use crate::gateway::Gateway;
use crate::headers;
use crate::intake::{Intake, Refused};
use crate::live::{LiveCall, Side, Slot};

impl Gateway {
    /// Whether an INVITE must bring the credentials of an account. `decision` is the one without them.
    pub(crate) fn needs_account(&self, intake: &Intake<'_>, decision: &Decision) -> bool {
        let matcher = self.services.plane.matcher();
        if matcher.accounts().is_empty() {
            return false;
        }
        let trunk = decision.trunk.as_ref();
        let challenging = trunk.filter(|_| decision.verdict == Verdict::Challenge);
        let trunk_auth = challenging.map(|trunk| &trunk.spec.auth);
        // A trunk may have the same realm as accounts.
        let trunk_realm = trunk_auth.map(|auth| self.realm(auth).as_bytes());
        if Self::account_credentials(intake.invite)
            .is_some_and(|credentials| Some(credentials.realm()) != trunk_realm)
        {
            return true;
        }
        // Any trunk counts, because a call to an unknown number has none.
        let is_listed = matcher.lists_source(intake.flow.peer.ip());
        let is_refused = matches!(decision.verdict, Verdict::Refuse(_));
        if is_refused && !is_listed && !self.config.hide_unmatched {
            // Whichever user it names, so that a refusal does not show which users exist.
            return true;
        }
        let from_user = &*intake.facts.caller;
        // A PBX writes the username of its trunk into From.
        if trunk_auth.is_some_and(|auth| &*auth.username == from_user) {
            return false;
        }
        matcher
            .accounts()
            .dialled(from_user)
            .is_some_and(|account| {
                let is_carrier = is_listed || trunk_auth.is_some();
                let origin = origin(
                    intake,
                    &self.services.coordination.phones().bindings(&account.id),
                    is_carrier,
                );
                origin.claims(&account.spec, from_user)
            })
    }

    /// Challenges the INVITE, or decides it again for its account.
    pub(crate) fn handle_account_invite(
        &mut self,
        mut intake: Intake<'_>,
        decision: &Decision,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(account) =
            self.authenticate_account(intake.invite, (intake.tx, intake.flow), endpoint, now)
        else {
            return self.remember_challenged(&intake, decision);
        };
        // A phone can write anything into From.
        intake.facts.caller = account.spec.caller_id().into();
        intake.facts.account = Some(account);
        let uri = Uri::parse(intake.invite.request_uri()).ok();
        intake.facts.instance = uri.and_then(|uri| uri.param(b"gr")?).map(headers::text);
        let decision = self.decide(&intake.attempt(None), intake.spans.call());
        self.admit(intake, &decision, endpoint, now);
    }

    /// Records a refusal that the challenge hides, so that operators can explain the calls of a new provider.
    fn remember_challenged(&mut self, intake: &Intake<'_>, decision: &Decision) {
        let is_phone = self
            .services
            .plane
            .matcher()
            .accounts()
            .dialled(&intake.facts.caller)
            .is_some();
        if let Verdict::Refuse(refusal) = decision.verdict
            && !is_phone
        {
            self.remember_refused(intake, Some(decision), &Refused::new(401, refusal.reason()));
        }
    }

    /// Takes the first media of an account's phone for its ACK. pyVoIP writes a random tag into that, so its calls would
    /// end after 32 s. Other callers need the real ACK, which proves their address.
    pub(crate) fn confirm_by_media(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        if let Some(call) = self.calls.get_mut(slot)
            && call.facts.account.is_some()
            && call.final_status == 200
            && !call.media.session.is_offering()
            && let Some(invite) = call.invite()
            && self.slot_by_invite.contains_key(&invite)
        {
            self.services.media_confirmed(call);
            endpoint.abandon(invite);
            self.confirm_share(invite, now);
            self.feed_invite(invite, Input::Acked, endpoint, now);
        }
    }

    /// Whether a request from a new address has the credentials of its call's account. If not, it has been answered.
    pub(crate) fn verify_account_or_refuse(
        &mut self,
        account: &Account,
        request: &Message,
        (tx, flow): (ServerTx, Flow),
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let Some(sender) = self.authenticate_account(request, (tx, flow), endpoint, now) else {
            return false;
        };
        if sender.id != account.id {
            Self::refuse_request(tx, (403, ReasonCode::ForeignRequest), &[], endpoint, now);
        }
        sender.id == account.id
    }
}

fn origin(intake: &Intake<'_>, bindings: &[Binding], is_carrier: bool) -> Origin {
    let (source, from_host) = (intake.flow.peer, &*intake.facts.caller_host);
    let is_dialled_domain = Uri::parse(intake.invite.request_uri())
        .is_ok_and(|uri| uri.host().eq_ignore_ascii_case(from_host.as_bytes()));
    let mut registered = bindings.iter().map(|binding| binding.flow.peer);
    Origin {
        is_carrier,
        // A carrier on this node's host writes its own address, which is ours too.
        has_our_domain: is_dialled_domain && from_host.parse() != Ok(source.ip()),
        has_registered_address: registered.clone().any(|peer| peer.ip() == source.ip()),
        has_registered_flow: registered.any(|peer| peer == source),
    }
}

impl LiveCall {
    /// Keeps our requests to the phone of an account at that phone's host, as for its registered contact.
    pub(crate) fn pin_dialog_of_phone(&mut self) {
        if self.facts.account.is_some()
            && let Some(dialog) = self.dialog()
        {
            dialog.pin_to_peer();
        }
    }
}

impl Services {
    pub(crate) fn report_begun(&self, call: &LiveCall) {
        self.report_dialog(call, DialogState::Early);
    }

    /// Shows a call in the presence of its account, if it has one.
    pub(crate) fn report_dialog(&self, call: &LiveCall, state: DialogState) {
        if let Some(account) = &call.facts.account {
            let role = match call.side {
                Side::Inbound(_) => DialogRole::Initiator,
                Side::Outbound(_) => DialogRole::Recipient,
            };
            self.coordination
                .phones()
                .set_dialog(&account.id, &call.id, role, state);
        }
    }

    /// The account's phone is no longer the peer of the call.
    pub(crate) fn release_account(&self, call: &mut LiveCall) {
        self.report_dialog(call, DialogState::Terminated);
        call.facts.account = None;
    }
}

/// The media options of an inbound call: those of trunk and rule, overridden by those of the caller's account.
pub(crate) fn account_media(mut media: MediaConfig, account: Option<&Account>) -> MediaConfig {
    let Some(account) = account else { return media };
    let is_required = media.encryption == Some(MediaEncryption::Require);
    let mut own = account
        .spec
        .options()
        .media
        .as_deref()
        .cloned()
        .unwrap_or_default();
    own.encryption.take_if(|_| is_required);
    // Phones that are set to SRTP need no setting here.
    media.encryption = media
        .encryption
        .or(own.encryption)
        .or(Some(MediaEncryption::Allow));
    media.overlaid(own)
}
