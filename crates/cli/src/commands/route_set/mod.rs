//! Route sets, which spread outbound calls over several trunks.

mod options;
mod tables;

use std::io::Write;

use clap::{Args, Subcommand};
use tandem_wire::admin::{
    CreateRouteSetRequest, DeleteRouteSetRequest, ExplainRouteSetRequest, GetRouteSetRequest,
    ListRouteSetsRequest, RouteSet, UpdateRouteSetRequest,
};

use self::options::{RouteSetOptions, TargetOption};
use self::tables::{SETS, SETS_WIDE, describe, describe_choices};
use super::region::ATTEMPTS;
use crate::CliError;
use crate::client::methods;
use crate::guard::RoutingArgs;
use crate::names::{NameOrId, Named};
use crate::output::created::created;
use crate::output::table::rows;
use crate::output::{show, show_item};
use crate::view::View;

/// Commands for route sets.
#[derive(Debug, Subcommand)]
pub enum RouteSetCommand {
    /// Create one; calls name it in place of an outbound trunk
    Create {
        /// A label for people, which other commands accept in place of the id
        name: String,
        #[command(flatten)]
        options: RouteSetOptions,
        #[command(flatten)]
        write: RoutingArgs,
    },
    /// List all
    #[command(alias = "ls")]
    List(View),
    /// Show one, with its routes
    #[command(alias = "show")]
    Get {
        /// Its name or id
        set: NameOrId,
        #[command(flatten)]
        view: View,
    },
    /// Add, change or remove targets, and keep the others
    Update(UpdateArgs),
    /// Delete one or several; refused while another object names them
    Delete {
        /// Their names or ids
        #[arg(value_name = "SET", required = true)]
        sets: Vec<NameOrId>,
        #[command(flatten)]
        write: RoutingArgs,
    },
    /// Show the trunks that a call to a number would try, without placing it
    Explain {
        /// Its name or id
        set: NameOrId,
        /// The called number
        #[arg(long, value_name = "NUMBER")]
        to: String,
        #[command(flatten)]
        view: View,
    },
}

/// Arguments of `route-set update`.
#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// Its name or id
    set: NameOrId,
    /// Another name
    #[arg(long)]
    name: Option<String>,
    /// Remove a target from all routes, or from the route with that prefix. Repeatable
    #[arg(long, value_name = "TRUNK[,prefix=+49]", value_parser = TargetOption::parse)]
    remove: Vec<TargetOption>,
    #[command(flatten)]
    options: RouteSetOptions,
    #[command(flatten)]
    write: RoutingArgs,
}

pub(crate) fn run(command: &RouteSetCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        RouteSetCommand::Create {
            name,
            options,
            write,
        } => create(name, options, write, out),
        RouteSetCommand::List(view) => view.show(
            &methods::LIST_ROUTE_SETS,
            &ListRouteSetsRequest::default(),
            out,
            |output, list| output.table(SETS, SETS_WIDE, &list.items),
        ),
        RouteSetCommand::Get { set, view } => get(set, view, out),
        RouteSetCommand::Update(args) => update(args, out),
        RouteSetCommand::Delete { sets, write } => delete(sets, write, out),
        RouteSetCommand::Explain { set, to, view } => explain(set, to, view, out),
    }
}

fn create(
    name: &str,
    options: &RouteSetOptions,
    write: &RoutingArgs,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let mut set = RouteSet {
        name: name.to_owned(),
        ..RouteSet::default()
    };
    options.apply_to(&mut set, &write.common.connection)?;
    let request = CreateRouteSetRequest {
        route_set: Some(set),
    };
    write.change(out, |client, out| {
        let set = client.call(&methods::CREATE_ROUTE_SET, &request)?;
        show(&write.common.output, set.json(), out, |set| {
            created(set, "id")
        })
    })
}

fn get(name: &NameOrId, view: &View, out: &mut dyn Write) -> Result<(), CliError> {
    let route_set_id = Named::ROUTE_SET.id(&view.common.connection, name)?;
    let request = GetRouteSetRequest { route_set_id };
    view.show(&methods::GET_ROUTE_SET, &request, out, |_, set| {
        describe(set)
    })
}

fn update(args: &UpdateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let connection = &args.write.common.connection;
    let client = args.write.client()?;
    let route_set_id = Named::ROUTE_SET.id(connection, &args.set)?;
    let request = GetRouteSetRequest { route_set_id };
    let mut set = client
        .call(&methods::GET_ROUTE_SET, &request)?
        .into_message();
    for target in &args.remove {
        target.resolved(connection)?.remove_from(&mut set)?;
    }
    args.options.apply_to(&mut set, connection)?;
    if let Some(name) = &args.name {
        set.name.clone_from(name);
    }
    let request = UpdateRouteSetRequest {
        route_set_id: request.route_set_id,
        replace: Some(set),
    };
    args.write.change(out, |client, out| {
        let set = client.call(&methods::UPDATE_ROUTE_SET, &request)?;
        show(&args.write.common.output, set.json(), out, |_| {
            describe(&set)
        })
    })
}

fn delete(names: &[NameOrId], write: &RoutingArgs, out: &mut dyn Write) -> Result<(), CliError> {
    // All names are looked up first, so that a wrong one deletes nothing.
    let ids = Named::ROUTE_SET.ids(&write.common.connection, names)?;
    write.change(out, |client, out| {
        ids.into_iter().try_for_each(|route_set_id| {
            let request = DeleteRouteSetRequest { route_set_id };
            let set = client.call(&methods::DELETE_ROUTE_SET, &request)?;
            show_item(&write.common.output, set.json(), out, |_| {
                format!("deleted {}\n", request.route_set_id)
            })
        })
    })
}

fn explain(name: &NameOrId, to: &str, view: &View, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ExplainRouteSetRequest {
        route_set_id: Named::ROUTE_SET.id(&view.common.connection, name)?,
        to: to.to_owned(),
    };
    view.show(&methods::EXPLAIN_ROUTE_SET, &request, out, |_, response| {
        let choices = describe_choices(&response.choices);
        if response.attempts.is_empty() {
            return choices;
        }
        format!("{choices}\n{}", rows(ATTEMPTS, &response.attempts))
    })
}
