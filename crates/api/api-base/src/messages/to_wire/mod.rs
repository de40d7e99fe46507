//! Converts objects to responses.
//!
//! A trunk's `options` are its settings that LiveKit's API does not have.

pub mod account;

use std::collections::BTreeMap;

use prost::Message as _;
use tandem_control_plane::Vault;
use tandem_model::{
    AgentDispatch, Auth, DigestOffer, DispatchRule, InboundTrunk, IncludeHeaders, MediaConfig,
    MediaEncryption, OutboundTrunk, PhoneNumber, RoomConfig, RuleKind, SipTransport, Timestamp,
};
use tandem_rooms::{
    Departure, ParticipantInfo, ParticipantKind, Permissions, Publishing, RemovalReason, RoomInfo,
    TrackInfo, TrackKind, TrackSource,
};
use tandem_wire::livekit as wire;
use tandem_wire::livekit::DisconnectReason;
use tandem_wire::livekit::participant_info::State;
use tandem_wire::well_known::Timestamp as WireTimestamp;

use super::duration::wire_duration;
use super::egress_secrets::without_secrets;
use super::options::{refer_trunk, registration, shown_limits, shown_text};

/// Converts objects, and opens the secrets that may be shown.
pub struct Writer<'a> {
    pub vault: &'a Vault,
    pub shows: ShownSecrets,
}

/// Which secrets responses contain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ShownSecrets {
    /// None, because watchers may store the messages.
    Nothing,
    /// PINs, which are part of the rule as the client wrote it.
    Pins,
    /// PINs and passwords, as in LiveKit.
    All,
}

