//! Converts messages to the settings of accounts. Errors name the wrong field.

use std::fmt::Display;

use tandem_model::{
    Account, AccountOptions, AccountSpec, AllowedDestinations, MediaConfig, PhoneNumber, Region,
    Sealed, TrunkId,
};
use tandem_provisioning::AccountUpdate;
use tandem_wire::admin as wire;
use tandem_wire::livekit::SipMediaConfig;

use crate::ApiError;
use crate::livekit::from_wire::{Reader, address, addresses, list, map, media};

/// The longest password, in bytes. Every registration opens and hashes it.
const MAX_PASSWORD_BYTES: usize = 256;

impl Reader<'_> {
    /// Reads a new account, or the replacement of `stored`.
    pub(crate) fn account(
        &self,
        info: wire::SipAccountInfo,
        stored: Option<&Account>,
    ) -> Result<AccountSpec, ApiError> {
        let options = AccountOptions {
            is_disabled: info.disabled,
            identity: info.identity.into(),
            metadata: info.metadata.into(),
            attributes: map(info.attributes),
            allowed_addresses: addresses(&info.allowed_addresses)?,
            allowed_destinations: destinations(&info.allowed_destinations)?,
            region: region(&info.region)?,
            outbound_trunk: trunk(&info.outbound_trunk_id)?,
            media: boxed_media(info.media.unwrap_or_default())?,
        };
        Ok(AccountSpec {
            user: info.user.into(),
            password: self.account_password(&info.password, stored)?,
            name: info.name.into(),
            number: number(&info.number),
            options: options.boxed(),
        })
    }

    pub(crate) fn account_update(
        &self,
        update: wire::SipAccountUpdate,
        stored: Option<&Account>,
    ) -> Result<AccountUpdate, ApiError> {
        let password = |text: String| self.account_password(&text, stored);
        let addresses = update.allowed_addresses;
        Ok(AccountUpdate {
            user: update.user.map(Into::into),
            password: update.password.map(password).transpose()?,
            name: update.name.map(Into::into),
            number: update.number.as_deref().map(number),
            is_disabled: update.disabled,
            identity: update.identity.map(Into::into),
            metadata: update.metadata.map(Into::into),
            attributes: map(update.attributes),
            allowed_addresses: addresses.map(|change| list(&change, address)).transpose()?,
            allowed_destinations: update
                .allowed_destinations
                .map(|change| list(&change, destination))
                .transpose()?,
            region: update.region.as_deref().map(region).transpose()?,
            outbound_trunk: update.outbound_trunk_id.as_deref().map(trunk).transpose()?,
            media: update.media.map(boxed_media).transpose()?,
        })
    }

    /// An unchanged password keeps its ciphertext, because a new one ends the account's registrations.
    fn account_password(
        &self,
        text: &str,
        stored: Option<&Account>,
    ) -> Result<Option<Sealed>, ApiError> {
        if text.len() > MAX_PASSWORD_BYTES {
            return Err(wrong(
                "password",
                format!("shorten it to {MAX_PASSWORD_BYTES} bytes"),
            ));
        }
        let unchanged = stored
            .and_then(|account| account.spec.password.clone())
            .filter(|sealed| self.0.open(sealed).is_ok_and(|old| old == text));
        Ok(unchanged.or_else(|| self.secret(text)))
    }
}

pub(super) fn wrong(field: &'static str, text: impl Display) -> ApiError {
    ApiError::invalid(format!("{field}: {text}")).with("field", field)
}

fn number(text: &str) -> Option<PhoneNumber> {
    (!text.is_empty()).then(|| PhoneNumber::new(text))
}

fn destinations(texts: &[impl AsRef<str>]) -> Result<AllowedDestinations, ApiError> {
    AllowedDestinations::try_new(texts).map_err(|error| wrong("allowed_destinations", error))
}

/// One destination in its stored spelling.
fn destination(text: &str) -> Result<String, ApiError> {
    Ok(destinations(&[text])?.to_texts().concat())
}

fn region(text: &str) -> Result<Option<Region>, ApiError> {
    let region = (!text.is_empty()).then(|| Region::try_new(text));
    region.transpose().map_err(|error| wrong("region", error))
}

fn trunk(text: &str) -> Result<Option<TrunkId>, ApiError> {
    let id = (!text.is_empty()).then(|| TrunkId::try_new(text));
    id.transpose()
        .map_err(|error| wrong("outbound_trunk_id", error))
}

fn boxed_media(message: SipMediaConfig) -> Result<Option<Box<MediaConfig>>, ApiError> {
    let media = media(message)?;
    Ok((media != MediaConfig::default()).then(|| Box::new(media)))
}
