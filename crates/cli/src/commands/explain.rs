//! `tandem explain`.

use std::io::Write;
use std::net::IpAddr;

use serde_json::{Map, Value, json};

use crate::Fault;
use crate::args::Common;
use crate::client::Client;
use crate::files::draft_args::DraftArgs;
use crate::output::show;
use crate::output::table::{items, plain, record, rows};
use crate::style::Style;

/// The options that describe the call of a dry run.
const DRY_RUN: [&str; 9] = [
    "account",
    "from",
    "to",
    "source",
    "header",
    "pin",
    "authenticated",
    "revision",
    "files",
];

/// A recorded call, or a hypothetical inbound call.
#[derive(Clone, Debug, clap::Args)]
pub struct ExplainArgs {
    /// Id or Call-ID of a live or past call
    #[arg(long, value_name = "ID", conflicts_with_all = DRY_RUN)]
    call: Option<String>,
    /// Calling number: the user part of From
    #[arg(long, value_name = "NUMBER", required_unless_present_any = ["call", "account"])]
    from: Option<String>,
    /// SIP account that calls, in place of --from
    #[arg(long, value_name = "USER", conflicts_with = "from")]
    account: Option<String>,
    /// Called number: the user part of To
    #[arg(long, value_name = "NUMBER", required_unless_present = "call")]
    to: Option<String>,
    /// Source address of the call
    #[arg(long, value_name = "IP", required_unless_present = "call")]
    source: Option<IpAddr>,
    /// Header of the INVITE; repeat for several
    #[arg(long, value_name = "NAME: VALUE")]
    header: Vec<String>,
    /// PIN that the caller enters
    #[arg(long)]
    pin: Option<String>,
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

pub(crate) fn run(args: &ExplainArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let mut request = json!({
        "call_id": args.call,
        "from": args.from,
        "account": args.account,
        "to": args.to,
        "source": args.source,
        "headers": headers(&args.header)?,
        "pin": args.pin,
        "authenticated": args.authenticated,
        "revision": args.revision,
    });
    if let Some(fields) = request.as_object_mut() {
        fields.retain(|_, value| !value.is_null());
    }
    let client = Client::new(&args.common.connection)?;
    let answer = args.draft.call(&client, "Explain", request)?;
    show(&args.common.output, &answer, out, render)
}

fn headers(given: &[String]) -> Result<Map<String, Value>, Fault> {
    let mut headers = Map::new();
    for header in given {
        let Some((name, value)) = header.split_once(':') else {
            let text = format!("{header:?} is not a header: write \"Name: value\"");
            return Err(Fault::Input(text));
        };
        headers.insert(name.trim().to_owned(), value.trim().into());
    }
    Ok(headers)
}

/// Renders the facts, cause and remedy, then the trunks and rules that were considered.
pub(crate) fn render(answer: &Value) -> String {
    let mut facts = answer.clone();
    let [cause, remedy, considered, left_out] =
        ["cause", "remedy", "considered", "candidates_left_out"]
            .map(|key| facts.get_mut(key).map(Value::take).unwrap_or_default());
    let mut text = record(&facts);
    for (title, sentences) in [("Cause", plain(&cause)), ("Remedy", plain(&remedy))] {
        if !sentences.is_empty() {
            text += &format!(
                "\n{}\n  {}\n",
                Style::Bold.paint(title),
                sentences.replace(". ", ".\n  ")
            );
        }
    }
    if !items(&considered).is_empty() {
        text += &format!("\n{}", candidates(items(&considered)));
    }
    if let Some(count @ 1..) = left_out.as_u64() {
        text += &format!("… and {count} more trunks and rules\n");
    }
    text
}

/// A table with the failed predicates under each row, because cells would cut them.
fn candidates(considered: &[Value]) -> String {
    let columns = [
        ("CONSIDERED", "kind"),
        ("ID", "id"),
        ("OUTCOME", "outcome"),
        ("NAME", "name"),
    ];
    let table = rows(&columns, considered);
    let mut lines = table.split_inclusive('\n');
    let mut text = lines.next().unwrap_or_default().to_owned();
    for (row, candidate) in lines.zip(considered) {
        text += row;
        for detail in plain(&candidate["detail"]).split_terminator("; ") {
            text += &format!("  - {detail}\n");
        }
    }
    text
}
