//! Converts requests to commands. Errors name the wrong field.
//!
//! In an update, `None` keeps a field. An empty password or country becomes `Some(None)`, which removes the value.

pub mod account;
pub mod lists;

use prost::Message as _;
use tandem_catalog::{DispatchRuleUpdate, InboundTrunkUpdate, ListChange, OutboundTrunkUpdate};
use tandem_control_plane::Vault;
use tandem_model::{
    CountryCode, DispatchRuleSpec, InboundTrunkSpec, OutboundTrunkSpec, PhoneNumber, Pin,
    RoomConfig, RoomName, RuleAttributes, RuleKind, Sealed, SealedPin,
};
use tandem_rooms::{Permissions, Publishing, TrackSource};
use tandem_settings::{
    FieldError, OwnFields as _, parse_or_none, pin_of, read_address, read_encryption,
    read_inbound_trunk, read_map, read_media, read_outbound_trunk, read_priority, read_region,
    read_ringing_status, read_room_config, read_rule, read_rule_kind, read_transport,
    read_trunk_id,
};
use tandem_wire::livekit as wire;

use self::lists::{clean_numbers, clear_any, filter, list, read_entry};
use crate::ApiError;
use crate::context::Context;

/// Converts parts of requests, and *seals* their secrets: it encrypts them with the cluster's vault key.
pub struct Reader<'a>(pub &'a Vault);

impl Reader<'_> {
    /// Reads all settings of an inbound trunk.
    pub fn inbound_trunk(
        &self,
        mut info: wire::SipInboundTrunkInfo,
    ) -> Result<InboundTrunkSpec, ApiError> {
        clean_numbers("trunk.numbers", &mut info.numbers)?;
        clean_numbers("trunk.allowed_numbers", &mut info.allowed_numbers)?;
        clear_any(&mut info.allowed_addresses);
        let password = self.secret(&info.auth_password);
        let mut spec = read_inbound_trunk(info)?;
        spec.auth.password = password;
        Ok(spec)
    }

    /// Reads a change of some settings of an inbound trunk.
    pub fn inbound_update(
        &self,
        update: wire::SipInboundTrunkUpdate,
    ) -> Result<InboundTrunkUpdate, ApiError> {
        let options = update.own_fields()?;
        Ok(InboundTrunkUpdate {
            regions: update
                .regions
                .map(|change| list(&change, read_region))
                .transpose()?,
            numbers: number_list("update.numbers", update.numbers.as_ref())?,
            allowed_addresses: update
                .allowed_addresses
                .map(|change| filter(&change, read_address))
                .transpose()?,
            allowed_numbers: number_list(
                "update.allowed_numbers",
                update.allowed_numbers.as_ref(),
            )?,
            auth_username: update.auth_username.map(Into::into),
            auth_password: update.auth_password.map(|password| self.secret(&password)),
            auth_realm: update.auth_realm.map(Into::into),
            ringing_timeout_status: update
                .ringing_timeout_status
                .map(read_ringing_status)
                .transpose()?,
            name: update.name.map(Into::into),
            metadata: update.metadata.map(Into::into),
            media_encryption: update.media_encryption.map(read_encryption),
            media: update.media.as_ref().map(read_media).transpose()?,
            options,
            ..InboundTrunkUpdate::default()
        })
    }

    /// Reads all settings of an outbound trunk.
    pub fn outbound_trunk(
        &self,
        mut info: wire::SipOutboundTrunkInfo,
    ) -> Result<OutboundTrunkSpec, ApiError> {
        clean_numbers("trunk.numbers", &mut info.numbers)?;
        let password = self.secret(&info.auth_password);
        let mut spec = read_outbound_trunk(info)?;
        spec.auth.password = password;
        Ok(spec)
    }

    /// Reads a change of some settings of an outbound trunk.
    pub fn outbound_update(
        &self,
        update: wire::SipOutboundTrunkUpdate,
    ) -> Result<OutboundTrunkUpdate, ApiError> {
        let options = update.own_fields()?;
        Ok(OutboundTrunkUpdate {
            address: update.address.map(Into::into),
            transport: update.transport.map(read_transport),
            numbers: number_list("update.numbers", update.numbers.as_ref())?,
            auth_username: update.auth_username.map(Into::into),
            auth_password: update.auth_password.map(|password| self.secret(&password)),
            name: update.name.map(Into::into),
            metadata: update.metadata.map(Into::into),
            media_encryption: update.media_encryption.map(read_encryption),
            destination_country: update
                .destination_country
                .map(|code| parse_or_none("destination_country", &code, CountryCode::try_new))
                .transpose()?,
            from_host: update.from_host.map(Into::into),
            media: update.media.as_ref().map(read_media).transpose()?,
            options,
        })
    }

    /// Reads all settings of a rule.
    pub fn dispatch_rule(
        &self,
        mut info: wire::SipDispatchRuleInfo,
    ) -> Result<DispatchRuleSpec, ApiError> {
        clean_numbers("dispatch_rule.numbers", &mut info.numbers)?;
        clean_numbers("dispatch_rule.inbound_numbers", &mut info.inbound_numbers)?;
        clear_any(&mut info.trunk_ids);
        let pin = info.rule.as_mut().and_then(|rule| self.pin(rule));
        let room_config = info.room_config.take();
        let mut spec = read_rule(info)?;
        spec.pin = pin;
        let mut attributes = spec.attributes.to_map();
        let urls = self.0.seal_urls(&mut attributes);
        spec.attributes = RuleAttributes::from(attributes).with_sealed_urls(urls);
        spec.room.config = room_config.map(|config| Box::new(self.room_config(config)));
        Ok(spec)
    }

    /// Reads a change of some settings of a rule.
    pub fn rule_update(
        &self,
        update: wire::SipDispatchRuleUpdate,
    ) -> Result<DispatchRuleUpdate, ApiError> {
        let mut attributes = read_map(update.attributes);
        Ok(DispatchRuleUpdate {
            trunk_ids: update
                .trunk_ids
                .map(|change| filter(&change, read_trunk_id))
                .transpose()?,
            numbers: number_list("update.numbers", update.numbers.as_ref())?,
            inbound_numbers: number_list(
                "update.inbound_numbers",
                update.inbound_numbers.as_ref(),
            )?,
            agents: update
                .agents
                .map(|change| list(&change, |name| Ok(name.to_owned())))
                .transpose()?,
            priority: update
                .priority
                .map(|priority| read_priority("update.priority", priority))
                .transpose()?,
            rule: update.rule.map(|rule| self.rule(rule)).transpose()?,
            name: update.name.map(Into::into),
            metadata: update.metadata.map(Into::into),
            sealed_urls: self.0.seal_urls(&mut attributes),
            attributes,
            regions: update
                .regions
                .map(|change| list(&change, read_region))
                .transpose()?,
            media_encryption: update.media_encryption.map(read_encryption),
            media: update.media.as_ref().map(read_media).transpose()?,
        })
    }

    fn rule(
        &self,
        mut rule: wire::SipDispatchRule,
    ) -> Result<(RuleKind, Option<SealedPin>), ApiError> {
        let pin = self.pin(&mut rule);
        Ok((read_rule_kind(rule)?, pin))
    }

    fn pin(&self, rule: &mut wire::SipDispatchRule) -> Option<SealedPin> {
        Some(self.0.seal_pin(&Pin::new(pin_of(rule)?)?))
    }

    /// Settings of a new room.
    pub fn room_config(&self, config: wire::RoomConfiguration) -> RoomConfig {
        let egress = config
            .egress
            .as_ref()
            .map(|egress| self.0.seal_room_egress(&egress.encode_to_vec()));
        RoomConfig {
            egress,
            ..read_room_config(config)
        }
    }

    /// Seals a password; `None` if it is empty.
    pub fn secret(&self, password: &str) -> Option<Sealed> {
        (!password.is_empty()).then(|| self.0.seal(password))
    }
}

