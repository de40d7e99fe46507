//! The usage of trunks, API keys and accounts, and the event for a new destination.

use std::collections::BTreeMap;

use serde_json::json;
use tandem_coordination::Coordination;
use tandem_coordination::usage::{QuotaOwner, Totals};
use tandem_model::{ACCOUNTS_TRUNK, Account, Quota, UsageLimits};
use tandem_telemetry::instruments;
use tandem_wire::admin as wire;

use crate::auth::Grant;
use crate::context::Context;
use crate::livekit::options::shown_limits;
use crate::webhooks::EventQueue;
use crate::webhooks::event::Event;
use crate::{Answer, Api, ApiConfig, ApiError, KeyLimits};

impl Api {
    pub(crate) async fn list_usage(
        &self,
        context: &Context,
        _: wire::ListUsageRequest,
    ) -> Result<Answer<wire::ListUsageResponse>, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let inbound = catalog
            .inbound_trunks()
            .map(|trunk| (&trunk.id, &trunk.spec.options));
        let outbound = catalog
            .outbound_trunks()
            .map(|trunk| (&trunk.id, &trunk.spec.options));
        let trunks = inbound.chain(outbound).filter_map(|(id, options)| {
            let limits = options.as_ref()?.limits.if_set()?;
            Some(self.usage_of(&QuotaOwner::Trunk(id.clone()), limits))
        });
        let keys = self.key_limits.iter().map(|(key, limits)| {
            self.usage_of(&QuotaOwner::Key(key.as_str().into()), &limits.usage)
        });
        let accounts = catalog
            .accounts()
            .iter()
            .filter_map(|account| self.usage_of_account(account));
        let items = keys.chain(trunks).chain(accounts).collect();
        Ok(Answer::at(
            catalog.revision(),
            wire::ListUsageResponse { items },
        ))
    }

    /// `None` for an account that has neither limits of its own nor outside calls today. There may be 100,000 such.
    fn usage_of_account(&self, account: &Account) -> Option<wire::Usage> {
        let options = account.spec.options();
        let quota_owner = QuotaOwner::Account(account.id.clone());
        if options.quota == Quota::default()
            && self.coordination.usage().totals(&quota_owner) == Totals::default()
        {
            return None;
        }
        let limits = UsageLimits {
            destinations: options.allowed_destinations.clone(),
            quota: options.effective_quota(),
        };
        Some(self.usage_of(&quota_owner, &limits))
    }

    fn usage_of(&self, quota_owner: &QuotaOwner, limits: &UsageLimits) -> wire::Usage {
        let usage = self.coordination.usage();
        let (kind, id, known_destinations) = match quota_owner {
            QuotaOwner::Trunk(id) => ("trunk", id.as_str(), Vec::new()),
            QuotaOwner::Key(key) => ("key", &**key, usage.destinations_of(quota_owner)),
            QuotaOwner::Account(id) => ("account", id.as_str(), usage.destinations_of(quota_owner)),
        };
        let totals = usage.totals(quota_owner);
        let capped = |count| u32::try_from(count).unwrap_or(u32::MAX);
        wire::Usage {
            kind: kind.to_owned(),
            id: id.to_owned(),
            limits: shown_limits(limits),
            calls_today: capped(totals.calls),
            seconds_today: capped(totals.talk_ms / 1_000),
            calls_now: capped(totals.live),
            known_destinations,
        }
    }
}

impl ApiConfig {
    /// The limits of every key of both APIs.
    pub(crate) fn limits_by_key(&self) -> BTreeMap<String, KeyLimits> {
        let keys = self.keys.names().chain(self.videosdk_keys.names());
        keys.map(|key| {
            (
                key.clone(),
                self.access.keys.get(key).cloned().unwrap_or_default(),
            )
        })
        .collect()
    }
}

/// Sends the webhook `new_destination` from now on.
pub(crate) fn report_new_destinations(
    config: &ApiConfig,
    coordination: &Coordination,
    events: EventQueue,
) {
    for key in config.limits_by_key().keys() {
        instruments::new_destination(key, 0);
    }
    instruments::new_destination(ACCOUNTS_TRUNK, 0);
    coordination.usage().observe(move |new| {
        let (field, quota_owner) = match new.owner {
            QuotaOwner::Key(key) => ("apiKey", &**key),
            QuotaOwner::Account(id) => ("accountId", id.as_str()),
            QuotaOwner::Trunk(id) => ("trunkId", id.as_str()),
        };
        let fields = json!({"destination": {field: quota_owner, "name": new.destination, "callId": new.call.as_str()}});
        events.send(Event::livekit("new_destination", None, fields).of_call(new.call));
    });
}
