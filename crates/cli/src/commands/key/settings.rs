//! The options that `key create` and `key update` share.

use clap::Args;
use tandem_model::list_entry::{ANY, NONE};
use tandem_wire::admin::{
    CreateKeyRequest, KeyLimitList, KeyLimits, KeyLimitsUpdate, UpdateKeyRequest,
};
use tandem_wire::well_known::Timestamp;

use crate::CliError;
use crate::age::{now, parse_duration, to_timestamp};
use crate::client::Connection;
use crate::input::{List, ListEdit, entries, given, list_edits};
use crate::names::{NameOrId, Named};

const LIMITS: &str = "Limits (0 or any for no limit)";

/// The settings of a key besides its role.
#[derive(Debug, Args)]
pub(super) struct Settings {
    /// The program or person that has the key
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// When the key ends: a duration such as 30d, a time such as 2027-03-01T14:00:00Z, or never (the default)
    #[arg(long, value_name = "WHEN", value_parser = parse_expiry)]
    expires: Option<Expiry>,
    /// Sign callbacks, media streams and webhooks with this key; of several such keys, the newest signs
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    sign: Option<bool>,
    /// Let it act in every project with its role, as for billing or provisioning; only for a key of the default project
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    all_projects: Option<bool>,
    /// Countries and prefixes that it may call, such as DE,+1415; or any, or none
    #[arg(long, value_name = "LIST", value_parser = List::<String>::parse_filter, help_heading = LIMITS)]
    allowed_destinations: Vec<List>,
    /// Trunks and route sets that its calls may use; or any, or none. accounts allows registered phones
    #[arg(long, value_name = "NAMES|IDS", value_parser = List::<NameOrId>::parse_filter, help_heading = LIMITS)]
    allowed_trunks: Vec<List<NameOrId>>,
    /// Reject its changes of settings, and backups. It can still place and end calls, unless its role is viewer
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true", help_heading = LIMITS)]
    deny_changes: Option<bool>,
    /// Let it change only the calls that it has placed, and those of rules that name it
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true", help_heading = LIMITS)]
    own_calls_only: Option<bool>,
    /// Calls that begin in a day, in the whole cluster
    #[arg(long, value_name = "COUNT", help_heading = LIMITS)]
    calls_per_day: Option<u32>,
    /// Minutes of all calls in a day, in the whole cluster
    #[arg(long, value_name = "COUNT", help_heading = LIMITS)]
    minutes_per_day: Option<u32>,
    /// Calls that ring or talk, in the whole cluster
    #[arg(long, value_name = "COUNT", help_heading = LIMITS)]
    concurrent_calls: Option<u32>,
    /// Calls that begin in a second, in the whole cluster
    #[arg(long, value_name = "COUNT", help_heading = LIMITS)]
    calls_per_second: Option<u32>,
    /// Requests a second to each node
    #[arg(long, value_name = "COUNT", help_heading = LIMITS)]
    requests_per_second: Option<u32>,
    /// HTTP, WebSocket and gRPC connections to each node
    #[arg(long, value_name = "COUNT", help_heading = LIMITS)]
    connections: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Expiry {
    Never,
    At(jiff::Timestamp),
}

impl Settings {
    pub(super) fn into_creation(
        self,
        role: String,
        twilio_form: bool,
        connection: &Connection,
    ) -> Result<CreateKeyRequest, CliError> {
        let allowed_trunks = self.trunk_ids(connection)?;
        let limits = KeyLimits {
            allowed_destinations: list(entries(&self.allowed_destinations)).values,
            allowed_trunks: allowed_trunks.unwrap_or_default().values,
            deny_changes: self.deny_changes.unwrap_or_default(),
            own_calls_only: self.own_calls_only.unwrap_or_default(),
            calls_per_day: self.calls_per_day.unwrap_or_default(),
            minutes_per_day: self.minutes_per_day.unwrap_or_default(),
            concurrent_calls: self.concurrent_calls.unwrap_or_default(),
            calls_per_second: self.calls_per_second.unwrap_or_default(),
            requests_per_second: self.requests_per_second.unwrap_or_default(),
            connections: self.connections.unwrap_or_default(),
        };
        Ok(CreateKeyRequest {
            description: self.description.unwrap_or_default(),
            role,
            limits: Some(limits),
            expires_at: self.expires.and_then(Expiry::timestamp),
            signs: self.sign.unwrap_or_default(),
            all_projects: self.all_projects.unwrap_or_default(),
            twilio_form,
        })
    }

