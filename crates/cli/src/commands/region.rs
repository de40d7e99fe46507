//! Country routes, and the gateway that a call would leave from.

use std::io::Write;

use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::Fault;
use crate::args::{Common, WriteArgs};
use crate::client::Client;
use crate::output::table::{Column, items, record, rows};
use crate::output::{show, show_item};
use crate::view::View;

const ROUTES: &[Column] = &[
    ("COUNTRY", "country"),
    ("REGIONS", "regions"),
    ("POLICY", "policy"),
    ("UPDATED", "updated_at"),
];

const CONSIDERED: &[Column] = &[
    ("REGION", "region"),
    ("WHY", "why"),
    ("NODE", "node_id"),
    ("OUTCOME", "outcome"),
    ("CALLS", "load.calls"),
    ("MOST", "load.most_calls"),
    ("CPU ‰", "load.cpu_permille"),
];

/// Commands for regions and country routes.
#[derive(Debug, Subcommand)]
pub enum RegionCommand {
    /// Manage the regions that calls to each country leave from
    #[command(subcommand)]
    Route(RouteCommand),
    /// Show which gateway an outbound call would leave from, without placing it
    Explain(PlacementArgs),
}

/// A hypothetical outbound call.
#[derive(Clone, Debug, Args)]
pub struct PlacementArgs {
    /// Destination country as ISO 3166-1 alpha-2; omit it for a trunk without a country
    #[arg(long, value_name = "COUNTRY", default_value = "")]
    pub country: String,
    /// Region that the request prefers
    #[arg(long, value_name = "REGION", default_value = "")]
    pub region: String,
    /// Id of the call, which decides between equal gateways
    #[arg(long, value_name = "ID", default_value = "")]
    pub call: String,
    /// Connection and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Commands for country routes.
#[derive(Debug, Subcommand)]
pub enum RouteCommand {
    /// Set the regions that calls to a country leave from, in place of any earlier ones
    Set(RouteSetArgs),
    /// List all country routes
    List(View),
    /// Delete the routes of one or several countries
    Delete(RouteDeleteArgs),
}

/// Arguments of `region route set`.
#[derive(Clone, Debug, Args)]
pub struct RouteSetArgs {
    /// ISO 3166-1 alpha-2, such as DE; default is for every country without a route
    #[arg(value_name = "COUNTRY")]
    pub country: String,
    /// Regions that calls leave from, best first, separated by commas
    #[arg(long, value_name = "REGIONS", value_delimiter = ',', required = true)]
    pub regions: Vec<String>,
    /// Fail a call that no gateway of these regions takes, instead of trying the default route
    #[arg(long)]
    pub never_leave: bool,
    /// Comment, connection and output options.
    #[command(flatten)]
    pub write: WriteArgs,
}

/// Arguments of `region route delete`.
#[derive(Clone, Debug, Args)]
pub struct RouteDeleteArgs {
    /// Countries whose routes to delete; default is the default route
    #[arg(value_name = "COUNTRY", required = true)]
    pub countries: Vec<String>,
    /// Comment, connection and output options.
    #[command(flatten)]
    pub write: WriteArgs,
}

pub(crate) fn run(command: &RegionCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        RegionCommand::Route(RouteCommand::Set(args)) => set(args, out),
        RegionCommand::Route(RouteCommand::List(view)) => {
            let method = "tandem.admin.v1.Admin/ListCountryRoutes";
            view.show(method, &json!({}), out, |output, list| {
                output.table(ROUTES, &[("CREATED", "created_at")], items(&list["items"]))
            })
        }
        RegionCommand::Route(RouteCommand::Delete(args)) => {
            let client = args.write.client()?;
            args.countries.iter().try_for_each(|country| {
                let route = client.admin("DeleteCountryRoute", &json!({ "country": country }))?;
                show_item(&args.write.common.output, &route, out, |_| {
                    format!("deleted the route for {country}\n")
                })
            })
        }
        RegionCommand::Explain(args) => {
            let request = json!({
                "country": args.country, "region": args.region, "call_id": args.call,
            });
            let answer =
                Client::new(&args.common.connection)?.admin("ExplainPlacement", &request)?;
            show(&args.common.output, &answer, out, render_placement)
        }
    }
}

fn set(args: &RouteSetArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let policy = if args.never_leave {
        "never_leave"
    } else {
        "fall_back"
    };
    let request = json!({ "country": args.country, "regions": args.regions, "policy": policy });
    let route = args.write.client()?.admin("SetCountryRoute", &request)?;
    show(&args.write.common.output, &route, out, |route| {
        rows(ROUTES, std::slice::from_ref(route))
    })
}

/// Renders the chosen gateway or the reason for none, then a table of the gateways that were considered.
fn render_placement(answer: &Value) -> String {
    let mut outcome = answer.clone();
    let considered = outcome
        .as_object_mut()
        .and_then(|outcome| outcome.remove("considered"));
    let mut text = record(&outcome);
    if let Some(Value::Array(considered)) = considered {
        text.push('\n');
        text.push_str(&rows(CONSIDERED, &considered));
    }
    text
}
