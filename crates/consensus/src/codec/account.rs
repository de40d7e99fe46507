//! Encodes and decodes accounts.

use std::sync::Arc;

use tandem_model::{
    Account, AccountId, AccountOptions, AccountSpec, AllowedDestinations, PhoneNumber, Quota,
    Region, Sealed, TrunkId,
};

use super::from_wire::{all, invalid, required};
use super::{DecodeError, from_wire, to_wire};
use crate::generated::events as wire;

pub(super) fn encode(account: &Account) -> wire::Account {
    let (spec, options) = (&account.spec, account.spec.options());
    wire::Account {
        id: account.id.to_string(),
        stamps: Some(to_wire::stamps(account.stamps)),
        user: spec.user.to_string(),
        sealed_password: spec
            .password
            .as_ref()
            .map(|sealed| sealed.0.to_vec().into()),
        name: spec.name.to_string(),
        number: spec.number.as_ref().map_or("", PhoneNumber::as_str).into(),
        is_disabled: options.is_disabled,
        identity: options.identity.to_string(),
        metadata: options.metadata.to_string(),
        attributes: to_wire::pairs(&options.attributes),
        allowed_addresses: to_wire::addresses(&options.allowed_addresses),
        allowed_destinations: options.allowed_destinations.to_texts(),
        region: options.region.as_ref().map_or("", Region::as_str).into(),
        outbound_trunk_id: options
            .outbound_trunk
            .as_ref()
            .map_or("", TrunkId::as_str)
            .into(),
        calls_per_day: options.quota.calls_per_day,
        minutes_per_day: options.quota.minutes_per_day,
        calls_at_once: options.quota.calls_at_once,
        calls_per_second: options.quota.calls_per_second,
        media: options.media.as_deref().map(to_wire::media),
    }
}

pub(super) fn decode(account: wire::Account) -> Result<Arc<Account>, DecodeError> {
    let region = non_empty(&account.region).map(Region::try_new);
    let trunk = non_empty(&account.outbound_trunk_id).map(TrunkId::try_new);
    let options = AccountOptions {
        is_disabled: account.is_disabled,
        identity: account.identity.into(),
        metadata: account.metadata.into(),
        attributes: from_wire::map(account.attributes)?,
        allowed_addresses: all(account.allowed_addresses, |text| from_wire::address(&text))?,
        allowed_destinations: AllowedDestinations::try_new(&account.allowed_destinations)
            .map_err(|_| invalid("allowed_destinations"))?,
        quota: Quota {
            calls_per_day: account.calls_per_day,
            minutes_per_day: account.minutes_per_day,
            calls_at_once: account.calls_at_once,
            calls_per_second: account.calls_per_second,
        },
        region: region.transpose().map_err(|_| invalid("region"))?,
        outbound_trunk: trunk.transpose().map_err(|_| invalid("trunk_id"))?,
        media: account
            .media
            .map(from_wire::media)
            .transpose()?
            .map(Box::new),
    };
    Ok(Arc::new(Account {
        id: id(&account.id)?,
        stamps: from_wire::stamps(required(account.stamps, "stamps")?),
        spec: AccountSpec {
            user: account.user.into(),
            password: account.sealed_password.map(Sealed::new),
            name: account.name.into(),
            number: non_empty(&account.number).map(PhoneNumber::new),
            options: options.boxed(),
        },
    }))
}

pub(super) fn id(text: &str) -> Result<AccountId, DecodeError> {
    AccountId::try_new(text).map_err(|_| invalid("account.id"))
}

fn non_empty(text: &str) -> Option<&str> {
    (!text.is_empty()).then_some(text)
}
