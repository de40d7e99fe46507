//! The API key or account that a call is placed for, with its limits, as nodes exchange and save it.

use bytes::Bytes;
use prost::Message as _;
use tandem_model::{AccountId, AllowedDestinations, Quota, UsageLimits};
use tandem_wire::internal as wire;

use crate::CallOwner;

impl CallOwner {
    /// The message for another node.
    #[must_use]
    pub fn to_wire(&self) -> wire::CallOwner {
        let quota = self.limits.quota;
        wire::CallOwner {
            key: self.key.to_string(),
            account_id: self
                .account
                .as_ref()
                .map(ToString::to_string)
                .unwrap_or_default(),
            trunk_ids: self.trunks.clone(),
            narrowed_destinations: self.narrowed.to_texts(),
            inherited_destinations: self.inherited.to_texts(),
            allowed_destinations: self.limits.destinations.to_texts(),
            calls_per_day: quota.calls_per_day,
            minutes_per_day: quota.minutes_per_day,
            concurrent_calls: quota.concurrent_calls,
            calls_per_second: quota.calls_per_second,
        }
    }

    /// Reads the output of [`Self::to_wire`]; `None` if it is malformed.
    #[must_use]
    pub fn from_wire(owner: wire::CallOwner) -> Option<Self> {
        Some(Self {
            key: owner.key.into(),
            account: AccountId::try_new(owner.account_id).ok(),
            trunks: owner.trunk_ids,
            narrowed: AllowedDestinations::try_new(&owner.narrowed_destinations).ok()?,
            inherited: AllowedDestinations::try_new(&owner.inherited_destinations).ok()?,
            limits: UsageLimits {
                destinations: AllowedDestinations::try_new(&owner.allowed_destinations).ok()?,
                quota: Quota {
                    calls_per_day: owner.calls_per_day,
                    minutes_per_day: owner.minutes_per_day,
                    concurrent_calls: owner.concurrent_calls,
                    calls_per_second: owner.calls_per_second,
                },
            },
        })
    }

    /// Encodes the owner for the copy of a call.
    #[must_use]
    pub fn encode(&self) -> Bytes {
        self.to_wire().encode_to_vec().into()
    }

    /// Decodes the output of [`Self::encode`]; `None` if it is malformed.
    #[must_use]
    pub fn decode(bytes: Bytes) -> Option<Self> {
        Self::from_wire(wire::CallOwner::decode(bytes).ok()?)
    }
}
