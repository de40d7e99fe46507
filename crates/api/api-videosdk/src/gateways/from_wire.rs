//! Requests for gateways, and their conversion to a trunk or to a change of one.
//!
//! *Gateway* is VideoSDK's name for a trunk. A trunk's *options* are its settings that LiveKit's API lacks.

use std::collections::BTreeMap;

use serde::Deserialize;
use tandem_api_base::ApiError;
use tandem_catalog::{InboundTrunkUpdate, ListChange, OutboundTrunkUpdate};
use tandem_control_plane::Vault;
use tandem_model::{
    Auth, CallerPattern, InboundTrunkSpec, MediaConfig, MediaEncryption, OutboundTrunkSpec,
    PhoneNumber, Sealed, SipTransport, TrunkOptions, TrunkOptionsUpdate,
};
use utoipa::ToSchema;

use super::Transport;
use crate::body::wrong;
use crate::values::{Addresses, Callers, Encryption, NonEmpty, Numbers, metadata_text};

/// The longest name of a region, in bytes.
const MAX_REGION_LEN: usize = 64;

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewInboundGateway {
    /// Unique among inbound gateways.
    #[schema(min_length = 1)]
    pub(crate) name: Box<str>,
    #[schema(required, nullable = false)]
    pub(crate) numbers: Option<GatewayNumbers>,
    #[schema(nullable = false)]
    pub(crate) allowed_addresses: Option<Addresses>,
}

