use tandem_model::{
    AccountSpec, AllowedAddress, AllowedDestinations, Attributes, EmergencyNumbers, MediaConfig,
    PhoneNumber, Quota, Region, Sealed, TrunkId,
};

use crate::list_change::{change_filter, change_list, check_list};
use crate::merge::{merge_attributes, set};
use crate::{ListChange, Refusal};

/// A partial change of an account. `None` keeps a field, and `Some(None)` removes its value.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct AccountUpdate {
    /// The SIP user.
    pub user: Option<Box<str>>,
    /// The digest password. Removing it is refused.
    pub password: Option<Option<Sealed>>,
    /// The display name.
    pub name: Option<Box<str>>,
    /// The extension or phone number.
    pub number: Option<Option<PhoneNumber>>,
    /// Blocks the account.
    pub is_disabled: Option<bool>,
    /// The participant's identity in rooms.
    pub identity: Option<Box<str>>,
    /// Free text for programs.
    pub metadata: Option<Box<str>>,
    /// Merged by key; an empty value removes the key.
    pub attributes: Attributes,
    /// The source addresses that the account accepts.
    pub allowed_addresses: Option<ListChange<AllowedAddress>>,
    /// Entries of [`AllowedDestinations`], in the spelling of its `to_texts`.
    pub allowed_destinations: Option<ListChange<String>>,
    /// Limits on calls to outside numbers.
    pub quota: QuotaUpdate,
    /// The only region that accepts the account.
    pub region: Option<Option<Region>>,
    /// The trunk for calls to outside numbers.
    pub outbound_trunk: Option<Option<TrunkId>>,
    /// Entries of [`EmergencyNumbers`], in the spelling of its `to_texts`.
    pub emergency_numbers: Option<ListChange<String>>,
    /// Replaces all media settings.
    pub media: Option<Option<Box<MediaConfig>>>,
}

/// A partial change of a [`Quota`]. `None` keeps a limit.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct QuotaUpdate {
    /// See [`Quota::calls_per_day`].
    pub calls_per_day: Option<u32>,
    /// See [`Quota::minutes_per_day`].
    pub minutes_per_day: Option<u32>,
    /// See [`Quota::concurrent_calls`].
    pub concurrent_calls: Option<u32>,
    /// See [`Quota::calls_per_second`].
    pub calls_per_second: Option<u32>,
}

impl QuotaUpdate {
    /// The limits after this change.
    #[must_use]
    pub fn applied_to(self, stored: Quota) -> Quota {
        Quota {
            calls_per_day: self.calls_per_day.unwrap_or(stored.calls_per_day),
            minutes_per_day: self.minutes_per_day.unwrap_or(stored.minutes_per_day),
            concurrent_calls: self.concurrent_calls.unwrap_or(stored.concurrent_calls),
            calls_per_second: self.calls_per_second.unwrap_or(stored.calls_per_second),
        }
    }
}

impl AccountUpdate {
    /// The settings after this change, which are not validated yet.
    ///
    /// # Errors
    /// [`Refusal::Invalid`] for a contradictory change of a list.
    pub fn applied_to(&self, mut spec: AccountSpec) -> Result<AccountSpec, Refusal> {
        check_list("allowed_addresses", self.allowed_addresses.as_ref())?;
        if let Some(user) = &self.user {
            spec.user = user.as_ref().into();
        }
        set(&mut spec.password, self.password.as_ref());
        set(&mut spec.name, self.name.as_ref());
        set(&mut spec.number, self.number.as_ref());
        let mut options = *spec.options.unwrap_or_default();
        set(&mut options.is_disabled, self.is_disabled.as_ref());
        set(&mut options.identity, self.identity.as_ref());
        set(&mut options.metadata, self.metadata.as_ref());
        merge_attributes(&mut options.attributes, &self.attributes);
        change_filter(
            &mut options.allowed_addresses,
            self.allowed_addresses.as_ref(),
        );
        if let Some(change) = &self.allowed_destinations {
            options.allowed_destinations =
                changed_destinations(&options.allowed_destinations, change)?;
        }
        options.quota = self.quota.applied_to(options.quota);
        set(&mut options.region, self.region.as_ref());
        set(&mut options.outbound_trunk, self.outbound_trunk.as_ref());
        if let Some(change) = &self.emergency_numbers {
            options.emergency_numbers =
                changed_emergency_numbers(&options.emergency_numbers, change)?;
        }
        set(&mut options.media, self.media.as_ref());
        spec.options = options.boxed();
        Ok(spec)
    }
}

fn changed_destinations(
    stored: &AllowedDestinations,
    change: &ListChange<String>,
) -> Result<AllowedDestinations, Refusal> {
    const FIELD: &str = "allowed_destinations";
    check_list(FIELD, Some(change))?;
    let mut texts = stored.to_texts();
    change_filter(&mut texts, Some(change));
    AllowedDestinations::try_new(&texts).map_err(|error| Refusal::invalid(FIELD, error.to_string()))
}

fn changed_emergency_numbers(
    stored: &EmergencyNumbers,
    change: &ListChange<String>,
) -> Result<EmergencyNumbers, Refusal> {
    const FIELD: &str = "emergency_numbers";
    check_list(FIELD, Some(change))?;
    let mut texts = stored.to_texts();
    change_list(&mut texts, Some(change));
    EmergencyNumbers::try_new(&texts).map_err(|error| Refusal::invalid(FIELD, error.to_string()))
}
