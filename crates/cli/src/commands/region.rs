//! Country routes, and the regions that a call would be in.

use std::io::Write;

use clap::{Args, Subcommand};
use tandem_wire::admin::{
    CallPart, CountryRoute, DeleteCountryRouteRequest, ExplainPlacementRequest,
    ListCountryRoutesRequest, PlacementStep, PlannedAttempt, SetCountryRouteRequest,
};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::guard::RoutingArgs;
use crate::input::{List, entries};
use crate::names::{NameOrId, Named};
use crate::output::table::{Cell, Column, record, rows};
use crate::output::{show, show_item};
use crate::view::View;

const ROUTES: &[Column<CountryRoute>] = &[
    ("COUNTRY", |route| Cell::text(&route.country)),
    ("REGIONS", |route| Cell::text(&route.regions)),
    ("POLICY", |route| Cell::text(&route.policy)),
    ("UPDATED", |route| Cell::time(&route.updated_at)),
];

const ROUTES_WIDE: &[Column<CountryRoute>] = &[("CREATED", |route| Cell::time(&route.created_at))];

const CONSIDERED: &[Column<PlacementStep>] = &[
    ("REGION", |step| Cell::text(&step.region)),
    ("WHY", |step| Cell::text(&step.why)),
    ("NODE", |step| Cell::text(&step.node_id)),
    ("OUTCOME", |step| Cell::text(&step.outcome)),
    ("CALLS", |step| {
        Cell::text(&step.load.as_ref().map(|load| load.calls))
    }),
    ("MOST", |step| {
        Cell::text(&step.load.as_ref().map(|load| load.most_calls))
    }),
    ("CPU ‰", |step| {
        Cell::text(&step.load.as_ref().map(|load| load.cpu_permille))
    }),
];

/// The plan of an outbound call.
pub(super) const ATTEMPTS: &[Column<PlannedAttempt>] = &[
    ("ATTEMPT", |attempt| Cell::text(&attempt.trunk_id)),
    ("NAME", |attempt| Cell::text(&attempt.name)),
    ("DIALS", |attempt| Cell::text(&attempt.number)),
    ("REGION", |attempt| Cell::text(&attempt.region)),
    ("NODE", |attempt| Cell::text(&attempt.node_id)),
    ("DRAWBACK", |attempt| Cell::text(&attempt.drawback)),
    ("LEFT OUT", |attempt| Cell::text(&attempt.reason)),
    ("WHY", |attempt| Cell::text(&attempt.text)),
];

const PARTS: &[Column<CallPart>] = &[
    ("PART", |part| Cell::text(&part.part)),
    ("REGION", |part| Cell::text(&part.regions)),
    ("WHY", |part| Cell::text(&part.why)),
];

/// Commands for regions and country routes.
#[derive(Debug, Subcommand)]
pub enum RegionCommand {
    /// Manage the regions that calls to each country leave from
    #[command(subcommand)]
    Route(RouteCommand),
    /// Show the gateway of a call and the region of each of its parts, without placing it
    Explain(PlacementArgs),
}

/// A hypothetical call.
#[derive(Clone, Debug, Args)]
pub struct PlacementArgs {
    /// Destination country as ISO 3166-1 alpha-2; omit it for a trunk without a country
    #[arg(long, value_name = "COUNTRY", default_value = "")]
    pub country: String,
    /// The call's trunk, inbound or outbound, or its route set
    #[arg(long, value_name = "NAME|ID", default_value = "")]
    pub trunk: NameOrId,
    /// Called number of an outbound call, to check it against prefixes and limits
    #[arg(long, value_name = "NUMBER", default_value = "")]
    pub to: String,
    /// Calling number of an outbound call; by default the trunk's first
    #[arg(long, value_name = "NUMBER", default_value = "")]
    pub from: String,
    /// The rule that takes an inbound call
    #[arg(long, value_name = "NAME|ID", default_value = "")]
    pub rule: NameOrId,
    /// Agent of the call; by default the first one of the rule, or any
    #[arg(long, value_name = "NAME", default_value = "")]
    pub agent: String,
    /// Region that the request prefers, or in which an inbound call arrives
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
    /// Set the regions that calls to a country leave from, or its policy; what you leave out stays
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
    #[arg(long, value_name = "REGIONS")]
    regions: Vec<List>,
    /// Keep every part of a call in these regions, and fail the call if that is not possible
    #[arg(long)]
    pub never_leave: bool,
    /// End --never-leave, so that calls may leave from other regions; a new route does so anyway
    #[arg(long, conflicts_with = "never_leave")]
    pub fall_back: bool,
    /// Comment, connection and output options.
    #[command(flatten)]
    pub write: RoutingArgs,
}

