//! Country routes, and the gateway that a call would leave from.

use std::io::Write;

use serde_json::{Value, json};

use crate::args::{RegionCommand, RouteCommand, RouteSetArgs};
use crate::table::{Column, items, record, rows};
use crate::{Client, Fault, show, show_item};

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