impl Writer<'_> {
    /// An inbound trunk, with its password if that may be shown.
    pub fn inbound_trunk(&self, trunk: &InboundTrunk) -> wire::SipInboundTrunkInfo {
        let spec = &trunk.spec;
        let options = spec.options.as_deref();
        wire::SipInboundTrunkInfo {
            sip_trunk_id: trunk.id.to_string(),
            name: spec.name.to_string(),
            metadata: spec.metadata.to_string(),
            numbers: numbers(&spec.numbers),
            allowed_addresses: spec
                .allowed_addresses
                .iter()
                .map(|address| address.as_str().to_owned())
                .collect(),
            allowed_numbers: numbers(&spec.allowed_numbers),
            auth_username: spec.auth.username.to_string(),
            auth_password: self.password(&spec.auth),
            headers: map(&spec.headers.literal),
            headers_to_attributes: map(&spec.headers.to_attributes),
            ringing_timeout: spec.limits.ringing_timeout.map(wire_duration),
            ringing_timeout_status: spec
                .limits
                .ringing_timeout_status
                .unwrap_or_default()
                .into(),
            max_call_duration: spec.limits.max_call_duration.map(wire_duration),
            krisp_enabled: spec.krisp_enabled,
            attributes_to_headers: map(&spec.headers.from_attributes),
            include_headers: include(spec.headers.include),
            media_encryption: encryption(spec.media_encryption),
            created_at: Some(timestamp(trunk.stamps.created_at)),
            updated_at: Some(timestamp(trunk.stamps.updated_at)),
            auth_realm: spec.auth.realm.to_string(),
            media: spec.media.as_ref().map(media),
            refer_trunk_id: refer_trunk(options),
            advertised_host: shown_text(options, |options| &options.advertised_host),
            international_prefix: shown_text(options, |options| &options.international_prefix),
            limits: options.and_then(|options| shown_limits(&options.limits)),
            regions: trunk.residency().names(),
            number_country: options
                .and_then(|options| Some(options.number_country?.as_str().to_owned())),
            called_number_header: shown_text(options, |options| &options.called_number_header),
            digests: shown_text(options, |options| DigestOffer::name_of(options.digests)),
        }
    }

    /// An outbound trunk, with its password if that may be shown.
    pub fn outbound_trunk(&self, trunk: &OutboundTrunk) -> wire::SipOutboundTrunkInfo {
        let spec = &trunk.spec;
        let options = spec.options.as_deref();
        wire::SipOutboundTrunkInfo {
            sip_trunk_id: trunk.id.to_string(),
            name: spec.name.to_string(),
            metadata: spec.metadata.to_string(),
            address: spec.address.to_string(),
            transport: transport(spec.transport),
            numbers: numbers(&spec.numbers),
            auth_username: spec.auth.username.to_string(),
            auth_password: self.password(&spec.auth),
            headers: map(&spec.headers.literal),
            headers_to_attributes: map(&spec.headers.to_attributes),
            attributes_to_headers: map(&spec.headers.from_attributes),
            include_headers: include(spec.headers.include),
            media_encryption: encryption(spec.media_encryption),
            destination_country: spec
                .destination_country
                .map(|code| code.as_str().to_owned())
                .unwrap_or_default(),
            from_host: spec.from_host.to_string(),
            created_at: Some(timestamp(trunk.stamps.created_at)),
            updated_at: Some(timestamp(trunk.stamps.updated_at)),
            media: spec.media.as_ref().map(media),
            health_interval: options
                .and_then(|options| options.health_interval)
                .map(wire_duration),
            registration: options
                .and_then(|options| options.registration.as_ref())
                .map(registration),
            max_queue_time: options
                .and_then(|options| options.max_queue_time)
                .map(wire_duration),
            profile: options
                .and_then(|options| options.profile.as_deref())
                .map(super::profile::shown),
            refer_trunk_id: refer_trunk(options),
            advertised_host: shown_text(options, |options| &options.advertised_host),
            international_prefix: shown_text(options, |options| &options.international_prefix),
            limits: options.and_then(|options| shown_limits(&options.limits)),
        }
    }

    /// A rule, with its PIN if that may be shown.
    pub fn dispatch_rule(&self, rule: &DispatchRule) -> wire::SipDispatchRuleInfo {
        let spec = &rule.spec;
        wire::SipDispatchRuleInfo {
            sip_dispatch_rule_id: rule.id.to_string(),
            rule: Some(wire::SipDispatchRule {
                rule: Some(self.kind(rule)),
            }),
            trunk_ids: spec
                .scope
                .trunk_ids
                .iter()
                .map(ToString::to_string)
                .collect(),
            hide_phone_number: spec.hide_phone_number,
            name: spec.name.to_string(),
            metadata: spec.metadata.to_string(),
            inbound_numbers: numbers(&spec.scope.inbound_numbers),
            attributes: map(&spec.attributes),
            room_preset: spec.room.preset.to_string(),
            room_config: spec
                .room
                .config
                .as_deref()
                .map(|config| self.room_config(config)),
            krisp_enabled: spec.krisp_enabled,
            media_encryption: encryption(spec.media_encryption),
            numbers: numbers(&spec.scope.numbers),
            created_at: Some(timestamp(rule.stamps.created_at)),
            updated_at: Some(timestamp(rule.stamps.updated_at)),
            regions: rule.residency().names(),
            media: spec.media.as_ref().map(media),
        }
    }

    fn kind(&self, rule: &DispatchRule) -> wire::sip_dispatch_rule::Rule {
        use wire::sip_dispatch_rule::Rule;
        // A PIN that cannot be opened is left out.
        let pin = rule.spec.pin.as_ref();
        let pin = pin
            .filter(|_| self.shows != ShownSecrets::Nothing)
            .and_then(|pin| self.vault.open_pin(pin).ok())
            .unwrap_or_default();
        match &rule.spec.kind {
            // No other LiveKit rule gives each call a room of its own.
            RuleKind::Random { room_prefix } => {
                Rule::DispatchRuleIndividual(wire::SipDispatchRuleIndividual {
                    room_prefix: room_prefix.to_string(),
                    pin,
                    no_randomness: false,
                })
            }
            RuleKind::Direct { room_name } => {
                Rule::DispatchRuleDirect(wire::SipDispatchRuleDirect {
                    room_name: room_name.as_str().to_owned(),
                    pin,
                })
            }
            RuleKind::Individual {
                room_prefix,
                no_randomness,
            } => {
                let room_prefix = room_prefix.to_string();
                Rule::DispatchRuleIndividual(wire::SipDispatchRuleIndividual {
                    room_prefix,
                    pin,
                    no_randomness: *no_randomness,
                })
            }
            RuleKind::Callee {
                room_prefix,
                randomize,
            } => {
                let room_prefix = room_prefix.to_string();
                Rule::DispatchRuleCallee(wire::SipDispatchRuleCallee {
                    room_prefix,
                    pin,
                    randomize: *randomize,
                })
            }
        }
    }

    fn room_config(&self, config: &RoomConfig) -> wire::RoomConfiguration {
        wire::RoomConfiguration {
            name: config.name.to_string(),
            empty_timeout: config.empty_timeout_s,
            departure_timeout: config.departure_timeout_s,
            max_participants: config.max_participants,
            egress: self.room_egress(config),
            min_playout_delay: config.min_playout_delay_ms,
            max_playout_delay: config.max_playout_delay_ms,
            sync_streams: config.sync_streams,
            agents: config.agents.iter().map(agent).collect(),
            metadata: config.metadata.to_string(),
            tags: map(&config.tags),
        }
    }

    /// The recordings that start with a room. The secrets of their buckets are shown like passwords.
    pub fn room_egress(&self, config: &RoomConfig) -> Option<wire::RoomEgress> {
        let octets = self.vault.open_room_egress(config.egress.as_ref()?).ok()?;
        let egress = wire::RoomEgress::decode(&*octets).ok()?;
        match self.shows {
            ShownSecrets::Nothing => None,
            ShownSecrets::Pins => without_secrets(&egress),
            ShownSecrets::All => Some(egress),
        }
    }

    fn password(&self, auth: &Auth) -> String {
        let sealed = auth
            .password
            .as_ref()
            .filter(|_| self.shows == ShownSecrets::All);
        sealed
            .and_then(|sealed| self.vault.open(sealed).ok())
            .unwrap_or_default()
    }
}

