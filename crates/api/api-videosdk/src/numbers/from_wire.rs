//! Requests for phone numbers, and their conversion to commands for trunks.
//!
//! *Gateway* is VideoSDK's name for a trunk. A number is not stored by itself: setting it up creates an inbound and an
//! outbound trunk that list it.

use serde::Deserialize;
use serde_json::Value;
use tandem_api_base::ApiError;
use tandem_catalog::{Command, InboundTrunkUpdate, OutboundTrunkUpdate};
use tandem_control_plane::Vault;
use tandem_model::{InboundTrunk, OutboundTrunk, PhoneNumber, TrunkOptionsUpdate};
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{Object, Schema, SchemaType, Type};
use utoipa::{PartialSchema, ToSchema};

use crate::body::{Deferred, JsonObject, With, wrong};
use crate::gateways::Transport;
use crate::gateways::from_wire::{
    GatewayNumbers, GatewaySettings, InboundGatewayChange, NewInboundGateway, NewOutboundGateway,
    OutboundGatewayChange, Region,
};
use crate::values::{Encryption, Numbers};

/// Fields that only the outbound gateway of a number has.
const OUTBOUND_ONLY: [&str; 3] = ["address", "transport", "auth"];

/// Sets up numbers with an inbound and an outbound gateway.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewPhoneNumbers {
    /// The name of the gateways.
    #[schema(min_length = 1)]
    name: Box<str>,
    #[schema(required, nullable = false)]
    phone_numbers: Option<Numbers>,
    /// Whether all numbers share one pair of gateways, which is the default.
    #[schema(nullable = false)]
    is_shared: Option<LenientBool>,
    #[schema(required, nullable = false)]
    inbound: Option<InboundSide>,
    // Read as a body of its own, so that errors name its fields as they do for a gateway.
    #[schema(value_type = OutboundSide)]
    outbound: Option<JsonObject>,
    #[schema(nullable = false)]
    media_encryption: Option<Encryption>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct InboundSide {
    #[schema(value_type = Option<Region>, nullable = false)]
    sip_region: Deferred<Option<Region>>,
}

/// May also have `sipRegion`, and the optional settings of a gateway.
#[derive(Deserialize, ToSchema)]
struct OutboundSide {
    #[schema(min_length = 1)]
    address: Box<str>,
    #[schema(nullable = false)]
    transport: Option<Transport>,
}

/// A [`NewPhoneNumbers`] that has its required fields.
pub(super) struct NumberSetup {
    name: Box<str>,
    numbers: Vec<PhoneNumber>,
    is_shared: bool,
    inbound: InboundSide,
    outbound: JsonObject,
    encryption: Option<Encryption>,
}

impl NumberSetup {
    pub(super) fn new(body: NewPhoneNumbers) -> Result<Self, ApiError> {
        let required = |name| wrong(name, "is required");
        let numbers = body.phone_numbers.map(|numbers| numbers.0);
        Ok(Self {
            name: body.name,
            numbers: numbers
                .filter(|numbers| !numbers.is_empty())
                .ok_or_else(|| required("phoneNumbers"))?,
            is_shared: body.is_shared.is_none_or(|shared| shared.0),
            inbound: body.inbound.ok_or_else(|| required("inbound"))?,
            outbound: body.outbound.ok_or_else(|| required("outbound"))?,
            encryption: body.media_encryption,
        })
    }

    pub(super) fn numbers(&self) -> &[PhoneNumber] {
        &self.numbers
    }

