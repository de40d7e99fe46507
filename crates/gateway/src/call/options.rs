//! The settings that apply to a call. They come from its trunk and rule, or from the request that has placed it.

use tandem_coordination::usage::CallOwner;
use tandem_dispatch::{Attempt, BuiltInRule, HiddenParty, PinInput, merged_media};
use tandem_model::{HeaderRules, MediaConfig, Residency, RingPolicy, TrunkOptions, WaitPolicy};

use super::{Inbound, LiveCall, Side};
use crate::edge::admits;
use crate::login::Origin;
use crate::services::Services;
use crate::sip::header_filter::HeaderFilter;
use crate::sip::headers;
use crate::sip::offer::{account_media, outbound_media};
use crate::toll::policy::TollPolicy;

impl LiveCall {
    /// The input of the matcher for this call.
    pub(super) fn attempt<'a>(&'a self, inbound: &'a Inbound, pin: PinInput) -> Attempt<'a> {
        Attempt {
            called: &self.facts.called,
            caller: &self.facts.caller,
            source: self.flow.peer.ip(),
            pin,
            authenticated: inbound.trunk.as_ref().map(|trunk| &trunk.id),
            is_private: self.facts.is_private,
            account: self.facts.account_id(),
        }
    }

    /// The trunk settings that only Tandem has.
    pub(super) fn options(&self) -> Option<&TrunkOptions> {
        match &self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref()?.spec.options.as_deref(),
            Side::Outbound(outbound) => outbound.request().dial.trunk.options.as_deref(),
        }
    }

    /// The regions that may have any part of this call.
    pub(super) fn residency(&self) -> Residency {
        self.facts.residency.clone()
    }

    /// The trunk's mapping between header fields and attributes.
    pub(super) fn header_rules(&self) -> Option<&HeaderRules> {
        match &self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref().map(|trunk| &trunk.spec.headers),
            Side::Outbound(outbound) => Some(&outbound.request().dial.trunk.headers),
        }
    }

    /// Whether noise is removed from the peer's audio.
    pub(super) fn suppresses_noise(&self) -> bool {
        match &self.side {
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
        match &self.side {
            Side::Inbound(inbound) => account_media(
                merged_media(inbound.trunk.as_deref(), &inbound.rule),
                self.facts.account.as_deref(),
            ),
            Side::Outbound(outbound) => outbound_media(&outbound.request().dial.trunk),
        }
    }

    /// Whether the room does not see the phone number of the peer. This also applies to calls that the peer requests.
    pub(super) fn hides_number(&self) -> bool {
        match &self.side {
            Side::Inbound(inbound) => self.facts.is_private || inbound.rule.spec.hide_phone_number,
            Side::Outbound(outbound) => outbound.request().participant.hide_phone_number,
        }
    }

    pub(super) fn wait_policy(&self) -> Option<WaitPolicy> {
        match &self.side {
            Side::Inbound(inbound) => inbound.rule.spec.attributes.wait_policy().cloned(),
            // The API has refused requests with a malformed policy.
            Side::Outbound(outbound) => {
                WaitPolicy::of(&outbound.request().participant.attributes).ok()?
            }
        }
    }

    pub(super) fn ring_policy(&self) -> Option<&RingPolicy> {
        match &self.side {
            Side::Inbound(inbound) => inbound.rule.spec.attributes.ring_policy(),
            Side::Outbound(_) => None,
        }
    }

    pub(super) fn built_in_rule(&self) -> Option<BuiltInRule> {
        match &self.side {
            Side::Inbound(inbound) => BuiltInRule::of(inbound.rule.id.as_str()),
            Side::Outbound(_) => None,
        }
    }

    /// The owner of calls that the peer requests by REFER, which inherit the limits of this call. Otherwise the holder
    /// of a limited key could call an accomplice, who refers the call anywhere.
    pub(super) fn call_owner(&self) -> CallOwner {
        match &self.side {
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

    /// The trunk and address that select the credentials for challenges to our requests. `None` for an outbound call:
    /// it has the credentials of its trunk from the start, or must not use any.
    pub(super) fn origin(&self) -> Option<Origin> {
        match &self.side {
            Side::Inbound(inbound) => Some(Origin::new(inbound.trunk.clone(), self.flow.peer.ip())),
            Side::Outbound(_) => None,
        }
    }

    /// Whether the caller has an account, or a trunk has admitted it by password or address.
    pub(super) fn is_admitted(&self) -> bool {
        let trunk = match &self.side {
            Side::Inbound(inbound) => inbound.trunk.as_deref(),
            Side::Outbound(_) => None,
        };
        self.facts.account.is_some()
            || trunk.is_some_and(|trunk| admits(trunk, self.flow.peer.ip()))
    }

    /// The limits for this call, or for a transfer of it that `owner` requests.
    pub(super) fn toll_policy<'a>(
        &'a self,
        owner: &'a CallOwner,
        services: &Services,
    ) -> TollPolicy<'a> {
        match &self.side {
            Side::Inbound(inbound) => {
                TollPolicy::of_inbound(inbound.trunk.as_deref(), &self.facts.called, owner)
            }
            Side::Outbound(outbound) => {
                TollPolicy::of_request(outbound.request(), &services.plane.catalog())
                    .with_owner(owner)
            }
        }
    }

    /// The number of the peer.
    pub(super) fn peer_number(&self) -> &str {
        match self.side {
            Side::Inbound(_) => &self.facts.caller,
            Side::Outbound(_) => &self.facts.called,
        }
    }

    /// The filter for header fields of the peer, whose INVITE or 200 is in the call's facts.
    pub(super) fn header_filter<'a>(&self, services: &'a Services) -> HeaderFilter<'a> {
        let hidden = || HiddenParty::new(self.peer_number(), self.facts.remote_headers.fields());
        HeaderFilter::new(services.tags(), self.hides_number().then(hidden))
    }

    /// Custom header fields of the call's trunk, for our messages. `literal` adds those with a fixed value.
    pub(super) fn fields(&self, literal: bool, services: &Services) -> Vec<(String, String)> {
        let Some(rules) = self.header_rules() else {
            return Vec::new();
        };
        if rules.from_attributes.is_empty() {
            return headers::fields(rules, literal, &tandem_model::Attributes::new());
        }
        headers::fields(rules, literal, &self.attributes(services))
    }

    /// Custom header fields of the BYE, CANCEL or refusal that ends a call. Requested fields replace those of the trunk.
    pub(super) fn closing_fields(&self, services: &Services) -> Vec<(String, String)> {
        let mut fields = self.fields(false, services);
        self.end_request.apply_to(&mut fields);
        fields
    }
}
