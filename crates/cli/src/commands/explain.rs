//! `tandem explain`: why a call was routed or rejected, or how a hypothetical call would be.

use std::collections::BTreeMap;
use std::io::Write;
use std::net::IpAddr;

use jiff::Timestamp;
use tandem_wire::admin::{Candidate, ExplainRequest, ExplainResponse};

use super::call_path::{destination, hop_table, link_table, targets};
use crate::CliError;
use crate::age::{parse_instant, to_timestamp};
use crate::args::Common;
use crate::client::{Client, Received, methods, to_json};
use crate::files::draft_args::DraftArgs;
use crate::output::show;
use crate::output::table::{Cell, Column, plain, record, rows};
use crate::style::Style;

const CANDIDATES: &[Column<Candidate>] = &[
    ("CONSIDERED", |candidate| Cell::text(&candidate.kind)),
    ("ID", |candidate| Cell::text(&candidate.id)),
    ("OUTCOME", |candidate| Cell::text(&candidate.outcome)),
    ("NAME", |candidate| Cell::text(&candidate.name)),
];

/// The fields that follow the facts, in a form of their own.
pub(super) const SHOWN_APART: [&str; 7] = [
    "attempts",
    "path",
    "links",
    "cause",
    "remedy",
    "considered",
    "candidates_left_out",
];

/// The options that describe the call of a dry run.
const DRY_RUN: [&str; 13] = [
    "request_uri",
    "account",
    "from",
    "to",
    "source",
    "header",
    "pin",
    "at",
    "keys",
    "region",
    "authenticated",
    "revision",
    "files",
];

/// A recorded call, or a hypothetical inbound call.
#[derive(Clone, Debug, clap::Args)]
pub struct ExplainArgs {
    /// Id or Call-ID of a live or past call
    #[arg(group = "recorded", conflicts_with_all = DRY_RUN)]
    id: Option<String>,
    /// The same as the argument ID
    #[arg(long, value_name = "ID", group = "recorded", conflicts_with_all = DRY_RUN)]
    call: Option<String>,
    /// Calling number: the user part of From
    #[arg(long, value_name = "NUMBER", required_unless_present_any = ["id", "call", "account"])]
    from: Option<String>,
    /// SIP account that calls, in place of --from
    #[arg(long, value_name = "USER", conflicts_with = "from")]
    account: Option<String>,
    /// Called number: the user part of To
    #[arg(long, value_name = "NUMBER", required_unless_present_any = ["id", "call"])]
    to: Option<String>,
    /// Request-URI or its user part; counts where --to matches nothing
    #[arg(long, value_name = "NUMBER")]
    request_uri: Option<String>,
    /// Source address of the call
    #[arg(long, value_name = "IP", required_unless_present_any = ["id", "call"])]
    source: Option<IpAddr>,
    /// Header of the INVITE; repeat for several
    #[arg(long, value_name = "NAME: VALUE")]
    header: Vec<String>,
    /// PIN that the caller enters
    #[arg(long)]
    pin: Option<String>,
    /// Time of the call, for opening hours, such as "2027-03-29 09:00 Europe/Berlin" or RFC 3339; UTC without a zone [default: now]
    #[arg(long, value_name = "TIME", value_parser = parse_instant)]
    at: Option<Timestamp>,
    /// Keys that the caller presses, one for each menu, such as 21
    #[arg(long)]
    keys: Option<String>,
    /// Region of the gateway that gets the call, for splits [default: that of the node which answers]
    #[arg(long)]
    region: Option<String>,
    /// Assume that the caller has sent the trunk's credentials
    #[arg(long)]
    authenticated: bool,
    /// Use the trunks and rules of a past revision
    #[arg(long)]
    revision: Option<u64>,
    #[command(flatten)]
    draft: DraftArgs,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &ExplainArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ExplainRequest {
        call_id: args
            .id
            .as_ref()
            .or(args.call.as_ref())
            .cloned()
            .unwrap_or_default(),
        from: args.from.clone().unwrap_or_default(),
        account: args.account.clone().unwrap_or_default(),
        to: args.to.clone().unwrap_or_default(),
        request_uri: args.request_uri.clone().unwrap_or_default(),
        source: args.source.map(|ip| ip.to_string()).unwrap_or_default(),
        headers: headers(&args.header)?,
        pin: args.pin.clone(),
        at: args.at.map(to_timestamp),
        keys: args.keys.clone().unwrap_or_default(),
        region: args.region.clone().unwrap_or_default(),
        authenticated: args.authenticated,
        revision: args.revision,
        draft: None,
    };
    let client = Client::new(&args.common.connection)?;
    let response = args
        .draft
        .call(&client, &methods::EXPLAIN, to_json(&request))?;
    show(&args.common.output, response.json(), out, |_| {
        render(&response)
    })
}

fn headers(given: &[String]) -> Result<BTreeMap<String, String>, CliError> {
    let mut headers = BTreeMap::<String, String>::new();
    for header in given {
        let Some((name, value)) = header.split_once(':') else {
            let text = format!("{header:?} is not a header: write \"Name: value\"");
            return Err(CliError::Input(text));
        };
        // A repeated field equals one field with a list of values (RFC 3261 §7.3.1).
        let values = headers.entry(name.trim().to_owned()).or_default();
        if !values.is_empty() {
            values.push_str(", ");
        }
        values.push_str(value.trim());
    }
    Ok(headers)
}

/// Renders the facts, the path, cause and remedy, then the trunks and rules that were considered.
pub(crate) fn render(response: &Received<ExplainResponse>) -> String {
    let mut facts = response.json_without(&SHOWN_APART);
    if let Some((shown, now)) = facts.pointer_mut("/now/path").zip(response.now.as_ref()) {
        *shown = targets(&now.path).into();
    }
    if let Some((shown, now)) = facts
        .pointer_mut("/now/destination")
        .zip(response.now.as_ref())
    {
        *shown = destination(now.destination.as_ref()).into();
    }
    let mut text = record(&facts);
    text += &hop_table(&response.path);
    text += &link_table(&response.links);
    if !response.attempts.is_empty() {
        text += &format!("\n{}", rows(super::region::ATTEMPTS, &response.attempts));
    }
    text += &reasons(&response.cause, &response.remedy, &response.considered);
    if response.candidates_left_out > 0 {
        text += &format!(
            "… and {} more trunks and rules\n",
            response.candidates_left_out
        );
    }
    text
}

/// Renders cause and remedy, then the trunks and rules that were considered.
pub(super) fn reasons(cause: &str, remedy: &str, considered: &[Candidate]) -> String {
    let mut text = String::new();
    for (title, sentences) in [("Cause", plain(cause)), ("Remedy", plain(remedy))] {
        if !sentences.is_empty() {
            text += &format!(
                "\n{}\n  {}\n",
                Style::Bold.paint(title),
                sentences.replace(". ", ".\n  ")
            );
        }
    }
    if !considered.is_empty() {
        text += &format!("\n{}", candidates(considered));
    }
    text
}

/// A table with the failed predicates under each row, because cells would cut them.
fn candidates(considered: &[Candidate]) -> String {
    let table = rows(CANDIDATES, considered);
    let mut lines = table.split_inclusive('\n');
    let mut text = lines.next().unwrap_or_default().to_owned();
    for (row, candidate) in lines.zip(considered) {
        text += row;
        for detail in plain(&candidate.detail).split_terminator("; ") {
            text += &format!("  - {detail}\n");
        }
    }
    text
}
