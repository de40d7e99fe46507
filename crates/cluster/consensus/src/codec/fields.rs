//! The fields that all stored objects have: ids and times.

use tandem_model::{AccountId, DispatchRuleId, Stamps, Timestamp, TrunkId};

use super::DecodeError;
use crate::generated::events as wire;

pub(super) type Parsed<T> = Result<T, DecodeError>;

pub(super) fn encode_stamps(stamps: Stamps) -> wire::Stamps {
    wire::Stamps {
        created_at_unix_nanos: stamps.created_at.unix_nanos,
        updated_at_unix_nanos: stamps.updated_at.unix_nanos,
    }
}

pub(super) fn decode_stamps(stamps: wire::Stamps) -> Stamps {
    Stamps {
        created_at: timestamp(stamps.created_at_unix_nanos),
        updated_at: timestamp(stamps.updated_at_unix_nanos),
    }
}

pub(super) fn timestamp(unix_nanos: u64) -> Timestamp {
    Timestamp { unix_nanos }
}

pub(super) fn trunk_id(text: String) -> Parsed<TrunkId> {
    TrunkId::try_new(text).map_err(|_| invalid("trunk id"))
}

pub(super) fn rule_id(text: String) -> Parsed<DispatchRuleId> {
    DispatchRuleId::try_new(text).map_err(|_| invalid("dispatch rule id"))
}

pub(super) fn account_id(text: &str) -> Parsed<AccountId> {
    AccountId::try_new(text).map_err(|_| invalid("account.id"))
}

pub(super) fn required<T>(field: Option<T>, name: &'static str) -> Parsed<T> {
    field.ok_or(invalid(name))
}

pub(super) fn invalid(field: &'static str) -> DecodeError {
    DecodeError::Invalid { field }
}
