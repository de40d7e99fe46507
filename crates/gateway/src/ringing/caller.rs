//! Admits the calls of accounts, and reports the dialogs of their phones.

use std::sync::Arc;
use std::time::Instant;

use tandem_call::Input;
use tandem_control_plane::phones::{DialogRole, DialogState};
use tandem_dispatch::{Decision, Verdict};
use tandem_model::{Account, MediaConfig, MediaEncryption, ReasonCode};
use tandem_sip_proto::{Endpoint, Flow, Message, ServerTx, Uri};

use crate::Services;
use crate::gateway::Gateway;
use crate::headers;
use crate::intake::{Intake, Refused};
use crate::live::{LiveCall, Side, Slot};
use crate::sender::lists;

impl Gateway {
    /// Whether an INVITE must bring the credentials of an account. `decision` is the one without them.
    ///
    /// The user in From only matters at the addresses of that user's phones, so strangers cannot try out names.
    pub(crate) fn needs_account(&self, intake: &Intake<'_>, decision: &Decision) -> bool {
        let (plane, source) = (&self.services.plane, intake.flow.peer.ip());
        let matcher = plane.matcher();
        if matcher.accounts().is_empty() {
            return false;
        }
        let is_provider = decision
            .trunk
            .as_ref()
            .is_some_and(|trunk| lists(&trunk.spec.allowed_addresses, source));
        let is_refused = matches!(decision.verdict, Verdict::Refuse(_));
        let is_registered_there = |account: &Arc<Account>| {
            plane
                .bindings(&account.id)
                .iter()
                .any(|binding| binding.flow.peer.ip() == source)
        };
        // A trunk may have the same realm as accounts.
        let trunk_realm = decision
            .trunk
            .as_ref()
            .filter(|_| decision.verdict == Verdict::Challenge)
            .map(|trunk| self.realm(&trunk.spec.auth).as_bytes());
        (is_refused && !is_provider && !self.config.hide_unmatched)
            || Self::account_credentials(intake.invite)
                .is_some_and(|credentials| Some(credentials.realm()) != trunk_realm)
            || matcher
                .accounts()
                .dialled(&intake.facts.caller)
                .is_some_and(is_registered_there)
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
            self.plane.set_dialog(&account.id, &call.id, role, state);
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
