//! CreateSIPParticipant: converts a request to an outbound call.
//!
//! The request is checked, and its trunk is found: a stored one, one given in the request (*inline*), or the preferred
//! trunk of a route set. The request's own settings are applied over the trunk's, and `Outbound` places the call at a
//! gateway. A call to a SIP account has no trunk, and `Ringer` rings the account's phones instead.
//!
//! `context.caller` is the API client. The *backend* is an external LiveKit server that hosts the rooms, if there is
//! one.

use std::sync::Arc;
use std::time::Duration;

use rand::seq::IndexedRandom as _;
use tandem_api_base::auth::Grant;
use tandem_api_base::bounds::{
    check_count, check_map, check_sip_text, check_size, read_duration, read_limit,
};
use tandem_api_base::context::Context;
use tandem_api_base::{Answer, ApiError, Code, Outcome};
use tandem_catalog::{check_call, check_has_codec, check_inline_trunk, texts};
use tandem_dispatch::placement::Unplaced;
use tandem_model::attribute::{self, Place};
use tandem_model::{
    ACCOUNTS_TRUNK, Account, Attributes, CallId, CallOrigin, CountryCode, DispatchRuleId,
    IncludeHeaders, InvalidNumber, MediaConfig, MediaEncryption, OutboundTrunkSpec, PartyNumbers,
    PhoneNumber, ReasonCode, Region, Residency, Revision, TrunkId, VoicePolicy, attribute_errors,
    international_prefix,
};
use tandem_outbound::{Dial, Inheritance, OutboundLimits, OutboundParticipant, OutboundRequest};
use tandem_settings::{read_encryption, read_include, read_map, read_media};
use tandem_wire::livekit as wire;

use super::CallService;
use super::addresses::{check_display_name, check_to_user, own_addresses};
use super::dialtone::WantedDialtone;
use super::sip_failure::{not_placed, place_failed};

/// The most DTMF keys in one request, pauses included.
const MAX_DTMF: usize = 128;
/// The most attributes of a request whose names are compared with similar ones in the table.
const MAX_SPELL_CHECKS: usize = 256;
/// The longest ringing while the client waits, if the request sets no ringing timeout.
const MAX_RINGING: Duration = Duration::from_secs(180);
/// The user in From of a call to an account, if the request has no `sip_number`.
const DEFAULT_CALLER: &str = "tandem";

impl CallService {
    /// `CreateSIPParticipant`: places an outbound call into a room.
    pub async fn create_sip_participant(
        &self,
        context: &Context,
        mut request: wire::CreateSipParticipantRequest,
    ) -> Outcome<wire::SipParticipantInfo> {
        let warnings: Vec<_> = request
            .participant_attributes
            .iter()
            .take(MAX_SPELL_CHECKS)
            .filter_map(|(name, value)| attribute::warning(Place::Call, name, value))
            .collect();
        context.warnings.add(&warnings);
        self.apply_source_call(context, &mut request).await?;
        self.place_by(context, request, None).await
    }

    /// Places a call, by a routing rule if one is given.
    pub async fn place_by(
        &self,
        context: &Context,
        mut request: wire::CreateSipParticipantRequest,
        rule: Option<DispatchRuleId>,
    ) -> Outcome<wire::SipParticipantInfo> {
        context.caller.check(Grant::SipCall)?;
        check_sizes(&request)?;
        if let Some(account) = self.called_account(&request)? {
            return self.call_account(context, request, &account).await;
        }
        check(&request)?;
        let revision = self.plane.catalog().revision();
        let route = self.apply_route_set(&mut request)?;
        let (trunk_id, trunk) = self.trunk_of(&request)?;
        let mut placed = self.outbound_request(context, request, trunk_id, trunk, revision)?;
        placed.dial.route = route;
        placed.rule = rule;
        placed.room_gateway = self.rooms.likely_host(&placed.participant.room).await;
        self.check_identity_at_backend(&placed).await?;
        let mut message = wire::SipParticipantInfo {
            participant_identity: placed.participant.identity.to_string(),
            room_name: placed.participant.room.to_string(),
            sip_call_id: placed.call.to_string(),
            ..wire::SipParticipantInfo::default()
        };
        let call = self
            .outbound
            .place_call(placed)
            .await
            .map_err(place_failed)?;
        message.participant_id = call.participant.to_string();
        Ok(Answer::at(revision, message))
    }