/// Arguments of `region route delete`.
#[derive(Clone, Debug, Args)]
pub struct RouteDeleteArgs {
    /// Countries whose routes to delete; default is the default route
    #[arg(value_name = "COUNTRY", required = true)]
    pub countries: Vec<String>,
    /// Comment, connection and output options.
    #[command(flatten)]
    pub write: RoutingArgs,
}

pub(crate) fn run(command: &RegionCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        RegionCommand::Route(RouteCommand::Set(args)) => set(args, out),
        RegionCommand::Route(RouteCommand::List(view)) => view.show(
            &methods::LIST_COUNTRY_ROUTES,
            &ListCountryRoutesRequest::default(),
            out,
            |output, list| output.table(ROUTES, ROUTES_WIDE, &list.items),
        ),
        RegionCommand::Route(RouteCommand::Delete(args)) => delete(args, out),
        RegionCommand::Explain(args) => explain(args, out),
    }
}

fn set(args: &RouteSetArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = args.write.client()?;
    let mut request = SetCountryRouteRequest {
        country: args.country.clone(),
        regions: entries(&args.regions),
        policy: if args.never_leave {
            "never_leave"
        } else {
            "fall_back"
        }
        .to_owned(),
    };
    let keeps_policy = !args.never_leave && !args.fall_back;
    if keeps_policy || args.regions.is_empty() {
        // The method replaces the whole route.
        let routes = client.call(
            &methods::LIST_COUNTRY_ROUTES,
            &ListCountryRoutesRequest::default(),
        )?;
        let is_named =
            |route: &&CountryRoute| route.country.eq_ignore_ascii_case(args.country.trim());
        if let Some(stored) = routes.items.iter().find(is_named) {
            if keeps_policy {
                request.policy.clone_from(&stored.policy);
            }
            if args.regions.is_empty() {
                request.regions.clone_from(&stored.regions);
            }
        }
    }
    args.write.change(out, |client, out| {
        let route = client.call(&methods::SET_COUNTRY_ROUTE, &request)?;
        show(&args.write.common.output, route.json(), out, |_| {
            rows(ROUTES, std::slice::from_ref(&*route))
        })
    })
}

fn delete(args: &RouteDeleteArgs, out: &mut dyn Write) -> Result<(), CliError> {
    args.write.change(out, |client, out| {
        args.countries.iter().try_for_each(|country| {
            let request = DeleteCountryRouteRequest {
                country: country.clone(),
            };
            let route = client.call(&methods::DELETE_COUNTRY_ROUTE, &request)?;
            show_item(&args.write.common.output, route.json(), out, |_| {
                format!("deleted the route for {country}\n")
            })
        })
    })
}

/// Shows the chosen gateway or the refusal, then tables of the call's attempts, of its parts and of the gateways that were
/// considered.
fn explain(args: &PlacementArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ExplainPlacementRequest {
        country: args.country.clone(),
        region: args.region.clone(),
        call_id: args.call.clone(),
        trunk_id: Named::CARRIER.id(&args.common.connection, &args.trunk)?,
        rule_id: Named::RULE.id(&args.common.connection, &args.rule)?,
        agent_name: args.agent.clone(),
        to: args.to.clone(),
        from: args.from.clone(),
    };
    let placement =
        Client::new(&args.common.connection)?.call(&methods::EXPLAIN_PLACEMENT, &request)?;
    show(&args.common.output, placement.json(), out, |_| {
        let mut outcome = record(&placement.json_without(&["attempts", "considered", "parts"]));
        if !request.trunk_id.is_empty() && !placement.attempts.is_empty() {
            outcome = format!("{outcome}\n{}", rows(ATTEMPTS, &placement.attempts));
        }
        let considered = rows(CONSIDERED, &placement.considered);
        if placement.parts.is_empty() {
            return format!("{outcome}\n{considered}");
        }
        format!("{outcome}\n{}\n{considered}", rows(PARTS, &placement.parts))
    })
}