impl NewInboundGateway {
    pub(crate) fn into_spec(
        self,
        settings: GatewaySettings,
        vault: &Vault,
    ) -> Result<InboundTrunkSpec, ApiError> {
        let mut options = settings.options();
        let callers = settings.allowed_numbers.map(|callers| callers.0);
        let (exact, patterns) = split_callers(callers.unwrap_or_default());
        options.allowed_callers = patterns;
        let encryption = settings.media_encryption.map(MediaEncryption::from);
        Ok(InboundTrunkSpec {
            name: self.name,
            numbers: required(self.numbers)?,
            metadata: metadata_text(&settings.metadata.unwrap_or_default()),
            allowed_addresses: self
                .allowed_addresses
                .map(|addresses| addresses.0)
                .unwrap_or_default(),
            allowed_numbers: exact,
            auth: settings
                .auth
                .map(|auth| auth.seal(vault))
                .unwrap_or_default(),
            krisp_enabled: settings.noise_cancellation.unwrap_or_default(),
            media: encryption.map(|wanted| encrypted(None, wanted)),
            media_encryption: encryption.unwrap_or_default(),
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct InboundGatewayChange {
    #[schema(nullable = false)]
    name: Option<NonEmpty>,
    #[schema(nullable = false)]
    numbers: Option<GatewayNumbers>,
    #[schema(nullable = false)]
    allowed_addresses: Option<Addresses>,
}

impl InboundGatewayChange {
    pub(crate) fn into_update(
        self,
        settings: GatewaySettings,
        stored: &InboundTrunkSpec,
        vault: &Vault,
    ) -> InboundTrunkUpdate {
        let mut options = settings.options_update();
        let callers = settings
            .allowed_numbers
            .map(|callers| split_callers(callers.0));
        let (exact, patterns) = callers.unzip();
        options.allowed_callers = patterns;
        let auth = settings.auth.map(|auth| auth.seal(vault));
        let encryption = settings.media_encryption.map(MediaEncryption::from);
        InboundTrunkUpdate {
            name: self.name.map(|name| name.0),
            numbers: self.numbers.map(|numbers| replace_list(numbers.0)),
            metadata: settings.metadata.as_ref().map(metadata_text),
            allowed_addresses: self
                .allowed_addresses
                .map(|addresses| replace_list(addresses.0)),
            allowed_numbers: exact.map(replace_list),
            auth_password: password_change(auth.as_ref(), &stored.auth),
            auth_username: auth.map(|auth| auth.username),
            // Always set: VideoSDK's reference resets this switch if a change leaves it out.
            krisp_enabled: Some(settings.noise_cancellation.unwrap_or_default()),
            media_encryption: encryption,
            media: encryption.map(|wanted| encrypted(stored.media.as_ref(), wanted)),
            options,
            ..InboundTrunkUpdate::default()
        }
    }
}

#[derive(Deserialize, ToSchema)]
pub(crate) struct NewOutboundGateway {
    #[schema(min_length = 1)]
    pub(crate) name: Box<str>,
    #[schema(min_length = 1)]
    pub(crate) address: Box<str>,
    #[schema(required, nullable = false)]
    pub(crate) numbers: Option<GatewayNumbers>,
    /// `tls` by default.
    #[schema(nullable = false)]
    pub(crate) transport: Option<Transport>,
}

impl NewOutboundGateway {
    pub(crate) fn into_spec(
        self,
        settings: GatewaySettings,
        vault: &Vault,
    ) -> Result<OutboundTrunkSpec, ApiError> {
        let mut options = settings.options();
        // LiveKit's outbound trunk has no field for noise suppression or allowed callers, so both are options.
        options.noise_suppression = settings.noise_cancellation.unwrap_or_default();
        options.allowed_callers = settings
            .allowed_numbers
            .map(|callers| callers.0)
            .unwrap_or_default();
        let encryption = settings.media_encryption.map(MediaEncryption::from);
        Ok(OutboundTrunkSpec {
            name: self.name,
            address: self.address,
            transport: self.transport.unwrap_or(Transport::Tls).into(),
            numbers: required(self.numbers)?,
            metadata: metadata_text(&settings.metadata.unwrap_or_default()),
            auth: settings
                .auth
                .map(|auth| auth.seal(vault))
                .unwrap_or_default(),
            media: encryption.map(|wanted| encrypted(None, wanted)),
            media_encryption: encryption.unwrap_or_default(),
            options: options.boxed(),
            ..OutboundTrunkSpec::default()
        })
    }
}

#[derive(Deserialize, ToSchema)]
pub(crate) struct OutboundGatewayChange {
    #[schema(nullable = false)]
    name: Option<NonEmpty>,
    #[schema(nullable = false)]
    numbers: Option<GatewayNumbers>,
    #[schema(nullable = false)]
    address: Option<NonEmpty>,
    #[schema(nullable = false)]
    transport: Option<Transport>,
}

impl OutboundGatewayChange {
    pub(crate) fn into_update(
        self,
        settings: GatewaySettings,
        stored: &OutboundTrunkSpec,
        vault: &Vault,
    ) -> OutboundTrunkUpdate {
        let mut options = settings.options_update();
        // Always set: VideoSDK's reference resets this switch if a change leaves it out.
        options.noise_suppression = Some(settings.noise_cancellation.unwrap_or_default());
        options.allowed_callers = settings.allowed_numbers.map(|callers| callers.0);
        let auth = settings.auth.map(|auth| auth.seal(vault));
        let encryption = settings.media_encryption.map(MediaEncryption::from);
        OutboundTrunkUpdate {
            name: self.name.map(|name| name.0),
            address: self.address.map(|address| address.0),
            transport: self.transport.map(Into::into),
            numbers: self.numbers.map(|numbers| replace_list(numbers.0)),
            metadata: settings.metadata.as_ref().map(metadata_text),
            auth_password: password_change(auth.as_ref(), &stored.auth),
            auth_username: auth.map(|auth| auth.username),
            media_encryption: encryption,
            media: encryption.map(|wanted| encrypted(stored.media.as_ref(), wanted)),
            options,
            ..OutboundTrunkUpdate::default()
        }
    }
}

/// The optional settings of gateways of both directions.
///
/// A change keeps those that it leaves out, except `record`, `noiseCancellation`, `enableDtmf` and `geoRegion`.
#[derive(Clone, Default, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GatewaySettings {
    #[schema(nullable = false)]
    tags: Option<Vec<Box<str>>>,
    #[schema(nullable = false)]
    metadata: Option<BTreeMap<Box<str>, Box<str>>>,
    #[schema(value_type = Option<GatewayAuth>, nullable = false)]
    auth: Option<Credentials>,
    #[schema(nullable = false)]
    pub(crate) media_encryption: Option<Encryption>,
    #[schema(nullable = false)]
    allowed_numbers: Option<Callers>,
    #[schema(nullable = false)]
    record: Option<bool>,
    #[schema(nullable = false)]
    noise_cancellation: Option<bool>,
    /// Stored and returned, without effect.
    #[schema(nullable = false)]
    enable_dtmf: Option<bool>,
    #[schema(nullable = false)]
    geo_region: Option<Region>,
}

impl GatewaySettings {
    /// No settings but a region.
    pub(crate) fn in_region(geo_region: Option<Region>) -> Self {
        Self {
            geo_region,
            ..Self::default()
        }
    }

    fn options(&self) -> TrunkOptions {
        TrunkOptions {
            geo_region: self.geo_region.clone().unwrap_or_default().0,
            tags: self.tags.clone().unwrap_or_default(),
            recording: self.record.unwrap_or_default(),
            dtmf: self.enable_dtmf.unwrap_or_default(),
            ..TrunkOptions::default()
        }
    }

    /// A change resets the switches and the region if it leaves them out, as in VideoSDK's reference.
    fn options_update(&self) -> TrunkOptionsUpdate {
        TrunkOptionsUpdate {
            geo_region: Some(self.geo_region.clone().unwrap_or_default().0),
            tags: self.tags.clone(),
            recording: Some(self.record.unwrap_or_default()),
            dtmf: Some(self.enable_dtmf.unwrap_or_default()),
            ..TrunkOptionsUpdate::default()
        }
    }
}

/// At least one number.
#[derive(Deserialize, ToSchema)]
#[serde(try_from = "Numbers")]
#[schema(value_type = Numbers)]
pub(crate) struct GatewayNumbers(pub(crate) Vec<PhoneNumber>);

impl TryFrom<Numbers> for GatewayNumbers {
    type Error = &'static str;

    fn try_from(numbers: Numbers) -> Result<Self, Self::Error> {
        if numbers.0.is_empty() {
            return Err("must have at least one number");
        }
        Ok(Self(numbers.0))
    }
}

fn required(numbers: Option<GatewayNumbers>) -> Result<Vec<PhoneNumber>, ApiError> {
    let numbers = numbers.map(|numbers| numbers.0);
    numbers.ok_or_else(|| wrong("numbers", "is required: send an array of E.164 numbers"))
}

/// Any text of at most 64 bytes.
#[derive(Clone, Default, Deserialize, ToSchema)]
#[serde(try_from = "String")]
pub(crate) struct Region(pub(crate) Box<str>);

impl TryFrom<String> for Region {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if text.len() > MAX_REGION_LEN {
            return Err(format!("must have at most {MAX_REGION_LEN} bytes"));
        }
        Ok(Self(text.into()))
    }
}

/// In a change, an empty password with the same username keeps the stored one, as responses may hide it.
#[derive(Deserialize, ToSchema)]
struct GatewayAuth {
    #[schema(required, nullable = false)]
    username: Option<Box<str>>,
    #[schema(required, nullable = false)]
    password: Option<String>,
}

/// A [`GatewayAuth`] that has both of its fields.
#[derive(Clone, Deserialize)]
#[serde(try_from = "GatewayAuth")]
struct Credentials {
    username: Box<str>,
    password: String,
}

impl TryFrom<GatewayAuth> for Credentials {
    type Error = &'static str;

    fn try_from(auth: GatewayAuth) -> Result<Self, Self::Error> {
        match (auth.username, auth.password) {
            (Some(username), Some(password)) => Ok(Self { username, password }),
            _ => Err("must have username and password"),
        }
    }
}

impl Credentials {
    fn seal(self, vault: &Vault) -> Auth {
        Auth {
            username: self.username,
            password: (!self.password.is_empty()).then(|| vault.seal(&self.password)),
            realm: "".into(),
        }
    }
}

/// `None` keeps the stored password, and `Some(None)` removes it.
fn password_change(auth: Option<&Auth>, stored: &Auth) -> Option<Option<Sealed>> {
    let auth = auth?;
    // The stored password is not copied into the command, which would undo a change that is still being committed.
    let is_kept = auth.password.is_none() && auth.username == stored.username;
    (!is_kept).then(|| auth.password.clone())
}

/// Plain numbers are stored where LiveKit's clients see them. If one entry is a pattern, all are stored as patterns.
fn split_callers(callers: Vec<CallerPattern>) -> (Vec<PhoneNumber>, Vec<CallerPattern>) {
    if callers.iter().any(CallerPattern::is_wild) {
        return (Vec::new(), callers);
    }
    let exact = callers
        .iter()
        .map(|caller| PhoneNumber::new(caller.as_str()));
    (exact.collect(), Vec::new())
}

fn replace_list<T>(values: Vec<T>) -> ListChange<T> {
    ListChange {
        // An empty `set` counts as absent, so `[]` must become `clear`.
        clear: values.is_empty(),
        set: values,
        add: Vec::new(),
        remove: Vec::new(),
    }
}

fn encrypted(stored: Option<&MediaConfig>, encryption: MediaEncryption) -> MediaConfig {
    MediaConfig {
        encryption: Some(encryption),
        ..stored.cloned().unwrap_or_default()
    }
}

impl From<Encryption> for MediaEncryption {
    fn from(encryption: Encryption) -> Self {
        match encryption {
            Encryption::Enable => Self::Require,
            Encryption::Disable => Self::Disable,
        }
    }
}

impl From<Transport> for SipTransport {
    fn from(transport: Transport) -> Self {
        match transport {
            Transport::Tls => Self::Tls,
            Transport::Udp => Self::Udp,
            Transport::Tcp => Self::Tcp,
        }
    }
}
