//! Inbound and outbound trunks.

use std::io::Write;

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::{Value, json};
use tandem_model::TrunkId;

use super::resource::{Resource, ResourceCommand};
use crate::Fault;
use crate::input::list;
use crate::output::table::{Column, items};
use crate::view::View;

const INBOUND: Resource = Resource {
    noun: "inbound trunk",
    kind: "inbound_trunk",
    command: "trunk in",
    stem: "SIPInboundTrunk",
    delete_method: "livekit.SIP/DeleteSIPTrunk",
    wrapper: "trunk",
    id_key: "sip_trunk_id",
    ids_key: "trunk_ids",
    id_prefix: TrunkId::PREFIX,
    table: |output, trunks| output.table(INBOUND_COLUMNS, WIDE, trunks),
};

const OUTBOUND: Resource = Resource {
    noun: "outbound trunk",
    kind: "outbound_trunk",
    command: "trunk out",
    stem: "SIPOutboundTrunk",
    table: |output, trunks| output.table(OUTBOUND_COLUMNS, WIDE, trunks),
    ..INBOUND
};

const INBOUND_COLUMNS: &[Column] = &[
    ("ID", "sip_trunk_id"),
    ("NAME", "name"),
    ("NUMBERS", "numbers"),
    ("ALLOWED ADDRESSES", "allowed_addresses"),
    ("ALLOWED NUMBERS", "allowed_numbers"),
    ("USERNAME", "auth_username"),
    ("UPDATED", "updated_at"),
];

const OUTBOUND_COLUMNS: &[Column] = &[
    ("ID", "sip_trunk_id"),
    ("NAME", "name"),
    ("ADDRESS", "address"),
    ("TRANSPORT", "transport"),
    ("NUMBERS", "numbers"),
    ("USERNAME", "auth_username"),
    ("UPDATED", "updated_at"),
];

const WIDE: &[Column] = &[
    ("CREATED", "created_at"),
    ("ENCRYPTION", "media_encryption"),
    ("HEADERS", "headers"),
    ("METADATA", "metadata"),
];

/// Commands for trunks.
#[derive(Debug, Subcommand)]
pub enum TrunkCommand {
    /// Manage inbound trunks
    #[command(subcommand, visible_alias = "inbound")]
    In(ResourceCommand<InboundOptions, TrunkFilter>),
    /// Manage outbound trunks
    #[command(subcommand, visible_alias = "outbound")]
    Out(ResourceCommand<OutboundOptions, TrunkFilter>),
    /// Show health and registration of outbound trunks, as each gateway sees them
    Health {
        /// Only trunks with these ids
        #[arg(value_name = "ID")]
        ids: Vec<String>,
        #[command(flatten)]
        view: View,
    },
}

/// Options that select trunks.
#[derive(Debug, Args, Serialize)]
pub struct TrunkFilter {
    /// Only trunks with one of these numbers
    #[arg(long = "number", value_delimiter = ',')]
    numbers: Vec<String>,
}

/// Fields of both kinds of trunk.
#[derive(Debug, Args, Serialize)]
struct TrunkOptions {
    /// Name of the trunk
    #[arg(long)]
    name: Option<String>,
    /// Your phone numbers, separated by commas; "" removes all
    #[arg(long, alias = "number")]
    #[serde(serialize_with = "list")]
    numbers: Vec<String>,
    /// Username for digest authentication
    #[arg(long = "auth-user", alias = "auth-username", value_name = "USER")]
    auth_username: Option<String>,
    /// Its password; a file keeps it out of the shell's history
    #[arg(long = "auth-pass", alias = "auth-password", value_name = "PASSWORD")]
    auth_password: Option<String>,
    /// SRTP: disable, allow or require
    #[arg(long = "media-enc", value_name = "MODE")]
    media_encryption: Option<String>,
    /// Any text, for your application
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
    #[command(flatten)]
    #[serde(skip_serializing_if = "LimitOptions::is_unset")]
    limits: LimitOptions,
}

