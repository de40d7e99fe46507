//! Inbound and outbound trunks.

mod carrier;
mod explain;
mod health;
mod profile;

use std::io::Write;

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::Value;
use tandem_model::TrunkId;
use tandem_wire::livekit::{
    ListSipInboundTrunkRequest, ListSipOutboundTrunkRequest, SipInboundTrunkInfo,
    SipOutboundTrunkInfo,
};

use self::profile::ProfileOptions;
use crate::CliError;
use crate::client::{Connection, Received, field, methods};
use crate::commands::resource::{FieldOptions, Resource, ResourceCommand};
use crate::input::{Fields, List, entries, joined_or_empty, json_object, list, list_edits};
use crate::names::{NameOrId, Named};
use crate::output::table::{Cell, Column};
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
    named: Named::INBOUND_TRUNK,
};

const OUTBOUND: Resource = Resource {
    noun: "outbound trunk",
    kind: "outbound_trunk",
    command: "trunk out",
    stem: "SIPOutboundTrunk",
    named: Named::OUTBOUND_TRUNK,
    ..INBOUND
};

const INBOUND_COLUMNS: &[Column<Received<SipInboundTrunkInfo>>] = &[
    ("ID", |trunk| Cell::text(&trunk.sip_trunk_id)),
    ("NAME", |trunk| Cell::text(&trunk.name)),
    ("NUMBERS", |trunk| Cell::text(&trunk.numbers)),
    ("ALLOWED ADDRESSES", |trunk| {
        Cell::text(&trunk.allowed_addresses)
    }),
    ("ALLOWED NUMBERS", |trunk| {
        Cell::text(&trunk.allowed_numbers)
    }),
    ("USERNAME", |trunk| Cell::text(&trunk.auth_username)),
    ("UPDATED", |trunk| Cell::time(&trunk.updated_at)),
];

const INBOUND_WIDE: &[Column<Received<SipInboundTrunkInfo>>] = &[
    ("CREATED", |trunk| Cell::time(&trunk.created_at)),
    ("ENCRYPTION", |trunk| {
        Cell::text(field!(trunk.media_encryption).name())
    }),
    ("HEADERS", |trunk| Cell::text(&trunk.headers)),
    ("REGIONS", |trunk| Cell::text(&trunk.regions)),
    ("METADATA", |trunk| Cell::text(&trunk.metadata)),
];

const OUTBOUND_COLUMNS: &[Column<Received<SipOutboundTrunkInfo>>] = &[
    ("ID", |trunk| Cell::text(&trunk.sip_trunk_id)),
    ("NAME", |trunk| Cell::text(&trunk.name)),
    ("ADDRESS", |trunk| Cell::text(&trunk.address)),
    ("TRANSPORT", |trunk| {
        Cell::text(
            &field!(trunk.transport)
                .name()
                .trim_start_matches("SIP_TRANSPORT_")
                .to_lowercase(),
        )
    }),
    ("NUMBERS", |trunk| Cell::text(&trunk.numbers)),
    ("USERNAME", |trunk| Cell::text(&trunk.auth_username)),
    ("UPDATED", |trunk| Cell::time(&trunk.updated_at)),
    ("STATE", |trunk| {
        Cell::text(if trunk.paused() { "paused" } else { "" })
    }),
];

const OUTBOUND_WIDE: &[Column<Received<SipOutboundTrunkInfo>>] = &[
    ("CREATED", |trunk| Cell::time(&trunk.created_at)),
    ("ENCRYPTION", |trunk| {
        Cell::text(field!(trunk.media_encryption).name())
    }),
    ("HEADERS", |trunk| Cell::text(&trunk.headers)),
    ("METADATA", |trunk| Cell::text(&trunk.metadata)),
];

/// Commands for trunks.
#[derive(Debug, Subcommand)]
pub enum TrunkCommand {
    /// Receive calls from a carrier: your numbers, and the SIP address to give it
    #[command(subcommand, visible_alias = "inbound")]
    In(ResourceCommand<InboundOptions, TrunkFilter, InboundEdits>),
    /// Place calls over a carrier
    #[command(subcommand, visible_alias = "outbound")]
    Out(ResourceCommand<OutboundOptions, TrunkFilter, OutboundEdits>),
    /// Show the parties of the INVITE that an outbound trunk would send
    Explain(explain::InviteArgs),
    /// Show health and registration of outbound trunks, as each gateway sees them
    Health {
        /// Only trunks with these names or ids
        #[arg(value_name = "NAME|ID")]
        ids: Vec<NameOrId>,
        #[command(flatten)]
        view: View,
    },
}

