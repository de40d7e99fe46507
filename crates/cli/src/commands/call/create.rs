//! Places a call.

use std::io::Write;

use clap::Args;
use serde::Serialize;

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::input::{Fields, from_file, from_options, json_object, map, pair, read, switch};
use crate::names::identify_fields;
use crate::output::created::created;
use crate::output::show;
use crate::progress::Progress;

const REQUEST: &str = "livekit.CreateSIPParticipantRequest";

/// Arguments of `call create`.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// CreateSIPParticipant request in YAML or JSON; - reads standard input
    file: Option<String>,
    #[command(flatten)]
    options: CallOptions,
    #[command(flatten)]
    common: Common,
}

/// Fields of the request. The aliases are the names in `lk sip participant create`.
#[derive(Debug, Args, Serialize)]
struct CallOptions {
    /// Outbound trunk
    #[arg(
        long = "trunk",
        value_name = "NAME|ID",
        required_unless_present = "file"
    )]
    sip_trunk_id: Option<String>,
    /// Number to call
    #[arg(
        long = "to",
        alias = "call",
        value_name = "NUMBER",
        required_unless_present = "file"
    )]
    sip_call_to: Option<String>,
    /// Room that the callee joins
    #[arg(long = "room", value_name = "ROOM", required_unless_present = "file")]
    room_name: Option<String>,
    /// Calling number; by default one of the trunk
    #[arg(long = "from", alias = "number", value_name = "NUMBER")]
    sip_number: Option<String>,
    /// Identity of the callee in the room
    #[arg(long = "identity", value_name = "IDENTITY")]
    participant_identity: Option<String>,
    /// Name of the callee in the room
    #[arg(long = "name", value_name = "NAME")]
    participant_name: Option<String>,
    /// Name that the callee's phone shows
    #[arg(long, value_name = "NAME")]
    display_name: Option<String>,
    /// Header of the INVITE; repeat for several
    #[arg(long = "header", value_name = "NAME:VALUE", value_parser = pair)]
    #[serde(serialize_with = "map")]
    headers: Vec<(String, String)>,
    /// DTMF digits to dial after the answer; w pauses
    #[arg(long, value_name = "DIGITS")]
    dtmf: Option<String>,
    /// Media settings over those of the trunk, such as '{"beep_detection": false}'
    #[arg(long, value_name = "JSON", value_parser = json_object)]
    media: Option<Fields>,
    /// How long the phone may ring, such as 30s
    #[arg(long, alias = "timeout", value_name = "DURATION")]
    ringing_timeout: Option<String>,
    /// Wait for the answer, and fail if there is none
    #[arg(long = "wait")]
    #[serde(serialize_with = "switch")]
    wait_until_answered: bool,
}

pub(super) fn run(args: &CreateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let file = args
        .file
        .as_ref()
        .map(|file| from_file(read(file)?, REQUEST));
    let mut request = file.transpose()?.unwrap_or_default();
    request.extend(from_options(&args.options, REQUEST)?);
    identify_fields(&args.common.connection, &mut request, |_| false)?;
    let client = Client::new(&args.common.connection)?;
    let call = Progress::during("calling", || {
        client.call_with_json(&methods::CREATE_SIP_PARTICIPANT, &request.into())
    })?;
    show(&args.common.output, call.json(), out, |call| {
        created(call, "sip_call_id")
    })
}
