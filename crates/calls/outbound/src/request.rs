//! The request for an outbound call and its results, as they pass between the API and a gateway.

use std::net::IpAddr;
use std::time::Duration;

use tandem_catalog::ProjectCatalog;
use tandem_consensus::NodeId;
use tandem_dispatch::parties::{OutboundCall, Parties};
use tandem_dispatch::{account_attributes, residency};
use tandem_model::{
    Account, AccountId, Attributes, BranchRole, CallId, CallOrigin, CountryCode, Dialtone,
    DispatchRuleId, InheritedFields, MediaConfig, OutboundTrunk, OutboundTrunkSpec, ParticipantSid,
    PartyNumbers, PhoneNumber, Q850Cause, ReasonCode, Region, Residency, Revision, RoomName,
    TrunkId,
};
use tandem_usage::{CallOwner, Denied};

use crate::{EarlierAttempts, EarlierInvite, NamedTrunk, TrunkRoute};

/// A request for an outbound call. It is complete, so that any gateway can place the call without look-ups.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OutboundRequest {
    /// The call's id, which is also the idempotency key: two requests with one id place one call. The id of a
    /// repeatable request must be derived from the request.
    pub call: CallId,
    /// The routing rule of the call, for its record.
    pub rule: Option<DispatchRuleId>,
    /// The callee's address and the caller's identity.
    pub dial: Dial,
    /// The callee's participant in the room.
    pub participant: OutboundParticipant,
    /// The preferred region of the gateway. Only the node that chooses the gateway reads it.
    pub region: Option<Region>,
    /// The gateway of the call's caller, or else that of its room, if that is known. Only the node that chooses the gateway reads it.
    pub room_gateway: Option<NodeId>,
    /// The regions that the call never leaves: those of its country's route, and of the call that it continues.
    pub residency: Residency,
    /// Timeouts for ringing and for the whole call.
    pub limits: OutboundLimits,
    /// The requester's limits, which apply in addition to the trunk's.
    pub owner: CallOwner,
    /// Whether the requester waits for the answer.
    pub wait_until_answered: bool,
    /// Whether the call ends if its requester disconnects before the answer. False for a request with an idempotency
    /// key, which may come again.
    pub ends_with_asker: bool,
    /// Whether this node or another one may have received the request before. The other nodes are then asked first.
    pub may_be_repeat: bool,
    /// The catalog revision that the request was made from.
    pub revision: Revision,
    /// Set if the call is one of several that ring for one answer.
    pub role: Option<BranchRole>,
    /// No list, quota or rate applies. `tandem_dispatch::emergency` says which calls have it, and no API client can set it.
    pub is_emergency: bool,
    /// The context that the call takes over from the one that has led to it.
    pub inheritance: Inheritance,
    /// The `Call-ID` of the first call of the conversation, by which Homer links its calls.
    pub correlation_id: Option<Box<str>>,
    /// The parties of the call that has led to this one. Its INVITE and its room may name them.
    pub other_parties: PartyNumbers,
    /// Set while a gateway passes the call on to another one.
    pub earlier: Option<Box<EarlierAttempts>>,
}

/// The context that a *second leg* takes over from the call on whose behalf it is placed. The default is for a call that
/// continues no other.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Inheritance {
    /// Header fields for the INVITE, over whichever trunk and to whichever phone it goes. A field of the trunk or the
    /// request replaces those with its name.
    pub fields: InheritedFields,
    /// The caller waits for this callee alone, and can hear its early media.
    pub passes_early_media: bool,
    /// The inbound trunk of the PBX that makes an emergency call, whose share of the ports this call takes.
    pub pbx: Option<TrunkId>,
}

/// The callee's address, and the caller's identity that the callee sees.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dial {
    /// The id of a stored trunk; `None` if the request brought its own trunk.
    pub trunk_id: Option<TrunkId>,
    /// The trunk, with the request's own settings merged in. The password is sealed.
    pub trunk: OutboundTrunkSpec,
    /// The other trunks of the call, if it has named a route set.
    pub route: Option<Box<TrunkRoute>>,
    /// The stored trunks that lead to a host that the request has chosen. Their limits apply too. The gateway finds them.
    pub same_carrier: Vec<TrunkId>,
    /// The user part of the Request-URI.
    pub number: PhoneNumber,
    /// Addresses from the request that replace the generated ones.
    pub own: OwnAddresses,
    /// The user part of From.
    pub from_number: PhoneNumber,
    /// The display name in From. `None` leaves the choice to the gateway; an empty text shows no name.
    pub display_name: Option<Box<str>>,
    /// Whether the number is withheld, and the call that this one passes on.
    pub origin: CallOrigin,
    /// DTMF digits to send after the answer; `w` waits half a second.
    pub dtmf: Box<str>,
    /// Registered phones that are called in place of the trunk's address.
    pub phones: Option<Phones>,
}