    /// Refuses a call whose identity is taken at an external server, which would replace that participant. Tandem's own
    /// rooms make this check when the call enters.
    async fn check_identity_at_backend(&self, placed: &OutboundRequest) -> Result<(), ApiError> {
        let wanted = &placed.participant;
        let Some(backend) = self.rooms.backend().filter(|_| !wanted.may_replace) else {
            return Ok(());
        };
        // If the server does not answer, the call fails when it enters, with the usual error and a record.
        let other = backend
            .participant(&wanted.room, &wanted.identity)
            .await
            .ok()
            .flatten();
        if other.is_some_and(|other| other.is_replaced_by(placed.call.as_str())) {
            let reason = ReasonCode::IdentityTaken;
            let text = reason.cause().to_owned();
            return Err(not_placed(&Unplaced { reason, text }));
        }
        Ok(())
    }

    /// The account that a request calls: by its id in place of a trunk's, or by its user or number without a trunk.
    fn called_account(
        &self,
        request: &wire::CreateSipParticipantRequest,
    ) -> Result<Option<Arc<Account>>, ApiError> {
        let catalog = self.plane.catalog();
        let called = &request.sip_call_to;
        let unknown = || {
            let text =
                format!("sip_call_to is {called:?}: write the user or the number of a SIP account");
            ApiError::new(Code::NotFound, text).with("field", "sip_call_to")
        };
        let account = match request.sip_trunk_id.as_str() {
            ACCOUNTS_TRUNK => Some(catalog.accounts().named(called).ok_or_else(unknown)?),
            "" if request.trunk.is_none() => catalog.accounts().named(called),
            id => catalog.accounts().by_id(id),
        };
        Ok(account.cloned())
    }

    async fn call_account(
        &self,
        context: &Context,
        mut request: wire::CreateSipParticipantRequest,
        account: &Account,
    ) -> Outcome<wire::SipParticipantInfo> {
        ACCOUNTS_TRUNK.clone_into(&mut request.sip_trunk_id);
        // The account's id replaces the called name, because its user might not pass the checks of a number.
        request.sip_call_to = account.id.to_string();
        check(&request)?;
        // An account has no trunk. This placeholder lets the call take the same path as any other.
        let mut trunk = OutboundTrunkSpec {
            address: ACCOUNTS_TRUNK.into(),
            numbers: vec![PhoneNumber::new(DEFAULT_CALLER)],
            ..OutboundTrunkSpec::default()
        };
        merge(&mut trunk, &request)?;
        let revision = self.plane.catalog().revision();
        let has_identity = !request.participant_identity.is_empty();
        let placed = self.outbound_request(context, request, None, trunk, revision)?;
        let mut placed = placed.to_account(account, has_identity);
        placed.room_gateway = self.rooms.likely_host(&placed.participant.room).await;
        self.check_identity_at_backend(&placed).await?;
        let participant = placed.participant.clone();
        let branch = self
            .ringer
            .call_phones(placed)
            .await
            .map_err(place_failed)?;
        let message = wire::SipParticipantInfo {
            participant_id: branch.call.participant.to_string(),
            participant_identity: participant.identity.into(),
            room_name: participant.room.to_string(),
            sip_call_id: branch.id.to_string(),
        };
        Ok(Answer::at(revision, message))
    }