/// The limits of a trunk.
#[derive(PartialEq, Default, Debug, Args, Serialize)]
struct LimitOptions {
    /// Call and transfer only to these countries and prefixes, such as DE,+1415
    #[arg(long, value_name = "LIST")]
    #[serde(serialize_with = "list")]
    allowed_destinations: Vec<String>,
    /// Most calls in a day (UTC); 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_per_day: Option<u32>,
    /// Most minutes in a day (UTC); 0 removes the limit
    #[arg(long, value_name = "N")]
    minutes_per_day: Option<u32>,
    /// Most concurrent calls; 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_at_once: Option<u32>,
    /// Most new calls in a second; 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_per_second: Option<u32>,
}

impl LimitOptions {
    fn is_unset(&self) -> bool {
        *self == Self::default()
    }
}

/// Fields of an inbound trunk.
#[derive(Debug, Args, Serialize)]
pub struct InboundOptions {
    #[command(flatten)]
    #[serde(flatten)]
    trunk: TrunkOptions,
    /// Admit only calls from these addresses or networks
    #[arg(long, value_name = "NETWORKS")]
    #[serde(serialize_with = "list")]
    allowed_addresses: Vec<String>,
    /// Admit only these callers
    #[arg(long, value_name = "NUMBERS")]
    #[serde(serialize_with = "list")]
    allowed_numbers: Vec<String>,
}

/// Fields of an outbound trunk.
#[derive(Debug, Args, Serialize)]
pub struct OutboundOptions {
    #[command(flatten)]
    #[serde(flatten)]
    trunk: TrunkOptions,
    /// The provider's SIP server
    #[arg(long, value_name = "HOST[:PORT]")]
    address: Option<String>,
    /// auto, udp, tcp or tls
    #[arg(long)]
    transport: Option<String>,
    /// Country whose route chooses the gateway, such as DE
    #[arg(long, value_name = "CODE")]
    destination_country: Option<String>,
}

pub(crate) fn run(command: TrunkCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        TrunkCommand::In(command) => INBOUND.run(command, out),
        TrunkCommand::Out(command) => OUTBOUND.run(command, out),
        TrunkCommand::Health { ids, view } => {
            let method = "tandem.admin.v1.Admin/ListTrunkHealth";
            view.show(
                method,
                &json!({ "trunk_ids": ids }),
                out,
                |output, answer| {
                    let lines: Vec<Value> = items(&answer["items"])
                        .iter()
                        .flat_map(health_lines)
                        .collect();
                    output.table(HEALTH, &[], &lines)
                },
            )
        }
    }
}

const HEALTH: &[Column] = &[
    ("TRUNK", "trunk_id"),
    ("NAME", "name"),
    ("NODE", "node_id"),
    ("KIND", "kind"),
    ("ADDRESS", "address"),
    ("STATE", "state"),
    ("STATUS", "status"),
    ("ROUND TRIP MS", "round_trip_ms"),
    ("UNTIL", "expires_at"),
];

/// Returns a row for each target, one for the registration, and one for a fault.
fn health_lines(trunk: &Value) -> Vec<Value> {
    let line = |kind: &str, address: &Value, state: &Value, more: &Value| {
        let mut line = json!({
            "trunk_id": trunk["trunk_id"], "name": trunk["name"], "node_id": trunk["node_id"],
            "kind": kind, "address": address, "state": state, "status": more["status"],
        });
        for key in ["round_trip_ms", "expires_at"] {
            line[key] = more[key].clone();
        }
        line
    };
    let targets = trunk["targets"].as_array().into_iter().flatten();
    let mut lines: Vec<Value> = targets
        .map(|target| {
            let transport = target["transport"].as_str().unwrap_or_default();
            line(transport, &target["address"], &target["state"], target)
        })
        .collect();
    let registration = &trunk["registration"];
    if registration.is_object() {
        let registrar = &registration["registrar"];
        lines.push(line(
            "registration",
            registrar,
            &registration["state"],
            registration,
        ));
    }
    if trunk["fault"]
        .as_str()
        .is_some_and(|fault| !fault.is_empty())
    {
        lines.push(line("address", &Value::Null, &trunk["fault"], &Value::Null));
    }
    lines
}