    /// Creates one pair of gateways for all numbers, or one for each.
    pub(super) fn into_commands(self, vault: &Vault) -> Result<Vec<Command>, ApiError> {
        let region = self.inbound.sip_region.check("geoRegion")?;
        let mut inbound_settings = GatewaySettings::in_region(region);
        inbound_settings.media_encryption = self.encryption;
        let With(outbound, outbound_settings) = outbound_side(self.outbound, self.encryption)?;
        let group_len = if self.is_shared {
            self.numbers.len()
        } else {
            1
        };
        let mut commands = Vec::new();
        for group in self.numbers.chunks(group_len) {
            let gateway = NewInboundGateway {
                name: self.name.clone(),
                numbers: Some(GatewayNumbers(group.to_vec())),
                allowed_addresses: None,
            };
            let spec = gateway.into_spec(inbound_settings.clone(), vault)?;
            commands.push(Command::CreateInboundTrunk(Box::new(spec)));
            let gateway = NewOutboundGateway {
                name: self.name.clone(),
                address: outbound.address.clone(),
                numbers: Some(GatewayNumbers(group.to_vec())),
                transport: outbound.transport,
            };
            let spec = gateway.into_spec(outbound_settings.clone(), vault)?;
            commands.push(Command::CreateOutboundTrunk(Box::new(spec)));
        }
        Ok(commands)
    }
}

/// Reads `outbound`. Its `sipRegion` and the request's encryption replace the gateway's own fields for these.
fn outbound_side(
    mut object: JsonObject,
    encryption: Option<Encryption>,
) -> Result<With<OutboundSide, GatewaySettings>, ApiError> {
    let region = object.remove("sipRegion");
    object.override_with("geoRegion", region);
    if encryption.is_some() {
        // Removed before reading, so that a wrong value in the overridden field is not an error.
        object.remove("mediaEncryption");
    }
    let With::<OutboundSide, GatewaySettings>(side, mut settings) = object.read()?;
    settings.media_encryption = encryption.or(settings.media_encryption);
    Ok(With(side, settings))
}

/// A boolean that may be written as a string, as the example in VideoSDK's reference does.
#[derive(Deserialize)]
#[serde(try_from = "Value")]
struct LenientBool(bool);

impl TryFrom<Value> for LenientBool {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let flag = value.as_bool().or_else(|| value.as_str()?.parse().ok());
        flag.map(Self).ok_or("must be true or false")
    }
}

impl PartialSchema for LenientBool {
    fn schema() -> RefOr<Schema> {
        let types = SchemaType::from_iter([Type::Boolean, Type::String]);
        Object::builder().schema_type(types).into()
    }
}

impl ToSchema for LenientBool {}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PhoneNumberName {
    #[schema(min_length = 1)]
    pub(super) phone_number: String,
}

/// May also have `name` and `mediaEncryption`, and for an outbound gateway `address`, `transport` and `auth`.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NumberGatewayChange {
    #[schema(nullable = false)]
    sip_region: Option<Region>,
}

/// Checks the body like any change of an inbound gateway, but applies only name, encryption and region.
pub(super) fn inbound_change(
    object: &JsonObject,
    trunk: &InboundTrunk,
    vault: &Vault,
) -> Result<Command, ApiError> {
    object.refuse(&OUTBOUND_ONLY, "is for outbound gateways only")?;
    let With::<InboundGatewayChange, _>(change, settings) = object.read()?;
    let whole = change.into_update(settings, &trunk.spec, vault);
    let update = InboundTrunkUpdate {
        name: whole.name,
        media: whole.media,
        media_encryption: whole.media_encryption,
        options: region_change(object)?,
        ..InboundTrunkUpdate::default()
    };
    Ok(Command::UpdateInboundTrunk(
        trunk.id.clone(),
        Box::new(update),
    ))
}

/// Checks the body like any change of an outbound gateway, but keeps the metadata and all options except the region.
pub(super) fn outbound_change(
    object: &JsonObject,
    trunk: &OutboundTrunk,
    vault: &Vault,
) -> Result<Command, ApiError> {
    let With::<OutboundGatewayChange, _>(change, settings) = object.read()?;
    let update = OutboundTrunkUpdate {
        options: region_change(object)?,
        numbers: None,
        metadata: None,
        ..change.into_update(settings, &trunk.spec, vault)
    };
    Ok(Command::UpdateOutboundTrunk(
        trunk.id.clone(),
        Box::new(update),
    ))
}

fn region_change(object: &JsonObject) -> Result<TrunkOptionsUpdate, ApiError> {
    let change: NumberGatewayChange = object.read()?;
    Ok(TrunkOptionsUpdate {
        geo_region: change.sip_region.map(|region| region.0),
        ..TrunkOptionsUpdate::default()
    })
}