    fn outbound_request(
        &self,
        context: &Context,
        request: wire::CreateSipParticipantRequest,
        trunk_id: Option<TrunkId>,
        trunk: OutboundTrunkSpec,
        revision: Revision,
    ) -> Result<OutboundRequest, ApiError> {
        let room = context.room_name("room_name", &request.room_name)?;
        let prefix = international_prefix(trunk.options.as_deref());
        let called = PhoneNumber::from_checked(&request.sip_call_to).without_prefix(prefix);
        let identity = match (
            request.participant_identity.as_str(),
            request.hide_phone_number,
        ) {
            ("", true) => {
                // The default identity would show the hidden number to the room.
                let key = self.plane.vault().pseudonym_key();
                format!("sip_{}", key.callee_pseudonym(called.as_str()))
            }
            ("", false) => format!("sip_{}", called.as_str()),
            (identity, _) => identity.to_owned(),
        };
        let own = own_addresses(&request, trunk.transport)?;
        let wanted = WantedDialtone {
            dialtone: request.dialtone,
            play_dialtone: request.play_dialtone || request.play_ringtone,
        };
        let dialtone = wanted.choose(&called, trunk.home_country());
        Ok(OutboundRequest {
            correlation_id: None,
            earlier: None,
            other_parties: PartyNumbers::default(),
            call: call_id(context),
            rule: None,
            owner: self.call_owner(&context.caller, request.headers.keys())?,
            region: preferred_region(&request),
            room_gateway: None,
            // The call's plan narrows it.
            residency: Residency::ANYWHERE,
            limits: limits(context, &request)?,
            dial: Dial {
                trunk_id,
                route: None,
                same_carrier: Vec::new(),
                number: called,
                own,
                from_number: from_number(&request.sip_number, &trunk)?,
                display_name: request.display_name.map(Into::into),
                origin: CallOrigin::default(),
                dtmf: request.dtmf.into(),
                phones: None,
                trunk,
            },
            participant: OutboundParticipant {
                caller_codec: None,
                room,
                identity: identity.into(),
                name: request.participant_name.into(),
                metadata: request.participant_metadata.into(),
                attributes: read_map(request.participant_attributes),
                hide_phone_number: request.hide_phone_number,
                dialtone,
                krisp_enabled: request.krisp_enabled,
                // Replacing removes a participant, which needs `roomAdmin`. The room itself checks the identity: asking
                // it first would cost a round trip, and leave a gap until the call enters.
                may_replace: context
                    .caller
                    .check(Grant::RoomAdmin(&request.room_name))
                    .is_ok(),
            },
            wait_until_answered: request.wait_until_answered,
            // A client with an idempotency key may come back for its call, so a lost connection does not end it.
            ends_with_asker: !context.has_idempotency_key,
            may_be_repeat: context.has_idempotency_key,
            is_emergency: false,
            inheritance: Inheritance::default(),
            role: None,
            revision,
        })
    }

    /// The trunk, with the settings of this request applied.
    fn trunk_of(
        &self,
        request: &wire::CreateSipParticipantRequest,
    ) -> Result<(Option<TrunkId>, OutboundTrunkSpec), ApiError> {
        let inline = request.trunk.as_ref();
        let (id, mut spec) = match (request.sip_trunk_id.as_str(), inline) {
            ("", Some(inline)) => (
                None,
                self.secrets.reader().outbound_trunk(inline_trunk(inline))?,
            ),
            (id, _) => {
                let missing = || ApiError::new(Code::NotFound, texts::TRUNK_NOT_FOUND);
                let id = TrunkId::try_new(id).map_err(|_| missing())?;
                // The INVITE needs the headers of a lent trunk.
                let catalog = self.plane.catalog_of(self.plane.project());
                let stored = catalog.outbound_trunk(&id).ok_or_else(missing)?;
                if catalog.is_lent(&id) {
                    check_keeps_headers(request, &stored.spec)?;
                }
                (Some(id), stored.spec.clone())
            }
        };
        if let Some(inline) = inline
            && spec.from_host.is_empty()
        {
            spec.from_host = inline.from_host.as_str().into();
        }
        merge(&mut spec, request)?;
        if let Some(country) = destination_country(request) {
            spec.destination_country = Some(country);
        }
        Ok((id, spec))
    }
}

/// Rejects a header that a lent trunk sets. The gateway notices only a different value, and so would confirm a guess.
fn check_keeps_headers(
    request: &wire::CreateSipParticipantRequest,
    lent: &OutboundTrunkSpec,
) -> Result<(), ApiError> {
    let Some(name) = request
        .headers
        .keys()
        .find(|name| lent.headers.literal.contains_key(name.as_str()))
    else {
        return Ok(());
    };
    Err(not_placed(&Unplaced {
        reason: ReasonCode::CarrierRestricted,
        text: format!("on a lent carrier, a call cannot set the header {name}"),
    }))
}

/// Converts a trunk in the request to the form of a stored one.
fn inline_trunk(inline: &wire::SipOutboundConfig) -> wire::SipOutboundTrunkInfo {
    let inline = inline.clone();
    wire::SipOutboundTrunkInfo {
        address: inline.hostname,
        transport: inline.transport,
        auth_username: inline.auth_username,
        auth_password: inline.auth_password,
        headers_to_attributes: inline.headers_to_attributes,
        attributes_to_headers: inline.attributes_to_headers,
        destination_country: inline.destination_country,
        from_host: inline.from_host,
        ..wire::SipOutboundTrunkInfo::default()
    }
}