/// A trunk in LiveKit's first API.
pub fn legacy_inbound(trunk: wire::SipInboundTrunkInfo) -> wire::SipTrunkInfo {
    wire::SipTrunkInfo {
        sip_trunk_id: trunk.sip_trunk_id,
        kind: wire::sip_trunk_info::TrunkKind::TrunkInbound.into(),
        inbound_addresses: trunk.allowed_addresses,
        outbound_number: trunk.numbers.into_iter().next().unwrap_or_default(),
        inbound_numbers: trunk.allowed_numbers,
        inbound_username: trunk.auth_username,
        inbound_password: trunk.auth_password,
        name: trunk.name,
        metadata: trunk.metadata,
        ..wire::SipTrunkInfo::default()
    }
}

/// A trunk in LiveKit's first API.
pub fn legacy_outbound(trunk: wire::SipOutboundTrunkInfo) -> wire::SipTrunkInfo {
    wire::SipTrunkInfo {
        sip_trunk_id: trunk.sip_trunk_id,
        kind: wire::sip_trunk_info::TrunkKind::TrunkOutbound.into(),
        outbound_address: trunk.address,
        outbound_number: trunk.numbers.into_iter().next().unwrap_or_default(),
        outbound_username: trunk.auth_username,
        outbound_password: trunk.auth_password,
        transport: trunk.transport,
        name: trunk.name,
        metadata: trunk.metadata,
        ..wire::SipTrunkInfo::default()
    }
}

/// A room, as the API and clients see it.
pub fn room(room: &RoomInfo) -> wire::Room {
    wire::Room {
        sid: room.sid.to_string(),
        name: room.name.as_str().to_owned(),
        empty_timeout: room.empty_timeout_s,
        max_participants: room.max_participants,
        creation_time: seconds(room.created_at),
        metadata: room.metadata.to_string(),
        num_participants: room.participants,
        num_publishers: room.publishers,
        active_recording: room.is_recorded,
        departure_timeout: room.departure_timeout_s,
        creation_time_ms: milliseconds(room.created_at),
        ..wire::Room::default()
    }
}

