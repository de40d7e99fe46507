//! Converts messages to the settings of accounts. Errors name the wrong field.
//!
//! In an update, `None` keeps a field. An empty number, region or trunk becomes `Some(None)`, which removes the value.

mod password;

use std::fmt::Display;

use tandem_catalog::AccountUpdate;
use tandem_model::{
    Account, AccountSpec, AllowedDestinations, PhoneNumber, Region, Sealed, TrunkId,
};
use tandem_settings::{
    FieldError, parse_or_none, read_account, read_account_media, read_address,
    read_emergency_numbers, read_map, read_quota,
};
use tandem_wire::admin as wire;

use super::Reader;
use super::lists::{check_account_lists, clear_any, filter, list, read_number};
use crate::ApiError;

impl Reader<'_> {
    /// Reads a new account, or the replacement of `stored`.
    pub fn account(
        &self,
        mut info: wire::SipAccountInfo,
        stored: Option<&Account>,
    ) -> Result<AccountSpec, ApiError> {
        if let Some(stored) = stored {
            check_account_lists(&info, &stored.spec)?;
        }
        clear_any(&mut info.allowed_addresses);
        let password = self.account_password(&info.password, stored)?;
        let spec = AccountSpec {
            password,
            number: number(&info.number)?,
            ..read_account(info)?
        };
        self.check_password_differs(&spec, stored)?;
        Ok(spec)
    }

    /// Reads a change of some fields of `stored`.
    pub fn account_update(
        &self,
        update: wire::SipAccountUpdate,
        stored: Option<&Account>,
    ) -> Result<AccountUpdate, ApiError> {
        let password = |text: String| self.account_password(&text, stored);
        let addresses = update.allowed_addresses;
        let update = AccountUpdate {
            user: update.user.map(Into::into),
            password: update.password.map(password).transpose()?,
            name: update.name.map(Into::into),
            number: update.number.as_deref().map(number).transpose()?,
            is_disabled: update.disabled,
            identity: update.identity.map(Into::into),
            metadata: update.metadata.map(Into::into),
            attributes: read_map(update.attributes),
            allowed_addresses: addresses
                .map(|change| filter(&change, read_address))
                .transpose()?,
            allowed_destinations: update
                .allowed_destinations
                .map(|change| list(&change, destination))
                .transpose()?,
            quota: read_quota(update.limits),
            region: update
                .region
                .as_deref()
                .map(|name| parse_or_none("region", name, Region::try_new))
                .transpose()?,
            outbound_trunk: update
                .outbound_trunk_id
                .as_deref()
                .map(|id| parse_or_none("outbound_trunk_id", id, TrunkId::try_new))
                .transpose()?,
            emergency_numbers: update
                .emergency_numbers
                .map(|change| list(&change, emergency_number))
                .transpose()?,
            media: update.media.as_ref().map(read_account_media).transpose()?,
        };
        let before = stored.map(|account| account.spec.clone());
        self.check_password_differs(&update.applied_to(before.unwrap_or_default())?, stored)?;
        Ok(update)
    }

    /// Checks the password against user and number, if any of the three changes. So an account from before this rule can
    /// still be edited and disabled.
    fn check_password_differs(
        &self,
        spec: &AccountSpec,
        stored: Option<&Account>,
    ) -> Result<(), ApiError> {
        let stored = stored.map(|account| &account.spec);
        let sealed = spec.password.as_ref().or_else(|| stored?.password.as_ref());
        let is_unchanged = stored.is_some_and(|stored| {
            stored.password.as_ref() == sealed
                && stored.user == spec.user
                && stored.number == spec.number
        });
        match sealed
            .filter(|_| !is_unchanged)
            .map(|sealed| self.0.open(sealed))
        {
            Some(Ok(text)) => password::check_differs(&text, spec),
            // A missing password is refused later, when the command is decided.
            Some(Err(_)) | None => Ok(()),
        }
    }

    /// An unchanged password keeps its ciphertext, because a new one ends the account's registrations. It may be
    /// shorter than a new one.
    fn account_password(
        &self,
        text: &str,
        stored: Option<&Account>,
    ) -> Result<Option<Sealed>, ApiError> {
        let unchanged = stored
            .and_then(|account| account.spec.password.clone())
            .filter(|sealed| self.0.open(sealed).is_ok_and(|old| old == text));
        if unchanged.is_none() && !text.is_empty() {
            password::check_length(text)?;
        }
        Ok(unchanged.or_else(|| self.secret(text)))
    }
}

/// An error about one field of a request.
pub fn wrong(field: &'static str, text: impl Display) -> ApiError {
    FieldError::about(field, text).into()
}

fn number(text: &str) -> Result<Option<PhoneNumber>, FieldError> {
    (!text.is_empty())
        .then(|| read_number("number", text))
        .transpose()
}

/// One destination in its stored spelling.
fn destination(text: &str) -> Result<String, FieldError> {
    let destinations = AllowedDestinations::try_new(&[text])
        .map_err(|error| FieldError::about("allowed_destinations", error))?;
    Ok(destinations.to_texts().concat())
}

/// One entry in its stored spelling.
fn emergency_number(text: &str) -> Result<String, FieldError> {
    Ok(read_emergency_numbers(&[text])?.to_texts().concat())
}

#[cfg(test)]
mod tests {
    use tandem_control_plane::Vault;
    use tandem_model::{AccountId, Stamps};

    use super::*;

    #[test]
    fn stored_weak_password_keeps_working() {
        let vault = Vault::from_key([1; 32]);
        let stored = Account {
            id: AccountId::from_random(0),
            stamps: Stamps::default(),
            spec: AccountSpec {
                user: "101".into(),
                password: Some(vault.seal("101")),
                ..AccountSpec::default()
            },
        };
        let info = |password: &str| wire::SipAccountInfo {
            user: "101".into(),
            password: password.into(),
            disabled: true,
            ..wire::SipAccountInfo::default()
        };
        let is_accepted = |password| {
            Reader(&vault)
                .account(info(password), Some(&stored))
                .is_ok()
        };
        assert_eq!(["", "101", "102"].map(is_accepted), [true, true, false]);
    }
}
