//! The settings that apply to a call. They come from its trunk and rule, or from the request that has placed it.

use tandem_dispatch::{Attempt, BuiltInRule, HiddenParty, PinInput};
use tandem_model::{
    Attributes, CallId, DtmfMethod, HeaderRules, InfoTypes, MachinePolicy, MediaConfig,
    PhoneNumber, Residency, RingPolicy, StreamSpec, TrunkOptions, VoicePolicy, WaitPolicy,
    attribute,
};
use tandem_outbound::toll::{OperatorCarrier, TollPolicy};
use tandem_registrar_io::phones::{DialogRole, DialogState};
use tandem_sip_proto::Flow;
use tandem_telemetry::spans;
use tandem_usage::CallOwner;
use tracing::Span;

use super::{Inbound, Side};
use crate::call_info::CallInfo;
use crate::login::CallSource;
use crate::services::Services;
use crate::sip::header_filter::HeaderFilter;
use crate::sip::headers;
use crate::sip::offer::{inbound_media, outbound_media};
use crate::slot::Slot;

/// A read-only view of a call: its parties, its peer's flow, and the settings that apply to it.
///
/// Most decisions need no more than this. A function that takes it cannot change the call, nor reach any of its parts.
#[derive(Clone, Copy)]
pub(super) struct CallProfile<'a> {
    pub(super) id: &'a CallId,
    pub(super) slot: Slot,
    pub(super) side: &'a Side,
    pub(super) info: &'a CallInfo,
    pub(super) flow: Flow,
    pub(super) is_answered: bool,
    /// The parent of the spans of work for this call.
    pub(super) span: &'a Span,
}