/// Options that select trunks.
#[derive(Debug, Args)]
pub struct TrunkFilter {
    /// Only trunks with one of these numbers
    #[arg(long = "number")]
    numbers: Vec<List>,
}

impl TrunkFilter {
    fn into_numbers(self) -> Vec<String> {
        entries(&self.numbers)
    }
}

/// Fields of both kinds of trunk.
#[derive(Debug, Args, Serialize)]
struct TrunkOptions {
    /// Name of the trunk
    #[arg(long)]
    name: Option<String>,
    /// Your phone numbers, separated by commas. Inbound also +1510555*, FIRST..LAST, any or none
    #[arg(long, alias = "number", value_parser = List::<String>::parse_trunk_numbers)]
    #[serde(serialize_with = "list")]
    numbers: Vec<List>,
    /// Username for digest authentication
    #[arg(long = "auth-user", alias = "auth-username", value_name = "USER")]
    auth_username: Option<String>,
    /// Its password; a file keeps it out of the shell's history
    #[arg(long = "auth-pass", alias = "auth-password", value_name = "PASSWORD")]
    auth_password: Option<String>,
    /// SRTP: disable, allow or require
    #[arg(long = "media-enc", value_name = "MODE")]
    media_encryption: Option<String>,
    /// All other media settings, such as '{"dtls_srtp": true}'; replaces the stored ones
    #[arg(long, value_name = "JSON", value_parser = json_object)]
    media: Option<Fields>,
    /// Content types of SIP INFO with data, separated by commas, or none; "" is application/json
    #[arg(long, value_name = "TYPES", value_parser = joined_or_empty)]
    info_types: Option<String>,
    /// Any text, for your application
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
    #[command(flatten)]
    #[serde(skip_serializing_if = "LimitOptions::is_unset")]
    limits: LimitOptions,
}

impl TrunkOptions {
    /// Copies `--media-enc` to `media.encryption`. Like LiveKit, the node ignores the deprecated field while that one is set.
    fn override_encryption(
        &self,
        fields: &mut Value,
        stored: impl FnOnce() -> Result<Value, CliError>,
    ) -> Result<(), CliError> {
        if self.media_encryption.is_none() {
            return Ok(());
        }
        let mut media = match fields.get("media") {
            Some(media) => media.clone(),
            None => stored()?["media"].clone(),
        };
        if media.is_object() {
            media["encryption"] = fields["media_encryption"].clone();
            fields["media"] = media;
        }
        Ok(())
    }
}

/// The limits of a trunk.
#[derive(PartialEq, Default, Debug, Args, Serialize)]
struct LimitOptions {
    /// Call and transfer only to these countries and prefixes, such as DE,+1415; or any, or none
    #[arg(long, value_name = "LIST", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    allowed_destinations: Vec<List>,
    /// Most calls in a day (UTC); 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_per_day: Option<u32>,
    /// Most minutes in a day (UTC); 0 removes the limit
    #[arg(long, value_name = "N")]
    minutes_per_day: Option<u32>,
    /// Most concurrent calls; 0 removes the limit
    #[arg(long, value_name = "N")]
    concurrent_calls: Option<u32>,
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
    /// Admit only calls from these IP addresses or networks of your carrier; or any, or none
    #[arg(long, value_name = "NETWORKS", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    allowed_addresses: Vec<List>,
    /// Admit only these callers: numbers, prefixes (+49*), ranges and anonymous; or any, or none
    #[arg(long, value_name = "NUMBERS", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    allowed_numbers: Vec<List>,
    /// Keep every part of a call in these regions, separated by commas; "" allows all
    #[arg(long, value_name = "REGIONS", value_parser = List::<String>::parse_or_empty)]
    #[serde(serialize_with = "list")]
    regions: Vec<List>,
    /// Country whose national numbers the carrier sends, such as DE; "" removes it
    #[arg(long, value_name = "CODE")]
    number_country: Option<String>,
    /// Header field that has the called number, such as P-Called-Party-ID; "" removes it
    #[arg(long, value_name = "NAME")]
    called_number_header: Option<String>,
    /// Algorithms of challenges: md5 (default), md5,sha-256, sha-256,md5 or sha-256
    #[arg(long, value_name = "ALGORITHMS", value_parser = joined_or_empty)]
    digests: Option<String>,
    /// Name in the carrier's TLS certificate, for connections that Tandem opens; "" removes it
    #[arg(long, value_name = "HOST")]
    tls_name: Option<String>,
    /// Whether callers hear the announcements of the number that they are forwarded to; true by default
    #[arg(long, value_name = "BOOL")]
    early_media: Option<bool>,
}