impl Dial {
    /// A call that has no trunk yet.
    #[must_use]
    pub fn new(number: PhoneNumber, from_number: PhoneNumber) -> Self {
        Self {
            trunk_id: None,
            trunk: OutboundTrunkSpec::default(),
            route: None,
            same_carrier: Vec::new(),
            number,
            own: OwnAddresses::default(),
            from_number,
            display_name: None,
            origin: CallOrigin::default(),
            dtmf: "".into(),
            phones: None,
        }
    }

    /// A call over a trunk, with one of its numbers. `None` if there is no number to show.
    #[must_use]
    pub fn from_trunk(named: NamedTrunk) -> Option<Self> {
        let mut dial = Self::new(PhoneNumber::new(""), PhoneNumber::new(""));
        dial.use_trunk(named)?;
        Some(dial)
    }

    /// Sends the call over a trunk, with one of its numbers. `None` if there is no number to show.
    #[must_use]
    pub fn use_trunk(&mut self, named: NamedTrunk) -> Option<()> {
        self.from_number = named.from_number?;
        self.number = named.number;
        self.trunk_id = Some(named.trunk.id.clone());
        self.trunk = named.trunk.spec.clone();
        self.route = named.route;
        self.same_carrier.clear();
        Some(())
    }

    /// Drops the numbers of a stored trunk that the call does not show. A trunk may have thousands, and each failover
    /// copy of the call would have them all.
    pub fn drop_unused_numbers(&mut self) {
        // The numbers of a request's own trunk decide its home country, and are stored nowhere else.
        if self.trunk_id.is_none() {
            return;
        }
        let called = self.origin.forwarded.as_ref().map(|call| &call.called);
        self.trunk
            .numbers
            .retain(|number| *number == self.from_number || Some(number) == called);
        self.trunk.numbers.shrink_to_fit();
    }

    /// Sets a header field of the INVITE, over whichever trunk of a route set it is sent.
    pub fn set_header(&mut self, name: &str, value: &str) {
        let overrides = self.route.as_mut().map(|route| &mut route.overrides);
        for spec in overrides.into_iter().chain([&mut self.trunk]) {
            let fields = &mut spec.headers.literal;
            fields.retain(|own, _| !own.eq_ignore_ascii_case(name));
            fields.insert(name.into(), value.into());
        }
    }

    /// Shows the number of the account to a callee behind the trunk, unless it is an extension, which means nothing there.
    pub fn show_number_of(&mut self, account: &Account) {
        let is_public =
            |own: &&PhoneNumber| own.as_str().starts_with('+') || self.trunk.numbers.contains(own);
        if let Some(own) = account.spec.number.as_ref().filter(is_public) {
            self.from_number = own.clone();
            // The number now belongs to the account, and stays when the call changes its trunk.
            if let Some(route) = &mut self.route {
                route.trunk_number = None;
            }
        }
    }
}

/// Registered phones of one account.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Phones {
    /// Their account.
    pub account: AccountId,
    /// The keys of their bindings. Empty for all of them.
    pub bindings: Vec<u64>,
}

/// Addresses of an INVITE from the request, in place of those generated from numbers and trunk. They are already valid
/// for the header and are written unchanged.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct OwnAddresses {
    /// The Request-URI, which is also the INVITE's destination unless there is a Route.
    pub request_uri: Option<Box<str>>,
    /// The To header, without tag.
    pub to: Option<Box<str>>,
    /// The user part of To, if only that is given.
    pub to_user: Option<Box<str>>,
    /// The From header, without tag.
    pub from: Option<Box<str>>,
}

/// The callee's participant in the room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OutboundParticipant {
    /// The room, which is created if it does not exist.
    pub room: RoomName,
    /// The participant's identity.
    pub identity: Box<str>,
    /// The participant's name.
    pub name: Box<str>,
    /// The participant's metadata, for applications.
    pub metadata: Box<str>,
    /// Attributes in addition to those of every call.
    pub attributes: Attributes,
    /// Keeps the number out of attributes and names.
    pub hide_phone_number: bool,
    /// The ringback tone that the room hears until the answer.
    pub dialtone: Option<Dialtone>,
    /// Requests noise suppression.
    pub krisp_enabled: bool,
    /// The `rtpmap` name of the codec of the caller that waits for this callee. It is offered first, so that the audio of
    /// both needs no transcoding.
    pub caller_codec: Option<Box<str>>,
    /// Whether a participant that has the identity is removed. Otherwise the call fails.
    pub may_replace: bool,
}

