//! Converts objects to responses.

use prost::Message as _;
use tandem_control_plane::Vault;
use tandem_model::list_entry::NONE;
use tandem_model::{
    Account, DispatchRule, InboundTrunk, OutboundTrunk, PhoneNumber, RoomConfig, Sealed, SealedPin,
    Timestamp,
};
use tandem_rooms::{
    Departure, ParticipantInfo, ParticipantKind, Permissions, Publishing, RemovalReason, RoomInfo,
    TrackInfo, TrackKind, TrackSource,
};
use tandem_settings::{
    pin_of, write_account, write_inbound_trunk, write_map, write_outbound_trunk, write_rule,
};
use tandem_wire::admin::SipAccountInfo;
use tandem_wire::livekit as wire;
use tandem_wire::livekit::DisconnectReason;
use tandem_wire::livekit::participant_info::State;
use tandem_wire::well_known::Timestamp as WireTimestamp;

use super::egress_secrets::without_secrets;

/// Converts objects, and decrypts (*opens*) the secrets that may be shown.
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
        wire::SipInboundTrunkInfo {
            sip_trunk_id: trunk.id.to_string(),
            auth_password: self.password(trunk.spec.auth.password.as_ref()),
            created_at: Some(timestamp(trunk.stamps.created_at)),
            updated_at: Some(timestamp(trunk.stamps.updated_at)),
            ..write_inbound_trunk(&trunk.spec)
        }
    }

    /// An inbound trunk for LiveKit's service, whose responses have no message for the options.
    pub fn inbound_trunk_with_idle(&self, trunk: &InboundTrunk) -> wire::SipInboundTrunkInfo {
        let mut info = self.inbound_trunk(trunk);
        if trunk
            .spec
            .options
            .as_ref()
            .is_some_and(|options| options.is_idle)
        {
            info.numbers = vec![NONE.to_owned()];
        }
        info
    }

    /// An outbound trunk, with its password if that may be shown.
    pub fn outbound_trunk(&self, trunk: &OutboundTrunk) -> wire::SipOutboundTrunkInfo {
        wire::SipOutboundTrunkInfo {
            sip_trunk_id: trunk.id.to_string(),
            auth_password: self.password(trunk.spec.auth.password.as_ref()),
            created_at: Some(timestamp(trunk.stamps.created_at)),
            updated_at: Some(timestamp(trunk.stamps.updated_at)),
            ..write_outbound_trunk(&trunk.spec)
        }
    }

    /// A rule, with its PIN if that may be shown.
    pub fn dispatch_rule(&self, rule: &DispatchRule) -> wire::SipDispatchRuleInfo {
        let mut info = wire::SipDispatchRuleInfo {
            sip_dispatch_rule_id: rule.id.to_string(),
            created_at: Some(timestamp(rule.stamps.created_at)),
            updated_at: Some(timestamp(rule.stamps.updated_at)),
            ..write_rule(&rule.spec)
        };
        if let Some(field) = info.rule.as_mut().and_then(pin_of) {
            *field = self.pin(rule.spec.pin.as_ref());
        }
        if self.shows == ShownSecrets::All {
            info.attributes = write_map(&self.vault.open_urls(&rule.spec.attributes));
        }
        if let Some(shown) = &mut info.room_config {
            shown.egress = rule
                .spec
                .room
                .config
                .as_ref()
                .and_then(|config| self.room_egress(config));
        }
        info
    }

    /// A rule for LiveKit's service, whose responses have no message for the options.
    pub fn rule_with_priority(&self, rule: &DispatchRule) -> wire::SipDispatchRuleInfo {
        let mut info = self.dispatch_rule(rule);
        info.priority = Some(u32::from(rule.spec.priority())).filter(|priority| *priority > 0);
        if rule
            .spec
            .options
            .as_ref()
            .is_some_and(|options| options.is_idle)
        {
            info.numbers = vec![NONE.to_owned()];
        }
        info
    }

    /// An account, with its password if that may be shown.
    pub fn account(&self, account: &Account) -> SipAccountInfo {
        SipAccountInfo {
            sip_account_id: account.id.to_string(),
            password: self.password(account.spec.password.as_ref()),
            created_at: Some(timestamp(account.stamps.created_at)),
            updated_at: Some(timestamp(account.stamps.updated_at)),
            ..write_account(&account.spec)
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

    fn password(&self, sealed: Option<&Sealed>) -> String {
        sealed
            .filter(|_| self.shows == ShownSecrets::All)
            .and_then(|sealed| self.vault.open(sealed).ok())
            .unwrap_or_default()
    }

    /// A PIN that cannot be opened is left out.
    fn pin(&self, sealed: Option<&SealedPin>) -> String {
        sealed
            .filter(|_| self.shows != ShownSecrets::Nothing)
            .and_then(|pin| self.vault.open_pin(pin).ok())
            .unwrap_or_default()
    }
}

/// Empty for an account without a number.
pub fn number(account: &Account) -> &str {
    account.spec.number.as_ref().map_or("", PhoneNumber::as_str)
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
        attributes: write_map(&info.attributes),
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
        can_receive_sensitive_data: Vec::from_iter(
            permissions
                .can_receive_call_input
                .then_some(wire::SensitivityClass::ScCallInput.into()),
        ),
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