list_edits!(pub InboundEdits {
    "numbers": add_numbers, remove_numbers, String, "NUMBERS", "trunk's numbers";
    "allowed_addresses": add_allowed_addresses, remove_allowed_addresses, String, "NETWORKS", "allowed addresses";
    "allowed_numbers": add_allowed_numbers, remove_allowed_numbers, String, "NUMBERS", "allowed callers";
    "limits.allowed_destinations": add_allowed_destinations, remove_allowed_destinations, String, "LIST", "allowed destinations";
});

list_edits!(pub OutboundEdits {
    "numbers": add_numbers, remove_numbers, String, "NUMBERS", "trunk's numbers";
    "limits.allowed_destinations": add_allowed_destinations, remove_allowed_destinations, String, "LIST", "allowed destinations";
});

impl FieldOptions for InboundOptions {
    fn edit_whole(&self, trunk: &mut Value) -> Result<(), CliError> {
        self.trunk.override_encryption(trunk, || Ok(Value::Null))
    }

    fn edit_update(
        &self,
        update: &mut Value,
        stored: impl FnOnce() -> Result<Value, CliError>,
    ) -> Result<(), CliError> {
        self.trunk.override_encryption(update, stored)
    }

    fn appendix(connection: &Connection, trunk: &Value) -> Option<String> {
        carrier::instructions(connection, trunk)
    }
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
    /// Send calls, OPTIONS and REGISTER only from this floating or gateway address; "" removes it
    #[arg(long, value_name = "IP")]
    source_ip: Option<String>,
    /// Send the trunk no new calls, and keep the running ones; --paused=false ends that
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    paused: Option<bool>,
    /// How long a call above --calls-per-second waits for its turn, 60s by default; 0s rejects it
    #[arg(long, value_name = "DURATION")]
    max_queue_time: Option<String>,
    /// Send OPTIONS to each server this often, such as 30s; 0s stops that
    #[arg(long, value_name = "DURATION")]
    health_interval: Option<String>,
    /// User in the Request-URI of these OPTIONS; "" removes it
    #[arg(long, value_name = "USER")]
    health_user: Option<String>,
    /// auto, udp, tcp or tls
    #[arg(long)]
    transport: Option<String>,
    /// Country whose route chooses the gateway, such as DE
    #[arg(long, value_name = "CODE")]
    destination_country: Option<String>,
    #[command(flatten)]
    #[serde(skip_serializing_if = "ProfileOptions::is_unset")]
    profile: ProfileOptions,
}

impl FieldOptions for OutboundOptions {
    fn edit_whole(&self, trunk: &mut Value) -> Result<(), CliError> {
        self.trunk.override_encryption(trunk, || Ok(Value::Null))
    }

    fn edit_update(
        &self,
        update: &mut Value,
        stored: impl FnOnce() -> Result<Value, CliError>,
    ) -> Result<(), CliError> {
        self.trunk.override_encryption(update, stored)
    }
}

pub(crate) fn run(command: TrunkCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        TrunkCommand::In(command) => INBOUND.run(command, list_inbound, out),
        TrunkCommand::Out(command) => OUTBOUND.run(command, list_outbound, out),
        TrunkCommand::Explain(args) => explain::run(&args, out),
        TrunkCommand::Health { ids, view } => {
            let ids = Named::OUTBOUND_TRUNK.ids(&view.common.connection, &ids)?;
            health::run(ids, &view, out)
        }
    }
}

fn list_inbound(
    trunk_ids: Vec<String>,
    filter: TrunkFilter,
    view: &View,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = ListSipInboundTrunkRequest {
        trunk_ids,
        numbers: filter.into_numbers(),
        page: None,
    };
    view.show(
        &methods::LIST_SIP_INBOUND_TRUNK,
        &request,
        out,
        |output, list| {
            output.table(
                INBOUND_COLUMNS,
                INBOUND_WIDE,
                &field!(list.items).into_items(),
            )
        },
    )
}

fn list_outbound(
    trunk_ids: Vec<String>,
    filter: TrunkFilter,
    view: &View,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = ListSipOutboundTrunkRequest {
        trunk_ids,
        numbers: filter.into_numbers(),
        page: None,
    };
    view.show(
        &methods::LIST_SIP_OUTBOUND_TRUNK,
        &request,
        out,
        |output, list| {
            output.table(
                OUTBOUND_COLUMNS,
                OUTBOUND_WIDE,
                &field!(list.items).into_items(),
            )
        },
    )
}