/// Limits of a call; `None` stands for the gateway's default.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct OutboundLimits {
    /// The time from the INVITE to the answer.
    pub ringing_timeout: Option<Duration>,
    /// The time from the answer to the end.
    pub max_call_duration: Option<Duration>,
    /// Max-Forwards of the INVITE. A call that continues another one has a hop less, so that a loop ends (RFC 7332 §3).
    pub max_forwards: Option<u8>,
    /// The transfers that have led to this call.
    pub transfers: u8,
}

/// A placed call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlacedCall {
    /// The participant in the room.
    pub participant: ParticipantSid,
    /// The `Call-ID` header of the INVITE.
    pub sip_call_id: Box<str>,
    /// The `X-` and `User-to-User` fields of the answer that applications may see, as lines `name:value`. Empty unless the
    /// call is a branch that has been connected.
    pub custom_fields: Box<str>,
}

/// A call that ended before the answer.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the call failed: {reason}{}", status_text(*.sip_status, .sip_phrase))]
pub struct CallFailed {
    /// The final status of the INVITE; `None` if there was none.
    pub sip_status: Option<u16>,
    /// The reason phrase of that status. Without a status, the code of [`Self::tls_cause`], or empty.
    pub sip_phrase: Box<str>,
    /// The reason code.
    pub reason: ReasonCode,
    /// The user or number to which a phone has forwarded the call with a 3xx.
    pub forward_to: Option<Box<str>>,
    /// The `Call-ID` header of the INVITE. Only the failure of a ring has it.
    pub sip_call_id: Option<Box<str>>,
    /// The fields of the refusal, as in [`PlacedCall::custom_fields`].
    pub custom_fields: Box<str>,
    /// The cause in the `Reason` of the final response.
    pub cause: Option<Q850Cause>,
}

/// The error of a gateway that does not take a call. No INVITE was sent or will be sent, so another gateway may be
/// tried.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{text}")]
pub struct NotTaken {
    /// The reason code.
    pub reason: ReasonCode,
    /// The reason as text.
    pub text: Box<str>,
}

impl NotTaken {
    /// `text` is for the requester.
    #[must_use]
    pub fn new(reason: ReasonCode, text: impl Into<Box<str>>) -> Self {
        let text = text.into();
        Self { reason, text }
    }
}

impl CallFailed {
    /// The failure of a call that reached no phone, as a proxy would report it (RFC 3261 §16.5).
    #[must_use]
    pub fn unavailable(reason: ReasonCode) -> Self {
        Self {
            sip_status: Some(480),
            sip_phrase: "Temporarily Unavailable".into(),
            ..Self::without_status(reason)
        }
    }

    /// The failure of a call whose TLS handshake has failed because of `cause`.
    #[must_use]
    pub fn from_handshake(reason: ReasonCode, cause: ReasonCode) -> Self {
        Self {
            sip_phrase: cause.code().into(),
            ..Self::without_status(reason)
        }
    }

    /// The notice that says why the TLS handshake has failed.
    #[must_use]
    pub fn tls_cause(&self) -> Option<ReasonCode> {
        self.sip_status
            .is_none()
            .then(|| ReasonCode::of_code(&self.sip_phrase))?
    }

    /// The failure of a call whose INVITE has no final response.
    #[must_use]
    pub fn without_status(reason: ReasonCode) -> Self {
        Self {
            sip_status: None,
            sip_phrase: "".into(),
            reason,
            forward_to: None,
            sip_call_id: None,
            custom_fields: "".into(),
            cause: None,
        }
    }
}

impl OutboundRequest {
    /// A call into a room, which no other call has led to, with the defaults of all settings.
    #[must_use]
    pub fn new(call: CallId, dial: Dial, room: RoomName, revision: Revision) -> Self {
        Self {
            call,
            rule: None,
            participant: OutboundParticipant {
                room,
                identity: format!("sip_{}", dial.number.as_str()).into(),
                name: "".into(),
                metadata: "".into(),
                attributes: Attributes::new(),
                hide_phone_number: false,
                dialtone: None,
                krisp_enabled: false,
                caller_codec: None,
                may_replace: false,
            },
            dial,
            region: None,
            room_gateway: None,
            residency: Residency::ANYWHERE,
            limits: OutboundLimits::default(),
            owner: CallOwner::default(),
            wait_until_answered: true,
            ends_with_asker: false,
            may_be_repeat: false,
            revision,
            role: None,
            is_emergency: false,
            inheritance: Inheritance::default(),
            correlation_id: None,
            other_parties: PartyNumbers::default(),
            earlier: None,
        }
    }

