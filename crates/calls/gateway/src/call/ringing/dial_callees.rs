//! Builds the outbound calls of a TwiML `<Dial>`.

use tandem_model::{
    Attributes, ForwardingReason, MachinePolicy, PhoneNumber, RoutingPolicy, SipTransport,
    StatusEvent, TrunkId, attribute,
};
use tandem_outbound::{Dial, OutboundRequest};
use tandem_twiml::{self as twiml, Address, Callee, is_same_server};
use tandem_usage::CallOwner;

use super::callees::Callees;
use crate::call::second_leg::EarlyMedia;
use crate::call::{Side, origin};

impl Callees<'_> {
    /// The calls of a `<Dial>`. A callee is left out if its account is unknown, or if it has no trunk.
    pub(super) fn dialled(mut self, dial: &twiml::Dial, owner: &CallOwner) -> Vec<OutboundRequest> {
        self.timeout = Some(dial.timeout);
        if dial.callees.len() == 1 && !dial.is_screened() {
            self.early_media = EarlyMedia::ToCaller;
        }
        let requests = dial.callees.iter().filter_map(|callee| {
            let mut request = self.addressed(&callee.address, dial.caller_id.as_ref())?;
            request.owner = CallOwner {
                account: request.owner.account.or(owner.account.clone()),
                ..owner.clone()
            };
            request.dial.dtmf = callee.keys.clone();
            // The script ends the call at this limit, but begins to count anew after a take-over.
            request.limits.max_call_duration = Some(dial.options.time_limit + dial.timeout);
            let attributes = &mut request.participant.attributes;
            attributes.extend(self.voice_attributes(callee));
            let machine = callee.machine.iter().flat_map(MachinePolicy::to_attributes);
            attributes.extend(machine.map(|(name, value)| (name.into(), value.into())));
            if dial.is_screened() && callee.screening.is_none() {
                attributes.insert(attribute::ACCEPTED.into(), "true".into());
            }
            Some(request)
        });
        requests.collect()
    }

    /// The first callee that [`Self::dialled`] leaves out.
    pub(super) fn first_missing<'a>(&self, dial: &'a twiml::Dial) -> Option<&'a Address> {
        dial.callees
            .iter()
            .map(|callee| &callee.address)
            .find(|address| self.addressed(address, None).is_none())
    }

    /// The policy by which the callee's gateway runs its screening, and sends its status callbacks.
    fn voice_attributes(&self, callee: &Callee) -> Attributes {
        let mut values = Vec::new();
        if let Some(target) = &callee.screening {
            values.push((attribute::VOICE_URL, target.url.to_string()));
            values.push((attribute::VOICE_METHOD, target.method.as_str().to_owned()));
        }
        if let Some(status) = &callee.status {
            let events = Vec::from_iter(status.events.iter().copied().map(StatusEvent::as_str));
            values.push((attribute::VOICE_STATUS_URL, status.target.url.to_string()));
            values.push((
                attribute::VOICE_STATUS_METHOD,
                status.target.method.as_str().to_owned(),
            ));
            values.push((attribute::VOICE_STATUS_EVENTS, events.join(" ")));
        }
        if !values.is_empty() {
            values.push((attribute::VOICE_PARENT, self.call.id.to_string()));
        }
        values
            .into_iter()
            .map(|(name, value)| (name.into(), value.into()))
            .collect()
    }

    fn addressed(
        &self,
        address: &Address,
        caller_id: Option<&PhoneNumber>,
    ) -> Option<OutboundRequest> {
        let own = PhoneNumber::new(match self.call.side {
            Side::Inbound(_) => &self.call.info.called,
            Side::Outbound(_) => &self.call.info.caller,
        });
        let mut request = match address {
            Address::Account(name) => return self.named(name),
            Address::Number(number) => {
                self.number(&with_country_code(number, &own), &self.dial_trunk(&own)?)?
            }
            Address::Sip {
                user,
                server,
                needs_tls,
                headers,
            } => {
                let mut request = self.number(user, &self.trunk_at(server, *needs_tls)?)?;
                // The operator's fields come last, and so win.
                let of_trunk = std::mem::take(&mut request.dial.trunk.headers.literal);
                request.dial.trunk.headers.literal =
                    headers.iter().cloned().chain(of_trunk).collect();
                request
            }
        };
        self.show_first_allowed(caller_id.into_iter().chain([&own]), &mut request.dial);
        // An application that has chosen the number to show does not want the caller shown.
        if caller_id != Some(&request.dial.from_number) {
            request.dial.origin = origin::forwarded(self.call, ForwardingReason::Unconditional);
        }
        Some(request)
    }

    /// The outbound trunk with this address. No other server is called, so that the limits against fraud hold.
    fn trunk_at(&self, server: &str, needs_tls: bool) -> Option<TrunkId> {
        let is_allowed = |id: &TrunkId| {
            self.routing_callback()
                .is_none_or(|policy| policy.trunk.as_ref() == Some(id))
        };
        self.catalog
            .outbound_trunks()
            .chain(self.catalog.lent_trunks())
            .filter(|trunk| !needs_tls || trunk.spec.transport == SipTransport::Tls)
            .find(|trunk| is_same_server(server, &trunk.spec.address) && is_allowed(&trunk.id))
            .map(|trunk| trunk.id.clone())
    }

    /// The policy of the call's rule, if it has a callback. The server of that may have chosen the TwiML, and gets no trunk that its
    /// rule does not name.
    fn routing_callback(&self) -> Option<&RoutingPolicy> {
        let policy = self.call.side.rule()?.spec.attributes.routing_policy();
        policy.filter(|policy| policy.url.is_some())
    }

    /// Shows the first of these numbers that the operator has given the trunk. An application or a PBX may show no other.
    pub(super) fn show_first_allowed<'n>(
        &self,
        wanted: impl IntoIterator<Item = &'n PhoneNumber>,
        dial: &mut Dial,
    ) {
        if let Some(shown) = wanted
            .into_iter()
            .find(|number| self.has_number(dial, number))
        {
            dial.from_number = shown.clone();
            if let Some(route) = &mut dial.route {
                route.trunk_number = None;
            }
        }
    }

    /// Whether the trunk of a call, or another one that its route set offers, has this number.
    fn has_number(&self, dial: &Dial, number: &PhoneNumber) -> bool {
        let mut others = dial
            .route
            .iter()
            .flat_map(|route| &route.untried)
            .filter_map(|id| self.catalog.outbound_trunk(id));
        let is_lent = dial
            .trunk_id
            .as_ref()
            .is_some_and(|id| self.catalog.is_lent(id));
        (is_lent && self.catalog.has_reserved(number))
            || dial.trunk.numbers.contains(number)
            || others.any(|trunk| trunk.spec.numbers.contains(number))
    }

    /// The trunk of a `<Dial>`. It is the first of these that exists: the one in `tandem.voice.trunk`, that of an
    /// outbound call itself, the one for the call's transfers, and one that has the call's own number.
    fn dial_trunk(&self, own: &PhoneNumber) -> Option<TrunkId> {
        if let Some(trunk) = self.call.voice_policy().and_then(|policy| policy.trunk) {
            return Some(trunk);
        }
        let of_call = match self.call.side {
            Side::Inbound(_) => match self.routing_callback() {
                Some(policy) => return policy.trunk.clone(),
                None => None,
            },
            Side::Outbound(outbound) => {
                let dial = &outbound.request().dial;
                let set = dial.route.as_ref().map(|route| &route.set);
                set.or(dial.trunk_id.as_ref()).cloned()
            }
        };
        let of_transfers = || self.call.options()?.refer_trunk.clone();
        let of_number = || self.catalog.outbound_targets_of_number(own).next().cloned();
        of_call.or_else(of_transfers).or_else(of_number)
    }
}

/// Twilio takes North American numbers such as 415-555-0122. Here they are completed only for a call that has such a number itself.
fn with_country_code(number: &PhoneNumber, own: &PhoneNumber) -> PhoneNumber {
    let text = number.as_str();
    let national = text.strip_prefix('1').unwrap_or(text);
    let is_national = national.len() == 10 && national.bytes().all(|byte| byte.is_ascii_digit());
    if is_national && own.as_str().starts_with("+1") {
        PhoneNumber::new(&format!("+1{national}"))
    } else {
        number.clone()
    }
}
