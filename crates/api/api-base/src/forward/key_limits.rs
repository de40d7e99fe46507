//! The limits of a configured API key, as headers of a forwarded request.
//!
//! The node that serves the request may have joined without a configuration, and would then apply no limit.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use tandem_model::KeyLimits;
use tandem_usage::CallOwner;

const CALL_LIMITS: &str = "tandem-call-limits";
const DENY_CHANGES: &str = "tandem-deny-changes";
const OWN_CALLS_ONLY: &str = "tandem-own-calls-only";

/// The header with the limits cannot be decoded.
pub(super) struct Malformed;

/// Leaves out the limits of requests and connections, which the client's node has applied.
pub(super) fn write(limits: &KeyLimits, headers: &mut BTreeMap<String, String>) {
    if *limits == KeyLimits::default() {
        return;
    }
    let owner = CallOwner {
        limits: limits.usage.clone(),
        trunks: limits.trunks.clone(),
        ..CallOwner::default()
    };
    headers.insert(
        CALL_LIMITS.to_owned(),
        BASE64_STANDARD.encode(owner.encode()),
    );
    if limits.own_calls_only {
        headers.insert(OWN_CALLS_ONLY.to_owned(), String::new());
    }
    if limits.denies_changes {
        headers.insert(DENY_CHANGES.to_owned(), String::new());
    }
}

/// `None` if the client's node has no limits for the key in its configuration.
pub(super) fn read(headers: &BTreeMap<String, String>) -> Result<Option<KeyLimits>, Malformed> {
    let Some(text) = headers.get(CALL_LIMITS) else {
        return Ok(None);
    };
    let octets = BASE64_STANDARD.decode(text).ok();
    let owner = octets.and_then(|octets| CallOwner::decode(octets.into()));
    let owner = owner.ok_or(Malformed)?;
    Ok(Some(KeyLimits {
        usage: owner.limits,
        trunks: owner.trunks,
        denies_changes: headers.contains_key(DENY_CHANGES),
        own_calls_only: headers.contains_key(OWN_CALLS_ONLY),
        ..KeyLimits::default()
    }))
}
