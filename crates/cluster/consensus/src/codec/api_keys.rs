//! Encodes and decodes the events of API keys.

use std::sync::Arc;

use tandem_catalog::KeyEvent;
use tandem_model::{ApiKey, ApiKeyId, ApiKeySpec, KeyLimits, Sealed};
use tandem_settings::{read_limits, write_limits};

use super::DecodeError;
use super::fields::{decode_stamps, encode_stamps, invalid, timestamp};
use crate::generated::events::{self as wire, api_key_event::Kind};

pub(super) fn encode(event: &KeyEvent) -> wire::ApiKeyEvent {
    let kind = match event {
        KeyEvent::Created(key) => Kind::Created(encode_key(key)),
        KeyEvent::Updated { key, before } => Kind::Updated(wire::ApiKeyUpdate {
            key: Some(encode_key(key)),
            before: Some(encode_spec(before)),
        }),
        KeyEvent::Revoked(key) => Kind::Revoked(encode_key(key)),
    };
    wire::ApiKeyEvent { kind: Some(kind) }
}

pub(super) fn decode(event: wire::ApiKeyEvent) -> Result<KeyEvent, DecodeError> {
    Ok(match event.kind.ok_or(invalid("api_key.kind"))? {
        Kind::Created(key) => KeyEvent::Created(decode_key(key)?),
        Kind::Updated(update) => KeyEvent::Updated {
            key: decode_key(update.key.ok_or(invalid("api_key.key"))?)?,
            before: Box::new(decode_spec(update.before)?),
        },
        Kind::Revoked(key) => KeyEvent::Revoked(decode_key(key)?),
    })
}

fn encode_key(key: &ApiKey) -> wire::ApiKey {
    wire::ApiKey {
        id: key.id.to_string(),
        stamps: Some(encode_stamps(key.stamps)),
        spec: Some(encode_spec(&key.spec)),
        ends_calls: key.ends_calls,
        sealed_secret: key.secret.as_ref().map(|sealed| sealed.0.to_vec().into()),
    }
}

fn decode_key(key: wire::ApiKey) -> Result<Arc<ApiKey>, DecodeError> {
    let stamps = key.stamps.ok_or(invalid("api_key.stamps"))?;
    Ok(Arc::new(ApiKey {
        id: ApiKeyId::try_new(key.id).map_err(|_| invalid("api_key.id"))?,
        stamps: decode_stamps(stamps),
        spec: decode_spec(key.spec)?,
        ends_calls: key.ends_calls,
        secret: key.sealed_secret.map(Sealed::new),
    }))
}

fn encode_spec(spec: &ApiKeySpec) -> wire::ApiKeySpec {
    let limits = &spec.limits;
    wire::ApiKeySpec {
        description: spec.description.to_string(),
        role: spec.role.to_string(),
        expires_at_unix_nanos: spec.expires_at.map(|at| at.unix_nanos),
        signs: spec.signs,
        all_projects: spec.all_projects,
        usage: write_limits(&limits.usage),
        allowed_trunks: limits.trunks.clone(),
        deny_changes: limits.denies_changes,
        own_calls_only: limits.own_calls_only,
        requests_per_second: limits.requests_per_second,
        connections: limits.connections,
    }
}

fn decode_spec(spec: Option<wire::ApiKeySpec>) -> Result<ApiKeySpec, DecodeError> {
    let spec = spec.ok_or(invalid("api_key.spec"))?;
    let usage = read_limits(&spec.usage.unwrap_or_default())?;
    Ok(ApiKeySpec {
        description: spec.description.into(),
        role: spec.role.parse().map_err(|_| invalid("api_key.role"))?,
        expires_at: spec.expires_at_unix_nanos.map(timestamp),
        signs: spec.signs,
        all_projects: spec.all_projects,
        limits: KeyLimits {
            usage,
            trunks: spec.allowed_trunks,
            denies_changes: spec.deny_changes,
            own_calls_only: spec.own_calls_only,
            requests_per_second: spec.requests_per_second,
            connections: spec.connections,
        },
    })
}