impl<'a> CallProfile<'a> {
    /// The input of the matcher, which finds the trunk and the rule of an inbound call.
    pub(super) fn attempt(&self, inbound: &'a Inbound, pin: PinInput) -> Attempt<'a> {
        Attempt {
            called: &self.info.called,
            caller: &self.info.caller,
            source: self.flow.peer.ip(),
            pin,
            authenticated: inbound.trunk.as_ref().map(|trunk| &trunk.id),
            is_private: self.info.is_private,
            account: self.info.account_id(),
        }
    }

    /// The trunk settings that only Tandem has.
    pub(super) fn options(&self) -> Option<&'a TrunkOptions> {
        match self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref()?.spec.options.as_deref(),
            Side::Outbound(outbound) => outbound.request().dial.trunk.options.as_deref(),
        }
    }

    /// The `Call-ID` of the first call in the chain that has led to this one, as by ringing or a transfer; else its
    /// own. Traces are linked by it.
    pub(super) fn correlation_id(&self) -> Box<str> {
        let of_request = self
            .side
            .request()
            .and_then(|request| request.correlation_id.clone());
        of_request.unwrap_or_else(|| headers::text(self.side.sip_call_id()))
    }

    /// The regions that may have any part of this call.
    pub(super) fn residency(&self) -> Residency {
        self.info.residency.clone()
    }

    /// The trunk's mapping between header fields and attributes.
    pub(super) fn header_rules(&self) -> Option<&'a HeaderRules> {
        match self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref().map(|trunk| &trunk.spec.headers),
            Side::Outbound(outbound) => Some(&outbound.request().dial.trunk.headers),
        }
    }

    /// How keys are sent to the peer. Only outbound trunks have a choice.
    pub(super) fn dtmf_method(&self) -> DtmfMethod {
        let profile = self.options().and_then(|options| options.profile.as_ref());
        let method = profile.and_then(|profile| profile.dtmf_method);
        method.unwrap_or_default()
    }

    /// Whether noise is removed from the peer's audio.
    pub(super) fn suppresses_noise(&self) -> bool {
        match self.side {
            Side::Inbound(inbound) => {
                let trunk = inbound.trunk.as_ref();
                trunk.is_some_and(|trunk| trunk.spec.krisp_enabled)
                    || inbound.rule.spec.krisp_enabled
            }
            Side::Outbound(outbound) => outbound.request().participant.krisp_enabled,
        }
    }

    /// The media options.
    pub(super) fn media_options(&self) -> MediaConfig {
        match self.side {
            Side::Inbound(inbound) => inbound_media(
                inbound.trunk.as_deref(),
                &inbound.rule,
                self.info.account.as_deref(),
            ),
            Side::Outbound(outbound) => outbound_media(&outbound.request().dial.trunk),
        }
    }

    /// Whether the room does not see the phone number of the peer. This also applies to calls that the peer requests.
    pub(super) fn hides_number(&self) -> bool {
        match self.side {
            Side::Inbound(inbound) => self.info.is_private || inbound.rule.spec.hide_phone_number,
            Side::Outbound(outbound) => outbound.request().participant.hide_phone_number,
        }
    }

    /// The W3C trace context for requests to the call's application; `None` without an exporter.
    pub(super) fn traceparent(&self) -> Option<Box<str>> {
        spans::traceparent_of(self.span).map(Box::from)
    }

    pub(super) fn wait_policy(&self) -> Option<WaitPolicy> {
        match self.side {
            Side::Inbound(inbound) => inbound
                .rule
                .spec
                .attributes
                .wait_policy()
                .cloned()
                .or_else(|| inbound.implied_wait()),
            // The API has refused requests with a malformed policy.
            Side::Outbound(outbound) => {
                WaitPolicy::of(&outbound.request().participant.attributes).ok()?
            }
        }
    }

    pub(super) fn stream(&self) -> Option<StreamSpec> {
        match self.side {
            Side::Inbound(inbound) => inbound.rule.spec.attributes.stream().cloned(),
            Side::Outbound(outbound) => {
                StreamSpec::of(&outbound.request().participant.attributes).ok()?
            }
        }
    }

    pub(super) fn voice_policy(&self) -> Option<VoicePolicy> {
        match self.side {
            Side::Inbound(inbound) => inbound.rule.spec.attributes.voice_policy().cloned(),
            Side::Outbound(outbound) => {
                VoicePolicy::of(&outbound.request().participant.attributes).ok()?
            }
        }
    }

    /// The name of the call's application in metrics.
    pub(super) fn application_name(&self) -> Option<String> {
        match self.side {
            Side::Inbound(inbound) => inbound.rule.spec.application_name(),
            Side::Outbound(_) => self.voice_policy()?.application_name().map(str::to_owned),
        }
    }

    pub(super) fn machine_policy(&self) -> Option<MachinePolicy> {
        MachinePolicy::of(&self.side.request()?.participant.attributes).ok()?
    }

    /// Whether the rule of an inbound call names an agent.
    pub(super) fn requests_agent(&self) -> bool {
        matches!(self.side, Side::Inbound(inbound) if inbound.rule.spec.names_agent())
    }

    pub(super) fn ring_policy(&self) -> Option<&'a RingPolicy> {
        self.side.rule()?.spec.attributes.ring_policy()
    }

    /// Whether the phones of the call's rule ring until the timeout of its wait policy.
    pub(super) fn rings_again(&self) -> bool {
        self.ring_policy()
            .is_some_and(|ring| ring.fallback.is_none())
            && self
                .wait_policy()
                .is_some_and(|wait| wait.timeout.is_some())
    }

    pub(super) fn built_in_rule(&self) -> Option<BuiltInRule> {
        BuiltInRule::of(self.side.rule()?.id.as_str())
    }

    /// The owner of calls that the peer requests by REFER: the API key or account whose limits apply to them. They
    /// inherit the limits of this call. Otherwise the holder of a limited key could call an accomplice, who refers the
    /// call anywhere.
    pub(super) fn call_owner(&self) -> CallOwner {
        match self.side {
            Side::Outbound(outbound) => outbound.request().owner.clone(),
            Side::Inbound(_) => CallOwner {
                narrowed: self
                    .options()
                    .map(|options| options.limits.destinations.clone())
                    .unwrap_or_default(),
                ..CallOwner::default()
            },
        }
    }

    /// The API key that has placed the call, or one that has led to it; empty for other calls.
    pub(super) fn api_key(&self) -> &'a str {
        self.side.request().map_or("", |request| &request.owner.key)
    }

    /// The limits of the calls that the fallback of a wait policy places. The requester of an outbound call has chosen that
    /// fallback, and must not reach more through it than with a call of its own.
    pub(super) fn fallback_owner(&self) -> CallOwner {
        match self.side {
            Side::Outbound(_) => self.call_owner(),
            Side::Inbound(_) => CallOwner::default(),
        }
    }

    /// The trunk and address that select the credentials for challenges to our requests. `None` for an outbound call:
    /// it has the credentials of its trunk from the start, or must not use any.
    pub(super) fn origin(&self) -> Option<CallSource> {
        match self.side {
            Side::Inbound(inbound) => Some(CallSource::new(
                self.id.project(),
                inbound.trunk.clone(),
                self.flow.peer.ip(),
            )),
            Side::Outbound(_) => None,
        }
    }

    /// Whether the caller has an account, or a trunk has admitted it by password or address.
    pub(super) fn is_admitted(&self) -> bool {
        let trunk = match self.side {
            Side::Inbound(inbound) => inbound.trunk.as_deref(),
            Side::Outbound(_) => None,
        };
        self.info.account.is_some()
            || trunk.is_some_and(|trunk| trunk.identifies(self.flow.peer.ip()))
    }

    /// Whether the call's rule forwards to the dialled number, although its trunk has not identified the caller.
    pub(super) fn is_open_relay(&self) -> bool {
        let Side::Inbound(inbound) = self.side else {
            return false;
        };
        let trunk = inbound.trunk.as_deref();
        let is_account = self.info.account.is_some();
        inbound
            .rule
            .spec
            .is_open_relay_for(trunk, self.flow.peer.ip(), is_account)
    }

    /// The content types of INFO with data: those of the call's rule or request, else those of its trunk.
    pub(super) fn info_types(&self, services: &Services) -> InfoTypes {
        let of_trunk = || {
            self.options()
                .and_then(|options| options.info_types.clone())
        };
        // A project must not send the operator's carrier what the operator has not allowed, such as ISUP.
        if self.operator_carrier(services).is_some() {
            let trunk = match self.side {
                Side::Inbound(inbound) => inbound.trunk.as_ref().map(|trunk| &trunk.id),
                Side::Outbound(outbound) => outbound.request().dial.trunk_id.as_ref(),
            };
            let catalog = services.plane.catalog_of(self.id.project());
            let is_lent = trunk.is_some_and(|id| catalog.is_lent(id));
            return of_trunk().filter(|_| is_lent).unwrap_or_default();
        }
        let attributes: &Attributes = match self.side {
            Side::Inbound(inbound) => &inbound.rule.spec.attributes,
            Side::Outbound(outbound) => &outbound.request().participant.attributes,
        };
        attributes
            .get(attribute::INFO_TYPES)
            .and_then(|text| InfoTypes::try_new(text).ok())
            .or_else(of_trunk)
            .unwrap_or_default()
    }

    /// The limits for this call, or for a transfer of it that `owner` requests.
    pub(super) fn toll_policy(&self, owner: &'a CallOwner, services: &Services) -> TollPolicy<'a> {
        let catalog = services.plane.cluster_catalog();
        match self.side {
            Side::Inbound(inbound) => TollPolicy::of_inbound(
                self.id.project(),
                inbound.trunk.as_deref(),
                &self.info.called,
                owner,
                &catalog,
            ),
            Side::Outbound(outbound) => {
                TollPolicy::of_request(outbound.request(), &catalog).with_owner(owner, &catalog)
            }
        }
    }

    /// The peer, if it is a carrier of the operator, and the call belongs to another project.
    pub(super) fn operator_carrier(&self, services: &Services) -> Option<OperatorCarrier> {
        let project = self.id.project();
        if project.is_default() {
            return None;
        }
        let cluster = services.plane.cluster_catalog();
        match self.side {
            Side::Inbound(_) if self.info.account.is_some() => None,
            Side::Inbound(inbound) => OperatorCarrier::from_inbound_call(
                &cluster,
                project,
                inbound.trunk.as_ref().map(|trunk| &trunk.id),
                &PhoneNumber::new(&self.info.called),
                &services.guard.carriers_at(self.flow.peer),
            ),
            Side::Outbound(outbound) => OperatorCarrier::from_outbound_call(
                cluster.default_project(),
                outbound.request().dial.trunk_id.as_ref()?,
            ),
        }
    }

    /// The number of the peer.
    pub(super) fn peer_number(&self) -> &'a str {
        match self.side {
            Side::Inbound(_) => &self.info.caller,
            Side::Outbound(_) => &self.info.called,
        }
    }

    /// The filter for header fields of the peer, whose INVITE or 200 is in the `CallInfo`.
    pub(super) fn header_filter<'s>(&self, services: &'s Services) -> HeaderFilter<'s> {
        HeaderFilter::new(services.tags(), self.hidden_party())
            .without_fields(self.lent_fields(services))
    }

    /// The names of the fields that a lent trunk adds to the call's INVITE. The carrier may repeat them in its responses.
    fn lent_fields(&self, services: &Services) -> Vec<Box<str>> {
        let request = self
            .side
            .request()
            .filter(|_| !self.id.project().is_default());
        request
            .and_then(|request| request.dial.trunk_id.as_ref())
            .and_then(|id| services.plane.catalog().outbound_trunk(id).cloned())
            .map_or_else(Vec::new, |lent| {
                lent.spec.headers.literal.keys().cloned().collect()
            })
    }

    /// The peer, if its number is hidden.
    pub(super) fn hidden_party(&self) -> Option<HiddenParty> {
        let fields = self.info.remote_headers.fields();
        self.hides_number()
            .then(|| HiddenParty::new(self.peer_number(), fields))
    }

    /// Custom header fields of the call's trunk, for our messages. `literal` adds those with a fixed value.
    ///
    /// `attributes` reads those of the participant. That takes the lock of its room, so it is only called if needed.
    pub(super) fn fields(
        &self,
        literal: bool,
        attributes: impl FnOnce() -> Attributes,
    ) -> Vec<(String, String)> {
        let Some(rules) = self.header_rules() else {
            return Vec::new();
        };
        if rules.from_attributes.is_empty() {
            return headers::fields(rules, literal, &Attributes::new());
        }
        headers::fields(rules, literal, &attributes())
    }

    /// Shows a call in the presence of its account, if it has one.
    pub(super) fn report_dialog(&self, state: DialogState, services: &Services) {
        if let Some(account) = &self.info.account {
            let role = match self.side {
                Side::Inbound(_) => DialogRole::Initiator,
                Side::Outbound(_) => DialogRole::Recipient,
            };
            services
                .phones
                .set_dialog(&account.id, self.id, role, state);
        }
    }
}