/// A participant with its tracks.
pub fn participant(info: &ParticipantInfo) -> wire::ParticipantInfo {
    use wire::participant_info::{Kind, State};
    let kind = match info.kind {
        ParticipantKind::Standard => Kind::Standard,
        ParticipantKind::Sip => Kind::Sip,
        ParticipantKind::Agent => Kind::Agent,
        ParticipantKind::Egress => Kind::Egress,
        ParticipantKind::Stream => Kind::Connector,
    };
    wire::ParticipantInfo {
        sid: info.sid.to_string(),
        identity: info.identity.to_string(),
        state: State::Active.into(),
        is_publisher: !info.tracks.is_empty(),
        tracks: info.tracks.iter().map(track).collect(),
        metadata: info.metadata.to_string(),
        joined_at: seconds(info.joined_at),
        joined_at_ms: milliseconds(info.joined_at),
        name: info.name.to_string(),
        version: info.version,
        permission: Some(permission(&info.permissions)),
        kind: kind.into(),
        attributes: map(&info.attributes),
        client_protocol: info.client.protocol,
        capabilities: info.client.capabilities.clone(),
        ..wire::ParticipantInfo::default()
    }
}

fn permission(permissions: &Permissions) -> wire::ParticipantPermission {
    let sources = permissions.publishing.sources();
    wire::ParticipantPermission {
        can_subscribe: permissions.can_subscribe,
        can_publish: permissions.publishing != Publishing::Forbidden,
        can_publish_data: permissions.can_publish_data,
        can_publish_sources: sources
            .iter()
            .map(|source| track_source(*source).into())
            .collect(),
        can_update_metadata: permissions.can_update_metadata,
        hidden: permissions.is_hidden,
        ..wire::ParticipantPermission::default()
    }
}

/// A published track.
pub fn track(info: &TrackInfo) -> wire::TrackInfo {
    let (kind, mime_type) = match info.kind {
        TrackKind::Audio => (wire::TrackType::Audio, "audio/opus"),
        TrackKind::Video => (wire::TrackType::Video, "video/VP8"),
    };
    wire::TrackInfo {
        sid: info.id.to_string(),
        r#type: kind.into(),
        name: info.name.to_string(),
        muted: info.is_muted,
        width: info.width,
        height: info.height,
        source: track_source(info.source).into(),
        mime_type: mime_type.to_owned(),
        encryption: info.features.encryption,
        audio_features: info.features.audio.clone(),
        ..wire::TrackInfo::default()
    }
}

fn track_source(source: TrackSource) -> wire::TrackSource {
    match source {
        TrackSource::Unknown => wire::TrackSource::Unknown,
        TrackSource::Camera => wire::TrackSource::Camera,
        TrackSource::Microphone => wire::TrackSource::Microphone,
        TrackSource::ScreenShare => wire::TrackSource::ScreenShare,
        TrackSource::ScreenShareAudio => wire::TrackSource::ScreenShareAudio,
    }
}

fn agent(agent: &AgentDispatch) -> wire::RoomAgentDispatch {
    wire::RoomAgentDispatch {
        agent_name: agent.agent_name.to_string(),
        metadata: agent.metadata.to_string(),
        restart_policy: agent.restart_policy,
        deployment: agent.deployment.to_string(),
        attributes: map(&agent.attributes),
    }
}

fn numbers(numbers: &[PhoneNumber]) -> Vec<String> {
    numbers
        .iter()
        .map(|number| number.as_str().to_owned())
        .collect()
}

/// Attributes or headers.
pub fn map(map: &BTreeMap<Box<str>, Box<str>>) -> BTreeMap<String, String> {
    map.iter()
        .map(|(key, value)| (key.to_string(), value.to_string()))
        .collect()
}

