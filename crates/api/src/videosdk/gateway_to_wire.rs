//! Converts a trunk to a gateway in VideoSDK's API.

use serde_json::{Value, json};
use tandem_model::{
    Auth, InboundTrunk, MediaConfig, MediaEncryption, OutboundTrunk, SipTransport, Stamps,
    TrunkOptions,
};

use super::answer::time;
use super::gateway_from_wire::TRANSPORTS;
use super::rule_to_wire::{addresses, callers, metadata, numbers, unsupported_settings, word};

/// Converts trunks; the function returns the password to show.
pub(super) struct GatewayWriter<F>(pub(super) F);

impl<F: Fn(&Auth) -> String> GatewayWriter<F> {
    pub(super) fn inbound(&self, trunk: &InboundTrunk) -> Value {
        let spec = &trunk.spec;
        let options = spec.options.as_deref().cloned().unwrap_or_default();
        let mut value = self.common(trunk.id.as_str(), trunk.stamps, (&spec.auth, &options));
        value["type"] = "inbound".into();
        value["name"] = json!(spec.name);
        value["numbers"] = json!(numbers(&spec.numbers));
        value["allowedAddresses"] = json!(addresses(&spec.allowed_addresses));
        value["allowedNumbers"] = json!(callers(&spec.allowed_numbers, &options.allowed_callers));
        value["mediaEncryption"] = encryption(spec.media.as_ref(), spec.media_encryption);
        value["noiseCancellation"] = spec.krisp_enabled.into();
        value["metadata"] = metadata(&spec.metadata);
        value
    }

    pub(super) fn outbound(&self, trunk: &OutboundTrunk) -> Value {
        let spec = &trunk.spec;
        let options = spec.options.as_deref().cloned().unwrap_or_default();
        let mut value = self.common(trunk.id.as_str(), trunk.stamps, (&spec.auth, &options));
        value["type"] = "outbound".into();
        value["name"] = json!(spec.name);
        value["address"] = json!(spec.address);
        value["transport"] = transport(spec.transport).into();
        value["numbers"] = json!(numbers(&spec.numbers));
        value["allowedNumbers"] = json!(callers(&[], &options.allowed_callers));
        value["mediaEncryption"] = encryption(spec.media.as_ref(), spec.media_encryption);
        value["noiseCancellation"] = options.noise_suppression.into();
        value["metadata"] = metadata(&spec.metadata);
        value
    }

    fn common(&self, id: &str, stamps: Stamps, (auth, options): (&Auth, &TrunkOptions)) -> Value {
        let is_open = auth.username.is_empty();
        let credentials = || json!({"username": auth.username, "password": (self.0)(auth)});
        json!({
            "id": id,
            "auth": if is_open { Value::Null } else { credentials() },
            "record": options.recording,
            "enableDtmf": options.dtmf,
            "geoRegion": (!options.geo_region.is_empty()).then_some(&options.geo_region),
            "tags": options.tags,
            "warnings": unsupported_settings(options.dtmf),
            "createdAt": time(stamps.created_at),
            "updatedAt": time(stamps.updated_at),
        })
    }
}

/// `Auto` leaves the transport to DNS, and is shown as the fallback of DNS.
fn transport(transport: SipTransport) -> &'static str {
    match transport == SipTransport::Auto {
        true => "udp",
        false => word(&TRANSPORTS, transport),
    }
}

fn encryption(media: Option<&MediaConfig>, legacy: MediaEncryption) -> Value {
    let wanted = media.and_then(|media| media.encryption).unwrap_or(legacy);
    match wanted {
        MediaEncryption::Disable => "disable".into(),
        MediaEncryption::Allow | MediaEncryption::Require => "enable".into(),
    }
}
