//! Shows a trunk as a gateway, which is VideoSDK's name for it.

use serde::Serialize;
use tandem_control_plane::Vault;
use tandem_model::{Auth, InboundTrunk, MediaConfig, MediaEncryption, OutboundTrunk, SipTransport};
use utoipa::ToSchema;

use super::Transport;
use crate::answer::{Time, time};
use crate::body::JsonObject;
use crate::values::{
    Direction, Encryption, address_texts, caller_texts, dtmf_warning, non_empty, number_texts,
};

/// A SIP trunk.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Gateway {
    id: String,
    #[serde(rename = "type")]
    direction: Direction,
    name: Box<str>,
    numbers: Vec<String>,
    /// Only in outbound gateways.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    address: Option<Box<str>>,
    /// Only in outbound gateways.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    transport: Option<Transport>,
    /// Only in inbound gateways.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    allowed_addresses: Option<Vec<String>>,
    allowed_numbers: Vec<String>,
    noise_cancellation: bool,
    auth: Option<ShownAuth>,
    media_encryption: Encryption,
    record: bool,
    enable_dtmf: bool,
    geo_region: Option<String>,
    metadata: JsonObject,
    tags: Vec<Box<str>>,
    warnings: Vec<&'static str>,
    created_at: Time,
    updated_at: Time,
}

#[derive(Serialize, ToSchema)]
struct ShownAuth {
    username: Box<str>,
    /// Empty unless the node is configured to reveal secrets.
    password: String,
}

/// Converts trunks to gateways.
pub(crate) struct GatewayWriter<'a> {
    /// `None` if passwords are hidden.
    vault: Option<&'a Vault>,
}

impl<'a> GatewayWriter<'a> {
    pub(crate) fn new(vault: &'a Vault, reveals_secrets: bool) -> Self {
        Self {
            vault: reveals_secrets.then_some(vault),
        }
    }

    pub(crate) fn inbound(&self, trunk: &InboundTrunk) -> Gateway {
        let spec = &trunk.spec;
        let options = spec.options.as_deref().cloned().unwrap_or_default();
        Gateway {
            id: trunk.id.to_string(),
            direction: Direction::Inbound,
            name: spec.name.clone(),
            numbers: number_texts(&spec.numbers),
            address: None,
            transport: None,
            allowed_addresses: Some(address_texts(&spec.allowed_addresses)),
            allowed_numbers: caller_texts(&spec.allowed_numbers, &options.allowed_callers),
            noise_cancellation: spec.krisp_enabled,
            auth: self.auth(&spec.auth),
            media_encryption: encryption(spec.media.as_ref(), spec.media_encryption),
            record: options.recording,
            enable_dtmf: options.dtmf,
            geo_region: non_empty(options.geo_region.into()),
            metadata: JsonObject::of_metadata(&spec.metadata),
            tags: options.tags,
            warnings: Vec::from_iter(dtmf_warning(options.dtmf)),
            created_at: time(trunk.stamps.created_at),
            updated_at: time(trunk.stamps.updated_at),
        }
    }

    pub(crate) fn outbound(&self, trunk: &OutboundTrunk) -> Gateway {
        let spec = &trunk.spec;
        let options = spec.options.as_deref().cloned().unwrap_or_default();
        Gateway {
            id: trunk.id.to_string(),
            direction: Direction::Outbound,
            name: spec.name.clone(),
            numbers: number_texts(&spec.numbers),
            address: Some(spec.address.clone()),
            transport: Some(transport(spec.transport)),
            allowed_addresses: None,
            allowed_numbers: caller_texts(&[], &options.allowed_callers),
            noise_cancellation: options.noise_suppression,
            auth: self.auth(&spec.auth),
            media_encryption: encryption(spec.media.as_ref(), spec.media_encryption),
            record: options.recording,
            enable_dtmf: options.dtmf,
            geo_region: non_empty(options.geo_region.into()),
            metadata: JsonObject::of_metadata(&spec.metadata),
            tags: options.tags,
            warnings: Vec::from_iter(dtmf_warning(options.dtmf)),
            created_at: time(trunk.stamps.created_at),
            updated_at: time(trunk.stamps.updated_at),
        }
    }

    fn auth(&self, auth: &Auth) -> Option<ShownAuth> {
        if auth.username.is_empty() {
            return None;
        }
        let password = match (self.vault, &auth.password) {
            (Some(vault), Some(sealed)) => vault.open(sealed).unwrap_or_default(),
            _ => String::new(),
        };
        Some(ShownAuth {
            username: auth.username.clone(),
            password,
        })
    }
}

fn transport(transport: SipTransport) -> Transport {
    match transport {
        // `Auto` leaves the transport to DNS. VideoSDK has no such value, so it is shown as UDP, the fallback.
        SipTransport::Auto | SipTransport::Udp => Transport::Udp,
        SipTransport::Tcp => Transport::Tcp,
        SipTransport::Tls => Transport::Tls,
    }
}

fn encryption(media: Option<&MediaConfig>, legacy: MediaEncryption) -> Encryption {
    let wanted = media.and_then(|media| media.encryption).unwrap_or(legacy);
    match wanted {
        MediaEncryption::Disable => Encryption::Disable,
        // VideoSDK has only two values. `Allow` can only have been set through another API.
        MediaEncryption::Allow | MediaEncryption::Require => Encryption::Enable,
    }
}