/// Whole seconds since 1970.
pub fn seconds(at: Timestamp) -> i64 {
    i64::try_from(at.unix_nanos / 1_000_000_000).unwrap_or(i64::MAX)
}

fn milliseconds(at: Timestamp) -> i64 {
    i64::try_from(at.unix_nanos / 1_000_000).unwrap_or(i64::MAX)
}

/// A time as `google.protobuf.Timestamp`.
pub fn timestamp(at: Timestamp) -> WireTimestamp {
    WireTimestamp {
        seconds: seconds(at),
        nanos: i32::try_from(at.unix_nanos % 1_000_000_000).unwrap_or(0),
    }
}

pub(crate) fn media(media: &MediaConfig) -> wire::SipMediaConfig {
    let codec = |codec: &tandem_model::CodecChoice| wire::SipCodec {
        name: codec.name.to_string(),
        rate: codec.rate,
    };
    wire::SipMediaConfig {
        only_listed_codecs: media.only_listed_codecs,
        codecs: media.codecs.iter().map(codec).collect(),
        encryption: media.encryption.map(encryption),
        media_timeout: media.media_timeout.map(wire_duration),
        inband_dtmf: media.inband_dtmf,
        drop_audio_during_dtmf: media.drop_audio_during_dtmf,
        dtls_srtp: media.dtls_srtp,
        beep_detection: media.beep_detection,
        prefer_wideband: media.prefer_wideband,
    }
}

fn encryption(encryption: MediaEncryption) -> i32 {
    match encryption {
        MediaEncryption::Disable => wire::SipMediaEncryption::SipMediaEncryptDisable.into(),
        MediaEncryption::Allow => wire::SipMediaEncryption::SipMediaEncryptAllow.into(),
        MediaEncryption::Require => wire::SipMediaEncryption::SipMediaEncryptRequire.into(),
    }
}

fn transport(transport: SipTransport) -> i32 {
    match transport {
        SipTransport::Auto => wire::SipTransport::Auto.into(),
        SipTransport::Udp => wire::SipTransport::Udp.into(),
        SipTransport::Tcp => wire::SipTransport::Tcp.into(),
        SipTransport::Tls => wire::SipTransport::Tls.into(),
    }
}

/// The number of a `SIPHeaderOptions`.
pub fn include(include: IncludeHeaders) -> i32 {
    match include {
        IncludeHeaders::None => wire::SipHeaderOptions::SipNoHeaders.into(),
        IncludeHeaders::X => wire::SipHeaderOptions::SipXHeaders.into(),
        IncludeHeaders::All => wire::SipHeaderOptions::SipAllHeaders.into(),
    }
}

/// A participant that has left.
pub fn departed(info: &ParticipantInfo, reason: Departure) -> wire::ParticipantInfo {
    let reason = match reason {
        Departure::Left => DisconnectReason::ClientInitiated,
        Departure::Removed(reason) => disconnect_reason(reason),
        Departure::Lost | Departure::Rejoining => DisconnectReason::ConnectionTimeout,
        Departure::AgentError => DisconnectReason::AgentError,
        Departure::Shutdown => DisconnectReason::ServerShutdown,
        Departure::Rejected => DisconnectReason::UserRejected,
        Departure::Unavailable => DisconnectReason::UserUnavailable,
        Departure::TrunkFailed => DisconnectReason::SipTrunkFailure,
    };
    wire::ParticipantInfo {
        state: State::Disconnected.into(),
        disconnect_reason: reason.into(),
        ..participant(info)
    }
}

/// The reason that a removed participant is told.
pub fn disconnect_reason(reason: RemovalReason) -> DisconnectReason {
    match reason {
        RemovalReason::DuplicateIdentity => DisconnectReason::DuplicateIdentity,
        RemovalReason::ParticipantRemoved => DisconnectReason::ParticipantRemoved,
        RemovalReason::BridgeEnded => DisconnectReason::ClientInitiated,
        RemovalReason::RoomDeleted => DisconnectReason::RoomDeleted,
    }
}