/// Applies the request's own settings over those of the trunk.
fn merge(
    spec: &mut OutboundTrunkSpec,
    request: &wire::CreateSipParticipantRequest,
) -> Result<(), ApiError> {
    if spec.address.is_empty() || request.sip_trunk_id.is_empty() {
        check_inline_trunk(spec)?;
    }
    let own = request.media.as_ref().map(read_media).transpose()?;
    let headers = read_map(request.headers.clone());
    check_call(&headers, own.as_ref())?;
    spec.headers.literal.extend(headers);
    let wanted = read_include(request.include_headers);
    if wanted != IncludeHeaders::None {
        spec.headers.include = wanted;
    }
    let stored = MediaConfig::with_legacy(spec.media.as_ref(), spec.media_encryption);
    let own = MediaConfig::with_legacy(own.as_ref(), read_encryption(request.media_encryption));
    // The deprecated field has been merged into `media`. `Disable` is its unset value.
    spec.media_encryption = MediaEncryption::Disable;
    let merged = stored.overlaid(own);
    // The trunk may have an empty list, or may have been stored by a release that did not check it.
    check_has_codec("media", &merged)?;
    spec.media = Some(merged);
    Ok(())
}

fn check_attributes(attributes: &Attributes) -> Result<(), String> {
    if let Some(error) = attribute_errors(Place::Call, attributes).next() {
        return Err(error.to_string());
    }
    let voice = VoicePolicy::of(attributes).map_err(|fault| fault.to_string())?;
    voice.as_ref().map_or(Ok(()), tandem_twiml::check_inline)
}

/// Checks the fields in the same order as LiveKit.
fn check(request: &wire::CreateSipParticipantRequest) -> Result<(), ApiError> {
    let no_trunk = request.sip_trunk_id.is_empty() && request.trunk.is_none();
    if no_trunk {
        return Err(ApiError::invalid("missing sip trunk id and sip number"));
    }
    check_attributes(&read_map(request.participant_attributes.clone())).map_err(|error| {
        ApiError::invalid(format!("participant_attributes: {error}"))
            .with("field", "participant_attributes")
    })?;
    let called = &request.sip_call_to;
    if called.is_empty() {
        return Err(ApiError::invalid("missing sip callee number"));
    }
    // An account may be called `nan`, which in a list of numbers is a missing value.
    let is_account = request.sip_trunk_id == ACCOUNTS_TRUNK
        && PhoneNumber::read(called) == Err(InvalidNumber::Placeholder);
    if !is_account {
        number("sip_call_to", "SipCallTo", called)?;
    }
    if !request.sip_number.is_empty() {
        number("sip_number", "SipNumber", &request.sip_number)?;
    }
    check_to_user(&request.to_user_override)?;
    if request.room_name.is_empty() {
        return Err(ApiError::invalid("missing room name"));
    }
    if let Some(name) = &request.display_name {
        let refused = |text| ApiError::invalid(text).with("field", "display_name");
        check_display_name(name).map_err(refused)?;
    }
    check_destination(request)?;
    check_dtmf(&request.dtmf)
}

/// Bounds the fields that reach the SIP thread and have no syntax that would limit them.
fn check_sizes(request: &wire::CreateSipParticipantRequest) -> Result<(), ApiError> {
    check_sip_text("sip_call_to", &request.sip_call_to)?;
    check_sip_text("sip_number", &request.sip_number)?;
    check_sip_text("to_user_override", &request.to_user_override)?;
    check_size("participant_identity", request.participant_identity.len())?;
    check_size("participant_name", request.participant_name.len())?;
    check_size("participant_metadata", request.participant_metadata.len())?;
    check_map("participant_attributes", &request.participant_attributes)?;
    check_map("headers", &request.headers)?;
    if let Some(media) = &request.media {
        check_count("media.codecs", media.codecs.len())?;
    }
    if let Some(trunk) = &request.trunk {
        check_sip_text("trunk.from_host", &trunk.from_host)?;
        check_sip_text("trunk.auth_username", &trunk.auth_username)?;
        check_sip_text("trunk.auth_password", &trunk.auth_password)?;
        check_map("trunk.headers_to_attributes", &trunk.headers_to_attributes)?;
        check_map("trunk.attributes_to_headers", &trunk.attributes_to_headers)?;
    }
    Ok(())
}

