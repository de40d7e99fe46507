//! Converts accounts to responses.

use tandem_model::{Account, PhoneNumber, Quota, Region, TrunkId};
use tandem_wire::admin as wire;

use super::{ShownSecrets, Writer, map, media, timestamp};

impl Writer<'_> {
    /// An account, with its password if that may be shown.
    pub fn account(&self, account: &Account) -> wire::SipAccountInfo {
        let spec = &account.spec;
        let options = account.spec.options();
        let shown = spec
            .password
            .as_ref()
            .filter(|_| self.shows == ShownSecrets::All);
        let password = shown.and_then(|sealed| self.vault.open(sealed).ok());
        let addresses = options.allowed_addresses.iter();
        let trunk = options.outbound_trunk.as_ref();
        wire::SipAccountInfo {
            sip_account_id: account.id.to_string(),
            user: spec.user.to_string(),
            password: password.unwrap_or_default(),
            name: spec.name.to_string(),
            number: number(account).into(),
            identity: options.identity.to_string(),
            metadata: options.metadata.to_string(),
            attributes: map(&options.attributes),
            allowed_addresses: addresses.map(|address| address.as_str().into()).collect(),
            allowed_destinations: options.allowed_destinations.to_texts(),
            emergency_numbers: options.emergency_numbers.to_texts(),
            region: options.region.as_ref().map_or("", Region::as_str).into(),
            outbound_trunk_id: trunk.map_or("", TrunkId::as_str).into(),
            media: options.media.as_deref().map(media),
            limits: limits(options.quota),
            disabled: options.is_disabled,
            created_at: Some(timestamp(account.stamps.created_at)),
            updated_at: Some(timestamp(account.stamps.updated_at)),
        }
    }
}

/// Only the account's own limits, so that a client that writes them back keeps the defaults.
fn limits(quota: Quota) -> Option<wire::SipAccountLimits> {
    let own = |limit: u32| (limit > 0).then_some(limit);
    (quota != Quota::default()).then(|| wire::SipAccountLimits {
        calls_per_day: own(quota.calls_per_day),
        minutes_per_day: own(quota.minutes_per_day),
        concurrent_calls: own(quota.concurrent_calls),
        calls_per_second: own(quota.calls_per_second),
    })
}

/// Empty for an account without a number.
pub fn number(account: &Account) -> &str {
    account.spec.number.as_ref().map_or("", PhoneNumber::as_str)
}