/// Reads the source of a track.
pub fn track_source(source: wire::TrackSource) -> TrackSource {
    match source {
        wire::TrackSource::Unknown => TrackSource::Unknown,
        wire::TrackSource::Camera => TrackSource::Camera,
        wire::TrackSource::Microphone => TrackSource::Microphone,
        wire::TrackSource::ScreenShare => TrackSource::ScreenShare,
        wire::TrackSource::ScreenShareAudio => TrackSource::ScreenShareAudio,
    }
}

/// Reads the permissions of a participant.
pub fn permissions(permission: &wire::ParticipantPermission) -> Permissions {
    let sources = permission.can_publish_sources().map(track_source);
    Permissions {
        can_subscribe: permission.can_subscribe,
        publishing: Publishing::new(permission.can_publish, sources.collect()),
        can_publish_data: permission.can_publish_data,
        can_update_metadata: permission.can_update_metadata,
        can_receive_call_input: permission
            .can_receive_sensitive_data()
            .any(|class| class == wire::SensitivityClass::ScCallInput),
        is_hidden: permission.hidden,
    }
}

/// The names of a participant's room and of another one.
pub fn two_rooms(
    context: &Context,
    from: &str,
    to: &str,
) -> Result<(RoomName, RoomName), ApiError> {
    let room = context.room_name("room", from)?;
    let destination = context.room_name("destination_room", to)?;
    if room == destination {
        let text = "destination_room is the participant's current room: name another room";
        return Err(ApiError::invalid(text).with("field", "destination_room"));
    }
    Ok((room, destination))
}

fn number_list(
    field: &str,
    change: Option<&wire::ListUpdate>,
) -> Result<Option<ListChange<PhoneNumber>>, FieldError> {
    change
        .map(|change| filter(change, |text| read_entry(field, text)))
        .transpose()
}
