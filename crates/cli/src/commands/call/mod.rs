//! Calls at all nodes.

mod create;
mod csv_columns;
mod cursor_file;
mod details;
mod erase;
mod export;
mod feed;
mod filter;
mod list;
mod move_call;
mod quality;
mod sensitive_input;
mod trace;
mod watch;

use std::io::Write;

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Subcommand};
use serde_json::json;
use tandem_model::{CallId, WaitPolicy, attribute};
use tandem_wire::admin::{GetCallRequest, HangUpCallRequest};
use tandem_wire::livekit::UpdateParticipantRequest;

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::input::from_options;
use crate::output::table::record;
use crate::output::{show, show_item};
use crate::progress::Progress;
use crate::view::View;

/// Commands for calls.
#[derive(Debug, Subcommand)]
pub enum CallCommand {
    /// Search the call records (CDRs) of all nodes, latest first; export or follow them
    #[command(alias = "ls")]
    List(Box<list::ListArgs>),
    /// Show the record (CDR) of a call: parties, routing, attempts, transfers and audio quality
    #[command(alias = "get")]
    Show {
        /// Id of the call
        id: String,
        #[command(flatten)]
        view: View,
    },
    /// Place a call from options, a file, or both
    Create(Box<create::CreateArgs>),
    /// Transfer a call to another SIP or telephone URI
    Transfer(TransferArgs),
    /// Put a call on hold: its peer hears music, and nobody hears the peer
    Hold {
        /// Id of the call
        id: String,
        /// Name of a sound of the nodes' configuration
        #[arg(long, value_name = "SOUND", default_value = WaitPolicy::BUILT_IN_SOUND, value_parser = NonEmptyStringValueParser::new())]
        music: String,
        #[command(flatten)]
        common: Common,
    },
    /// Take a call back from hold
    Unhold {
        /// Id of the call
        id: String,
        #[command(flatten)]
        common: Common,
    },
    /// Keep the voice and the DTMF digits of a call from its room, as for the number of a card
    #[command(subcommand)]
    SensitiveInput(sensitive_input::SensitiveInputCommand),
    /// Move a live call to another gateway, to test whether its carrier follows a failover
    ///
    /// Use a test call, and keep talking: a call whose audio does not follow is lost. The exit code is 0 only if both
    /// signalling and audio have followed.
    Move(move_call::MoveArgs),
    /// End calls, answered or not
    #[command(visible_alias = "end")]
    Hangup {
        /// Ids of the calls
        #[arg(value_name = "ID", required = true)]
        ids: Vec<String>,
        #[command(flatten)]
        common: Common,
    },
    /// Remove the records, traces and recordings of a number's ended calls, for good
    Erase(erase::EraseArgs),
    /// Show the SIP messages, media events and application timeline of a call
    Trace(trace::TraceArgs),
    /// Print the events of the calls of all nodes as they happen
    Watch(watch::WatchArgs),
    /// Print the calls that have ended, been corrected or been erased since the last run, as for billing
    ///
    /// Each call comes at least once, and its latest line replaces the earlier ones. The position is stored after the
    /// calls are printed, and works at any node. The exit code is 4 if a database fails or records are lost.
    Feed(feed::FeedArgs),
}

/// Arguments of `call transfer`.
#[derive(Debug, Args)]
pub struct TransferArgs {
    /// Room of the participant
    #[arg(long)]
    room: String,
    /// Identity of the participant
    #[arg(long)]
    identity: String,
    /// Transfer target: a sip:, sips: or tel: URI
    #[arg(long)]
    to: String,
    /// How long the target may ring, such as 30s
    #[arg(long)]
    ringing_timeout: Option<String>,
    /// Play a ringing tone to the transferred party
    #[arg(long)]
    play_dialtone: bool,
    /// Connection and output options.
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(command: &CallCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        CallCommand::List(args) => list::run(args, out),
        CallCommand::Show { id, view } => {
            let request = GetCallRequest {
                call_id: id.clone(),
            };
            view.show(&methods::GET_CALL, &request, out, |_, call| {
                details::render(call)
            })
        }
        CallCommand::Create(args) => create::run(args, out),
        CallCommand::Transfer(args) => transfer(args, out),
        CallCommand::Hold { id, music, common } => set_hold(id, Some(music), common, out),
        CallCommand::Unhold { id, common } => set_hold(id, None, common, out),
        CallCommand::SensitiveInput(command) => sensitive_input::run(command, out),
        CallCommand::Move(args) => move_call::run(args, out),
        CallCommand::Erase(args) => erase::run(args, out),
        CallCommand::Hangup { ids, common } => hang_up(ids, common, out),
        CallCommand::Trace(args) => trace::run(args, out),
        CallCommand::Feed(args) => feed::run(args, out),
        CallCommand::Watch(args) => watch::run(args, out),
    }
}

fn transfer(args: &TransferArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::for_room(&args.common.connection, &args.room)?;
    // Checked against the schema, which converts a timeout such as 1m, and names the field of a wrong one.
    let options = json!({
        "room_name": args.room, "participant_identity": args.identity, "transfer_to": args.to,
        "play_dialtone": args.play_dialtone, "ringing_timeout": args.ringing_timeout,
    });
    let request = from_options(&options, "livekit.TransferSIPParticipantRequest")?.into();
    let answer = Progress::during("transferring", || {
        client.call_with_json(&methods::TRANSFER_SIP_PARTICIPANT, &request)
    })?;
    show(&args.common.output, answer.json(), out, record)?;
    if answer.json()["status"] == "STS_TRANSFER_FAILED" {
        return Err(CliError::new(
            "the call ended while the transfer target was ringing",
            "call the party back, if it still needs help",
        ));
    }
    Ok(())
}

/// `music` is `None` to end the hold.
fn set_hold(
    id: &str,
    music: Option<&str>,
    common: &Common,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = GetCallRequest {
        call_id: id.to_owned(),
    };
    let call = Client::new(&common.connection)?.call(&methods::GET_CALL, &request)?;
    // The room may have another call with the same identity by now.
    if call.state == "ended" || call.room_name.is_empty() {
        return Err(CliError::Input(format!(
            "the call {id} is in no room: see tandem call list --state live"
        )));
    }
    // The API has no method for hold. An attribute of the participant names the music, and an empty one ends the hold.
    let request = UpdateParticipantRequest {
        room: call.room_name.clone(),
        identity: call.participant_identity.clone(),
        attributes: [(
            attribute::HOLD.to_owned(),
            music.unwrap_or_default().to_owned(),
        )]
        .into(),
        ..UpdateParticipantRequest::default()
    };
    // The operator finds the calls of all projects, and another project may have a room with the same name.
    let project = CallId::project_of(&call.call_id);
    let participant = Client::for_room(&common.connection, &call.room_name)?
        .with_header("tandem-project", project.to_string())
        .call(&methods::UPDATE_PARTICIPANT, &request)?;
    let done = if music.is_some() {
        "on hold:"
    } else {
        "back from hold:"
    };
    show_item(&common.output, participant.json(), out, |_| {
        format!("{done} {id}\n")
    })
}

fn hang_up(ids: &[String], common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&common.connection)?;
    ids.iter().try_for_each(|id| {
        let request = HangUpCallRequest {
            call_id: id.clone(),
        };
        let response = client.call(&methods::HANG_UP_CALL, &request)?;
        let done = if response.was_live {
            "ended"
        } else {
            "already ended:"
        };
        // The response does not name its call, and there is one for each id.
        let mut answer = response.into_json();
        answer["call_id"] = id.as_str().into();
        show_item(&common.output, &answer, out, |_| format!("{done} {id}\n"))
    })
}