    /// The parties of the INVITE, as the trunk writes them.
    #[must_use]
    pub fn parties(&self, catalog: &ProjectCatalog, gateway_host: &str) -> Parties {
        let dial = &self.dial;
        let call = OutboundCall {
            called: &dial.number,
            calling: &dial.from_number,
            display_name: dial.display_name.as_deref(),
            to_user: dial.own.to_user.as_deref(),
            origin: &dial.origin,
            is_emergency: self.is_emergency,
            home: self.home_country(catalog),
            gateway_host,
        };
        Parties::of(call, &dial.trunk)
    }

    /// `None` unless another gateway has sent an INVITE for the call.
    #[must_use]
    pub fn earlier_invite(&self) -> Option<&EarlierInvite> {
        self.earlier.as_ref()?.invite.as_ref()
    }

    /// See [`EarlierInvite::is_repeated`].
    #[must_use]
    pub fn repeats_invite(&self) -> bool {
        self.earlier_invite()
            .is_some_and(|invite| invite.is_repeated)
    }

    /// Sends the call to the phones of an account. The account fills in the settings that the request leaves open.
    #[must_use]
    pub fn to_account(mut self, account: &Account, has_own_identity: bool) -> Self {
        let spec = &account.spec;
        let options = account.spec.options();
        let dial = &mut self.dial;
        dial.number = PhoneNumber::new(spec.caller_id());
        dial.own.to_user = Some(spec.user.as_str().into());
        dial.phones = Some(Phones {
            account: account.id.clone(),
            bindings: Vec::new(),
        });
        let media: MediaConfig = options.media.as_deref().cloned().unwrap_or_default();
        dial.trunk.media = Some(media.overlaid(dial.trunk.media.take().unwrap_or_default()));
        let participant = &mut self.participant;
        // The account's identity, name and attributes could reveal the callee.
        if participant.hide_phone_number {
            return self;
        }
        if !has_own_identity {
            participant.identity = match &*options.identity {
                "" => format!("sip_{}", spec.caller_id()).into(),
                identity => identity.into(),
            };
        }
        for (field, value) in [
            (&mut participant.name, &spec.name),
            (&mut participant.metadata, &options.metadata),
        ] {
            if field.is_empty() {
                field.clone_from(value);
            }
        }
        // The request's attributes are added last, so that they override the account's.
        let own = std::mem::replace(&mut participant.attributes, account_attributes(account));
        participant.attributes.extend(own);
        self
    }

    /// Whether the callee is in the room while it rings, so that its caller hears its early media.
    #[must_use]
    pub fn rings_in_room(&self) -> bool {
        self.inheritance.passes_early_media && self.dial.phones.is_none()
    }

    /// The same call over a trunk of its route set.
    pub(crate) fn over_trunk(&self, trunk: &OutboundTrunk) -> Self {
        let mut request = self.clone();
        let dial = &mut request.dial;
        // The copy of the current trunk stays, because its lifted rate shows that the call has already waited in the
        // trunk's queue.
        if let Some(route) = &mut dial.route
            && dial.trunk_id.as_ref() != Some(&trunk.id)
        {
            dial.trunk_id = Some(trunk.id.clone());
            dial.trunk = route.spec_of(trunk);
            dial.from_number = route.number_at(trunk, &dial.from_number, self.is_emergency);
        }
        request
    }

    /// The country of the trunk's national numbers. The request cannot change that of a stored trunk.
    #[must_use]
    pub fn home_country(&self, catalog: &ProjectCatalog) -> Option<CountryCode> {
        let id = self.dial.trunk_id.as_ref();
        let stored = id.and_then(|id| catalog.outbound_trunk(id));
        let trunk = stored.map_or(&self.dial.trunk, |stored| &stored.spec);
        trunk.home_country()
    }

    /// The address from which the call must leave; `None` for any. Phones are called over the flows of their registrations.
    #[must_use]
    pub fn source_ip(&self) -> Option<IpAddr> {
        self.dial
            .trunk
            .source_ip()
            .filter(|_| self.dial.phones.is_none())
    }

    /// The regions to which the country routes bind the call; `None` if they leave none.
    #[must_use]
    pub fn residency_of_route(&self, catalog: &ProjectCatalog) -> Option<Residency> {
        residency::of_outbound(catalog, self.dial.trunk_id.as_ref(), self.country())
    }

    /// The destination country, if the request or the trunk names it.
    #[must_use]
    pub fn country(&self) -> Option<CountryCode> {
        self.dial.trunk.destination_country
    }
}

fn status_text(status: Option<u16>, phrase: &str) -> String {
    status.map_or_else(String::new, |status| format!(" ({status} {phrase})"))
}

impl From<Denied> for NotTaken {
    fn from(Denied { reason, text }: Denied) -> Self {
        Self::new(reason, text)
    }
}