    pub(super) fn into_update(
        self,
        id: String,
        role: Option<String>,
        connection: &Connection,
    ) -> Result<UpdateKeyRequest, CliError> {
        let allowed_trunks = self.trunk_ids(connection)?;
        let limits = KeyLimitsUpdate {
            allowed_destinations: given(&self.allowed_destinations).map(list),
            allowed_trunks,
            deny_changes: self.deny_changes,
            own_calls_only: self.own_calls_only,
            calls_per_day: self.calls_per_day,
            minutes_per_day: self.minutes_per_day,
            concurrent_calls: self.concurrent_calls,
            calls_per_second: self.calls_per_second,
            requests_per_second: self.requests_per_second,
            connections: self.connections,
        };
        Ok(UpdateKeyRequest {
            id,
            description: self.description,
            role,
            limits: Some(limits),
            expires_at: self.expires.and_then(Expiry::timestamp),
            never_expires: self.expires == Some(Expiry::Never),
            signs: self.sign,
            all_projects: self.all_projects,
        })
    }

    fn trunk_ids(&self, connection: &Connection) -> Result<Option<KeyLimitList>, CliError> {
        given(&self.allowed_trunks)
            .map(|names| trunk_ids(connection, names.into_iter().map(Into::into)).map(list))
            .transpose()
    }
}

impl Expiry {
    fn timestamp(self) -> Option<Timestamp> {
        match self {
            Self::Never => None,
            Self::At(time) => Some(to_timestamp(time)),
        }
    }
}

list_edits!(pub(super) KeyEdits {
    "allowed_destinations": add_allowed_destinations, remove_allowed_destinations, String, "LIST", "allowed destinations";
    "allowed_trunks": add_allowed_trunks, remove_allowed_trunks, NameOrId, "NAMES|IDS", "allowed trunks";
});

/// Adds the edited lists to an update, because the API only replaces them.
pub(super) fn write_edits(
    edits: Vec<ListEdit>,
    stored: &KeyLimits,
    update: &mut KeyLimitsUpdate,
    connection: &Connection,
) -> Result<(), CliError> {
    for mut edit in edits {
        let (former, new) = if edit.field == "allowed_trunks" {
            edit.add = trunk_ids(connection, edit.add)?;
            edit.remove = trunk_ids(connection, edit.remove)?;
            (&stored.allowed_trunks, &mut update.allowed_trunks)
        } else {
            (
                &stored.allowed_destinations,
                &mut update.allowed_destinations,
            )
        };
        edit.check_is_alone(new.is_some())?;
        *new = Some(list(edit.applied_to(former)));
    }
    Ok(())
}

fn trunk_ids(
    connection: &Connection,
    names: impl IntoIterator<Item = String>,
) -> Result<Vec<String>, CliError> {
    names
        .into_iter()
        .map(|name| match name.as_str() {
            ANY | NONE => Ok(name),
            _ => Named::ALLOWED_TRUNK.id(connection, &name.into()),
        })
        .collect()
}

fn list(mut values: Vec<String>) -> KeyLimitList {
    if values == [ANY] {
        values.clear();
    }
    KeyLimitList { values }
}

fn parse_expiry(text: &str) -> Result<Expiry, String> {
    if text == "never" {
        return Ok(Expiry::Never);
    }
    let after = || now().checked_add(parse_duration(text).ok()?).ok();
    let time = tandem_model::parse_time(text).or_else(after);
    time.map(Expiry::At).ok_or_else(|| {
        "write a duration such as 30d, a time such as 2027-03-01T14:00:00Z, or never".to_owned()
    })
}
