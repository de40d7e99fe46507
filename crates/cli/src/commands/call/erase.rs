//! Erases the stored calls of a person.

use std::io::Write;

use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use tandem_wire::admin::{EraseCallsRequest, EraseCallsResponse};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::gaps::Gaps;
use crate::output::show;
use crate::output::table::plain;
use crate::progress::Progress;

/// A response names at most this many calls, even if more were erased.
const MAX_NAMED_CALLS: usize = 10_000;

/// Arguments of `call erase`.
#[derive(Debug, Args)]
pub struct EraseArgs {
    /// The whole number or SIP user, as caller or callee; a leading + does not matter
    #[arg(long, value_parser = NonEmptyStringValueParser::new())]
    number: String,
    #[command(flatten)]
    common: Common,
}

pub(super) fn run(args: &EraseArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    let request = EraseCallsRequest {
        number: args.number.clone(),
        call_ids: Vec::new(),
    };
    let erased = Progress::during("erasing", || client.call(&methods::ERASE_CALLS, &request))?;
    let shown = show(&args.common.output, erased.json(), out, |_| render(&erased));
    // A closed pipe ends a command with success, and must not hide that records are left.
    let gaps = Gaps::new(erased.unreachable_nodes, &erased.problems);
    let Some(causes) = gaps.causes() else {
        return shown;
    };
    Err(CliError::incomplete(
        format!("the erasure is incomplete: {causes}"),
        format!(
            "{}, then repeat `tandem call erase --number {}`",
            gaps.remedy(),
            args.number
        ),
    ))
}

fn render(erased: &EraseCallsResponse) -> String {
    let mut text = String::new();
    for id in &erased.call_ids {
        text += &format!("erased call {}\n", plain(id));
    }
    for id in &erased.recording_ids {
        text += &format!("erased recording {}\n", plain(id));
    }
    for (store, items) in &erased.stores {
        text += &format!("{store}: {items} erased\n");
    }
    text += &summary(erased);
    if !erased.call_ids.is_empty() || !erased.recording_ids.is_empty() {
        text += "Earlier backups still hold this caller: take a new backup, and delete those.\n";
    }
    if erased.live_calls > 0 {
        text += &format!(
            "Not erased: {}. Run the command again after the end.\n",
            count(erased.live_calls as usize, "live call")
        );
    }
    text
}

fn summary(erased: &EraseCallsResponse) -> String {
    if erased.call_ids.is_empty() && erased.recording_ids.is_empty() {
        if !erased.problems.is_empty() {
            return "Erased nothing yet.\n".to_owned();
        }
        return "Erased nothing: no ended call with this whole number was found.\n".to_owned();
    }
    let is_cut = erased.call_ids.len() >= MAX_NAMED_CALLS;
    format!(
        "Erased the records and traces of {}{}, and {}.\n",
        if is_cut { "at least " } else { "" },
        count(erased.call_ids.len(), "call"),
        count(erased.recording_ids.len(), "recording"),
    )
}

fn count(number: usize, noun: &str) -> String {
    let ending = if number == 1 { "" } else { "s" };
    format!("{number} {noun}{ending}")
}