fn check_destination(request: &wire::CreateSipParticipantRequest) -> Result<(), ApiError> {
    let Some(destination) = &request.destination else {
        return Ok(());
    };
    let refused = |field, text: &str| Err(ApiError::invalid(text).with("field", field));
    let names_place = !destination.country.is_empty() || !destination.region.is_empty();
    if !destination.city.is_empty() && !names_place {
        let text = "if city is specified, country or region must also be specified";
        return refused("destination.city", text);
    }
    if !destination.country.is_empty() && destination_country(request).is_none() {
        let text =
            "country must be a valid ISO 3166-1 alpha-2 code (2-letter like 'US', 'IN', 'UK')";
        return refused("destination.country", text);
    }
    Ok(())
}

/// The destination country in the request. Lower-case codes are invalid, as in LiveKit.
pub(super) fn destination_country(
    request: &wire::CreateSipParticipantRequest,
) -> Option<CountryCode> {
    let text = &request.destination.as_ref()?.country;
    let country = CountryCode::try_new(text).ok()?;
    (country.as_str() == text).then_some(country)
}

/// The preferred region of the gateway. Names that no region can have are LiveKit's locations, and are ignored.
fn preferred_region(request: &wire::CreateSipParticipantRequest) -> Option<Region> {
    Region::try_new(&request.destination.as_ref()?.region).ok()
}

/// Reads a phone number or SIP user; `name` is LiveKit's name for the field.
pub(super) fn number(field: &'static str, name: &str, text: &str) -> Result<PhoneNumber, ApiError> {
    let refused = |text: String| ApiError::invalid(text).with("field", field);
    if text.contains('@') {
        return Err(refused(format!(
            "{name} should be a phone number or SIP user, not a full SIP URI"
        )));
    }
    // A feature code of a PBX, or the `*` of a trunk for any number.
    if !text.is_empty() && text.chars().all(|key| matches!(key, '*' | '#')) {
        return Ok(PhoneNumber::new(text));
    }
    let number = PhoneNumber::read(text).map_err(|fault| refused(format!("{field}: {fault}")))?;
    if tandem_model::NumberBlock::of(&number).is_some() {
        return Err(refused(format!(
            "{field}: it is a prefix or a range: write one number"
        )));
    }
    Ok(number)
}

fn check_dtmf(keys: &str) -> Result<(), ApiError> {
    let refused = |text: String| Err(ApiError::invalid(text).with("field", "dtmf"));
    if keys.len() > MAX_DTMF {
        return refused(format!(
            "dtmf has {} keys, and the maximum is {MAX_DTMF}: send fewer",
            keys.len()
        ));
    }
    match keys
        .chars()
        .find(|key| !"0123456789*#abcdABCDw".contains(*key))
    {
        Some(key) => refused(format!(
            "dtmf: {key:?} is not a key: use 0-9, *, #, a-d, and w to pause for half a second"
        )),
        None => Ok(()),
    }
}

/// A repeat with the same idempotency key gets the same call ID.
fn call_id(context: &Context) -> CallId {
    let name = context
        .event_id
        .as_ref()
        .and_then(|id| id.as_str().strip_prefix("EV_"));
    let id = name.and_then(|name| CallId::try_new(format!("SCL_{name}")).ok());
    id.unwrap_or_else(|| CallId::from_random(rand::random()))
        .in_project(context.project())
}

pub(super) fn from_number(
    wanted: &str,
    trunk: &OutboundTrunkSpec,
) -> Result<PhoneNumber, ApiError> {
    if !wanted.is_empty() {
        let prefix = international_prefix(trunk.options.as_deref());
        return Ok(PhoneNumber::from_checked(wanted).without_prefix(prefix));
    }
    trunk
        .numbers
        .choose(&mut rand::rng())
        .cloned()
        .ok_or_else(|| {
            let text = "twirp error unknown: no numbers on outbound trunk";
            ApiError::new(Code::FailedPrecondition, text).with("field", "sip_number")
        })
}

/// If the client waits, ringing ends before its timeout: the phone must not ring on after the client has given up.
fn limits(
    context: &Context,
    request: &wire::CreateSipParticipantRequest,
) -> Result<OutboundLimits, ApiError> {
    let is_set = |time: &Duration| !time.is_zero();
    let ringing_timeout = match context.time_left().filter(|_| request.wait_until_answered) {
        Some(left) => {
            let own = read_limit("ringing_timeout", request.ringing_timeout)?.filter(is_set);
            Some(left.min(own.unwrap_or(MAX_RINGING)))
        }
        None => read_duration("ringing_timeout", request.ringing_timeout)?.filter(is_set),
    };
    Ok(OutboundLimits {
        ringing_timeout,
        max_call_duration: read_limit("max_call_duration", request.max_call_duration)?,
        ..OutboundLimits::default()
    })
}
