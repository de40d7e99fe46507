use std::io::Write;

use serde_json::{Value, json};

use super::args::{CallCommand, CallFilter, GetArgs, TransferArgs};
use super::input::read;
use super::table::{Column, record, rows};
use super::{Client, Fault, explain, show, trace};

const COLUMNS: &[Column] = &[
    ("ID", "call_id"),
    ("STATE", "state"),
    ("FROM", "from"),
    ("TO", "to"),
    ("TRUNK", "trunk_id"),
    ("RULE", "rule_id"),
    ("ROOM", "room_name"),
    ("STATUS", "final_status"),
    ("REASON", "reason"),
    ("STARTED", "started_at"),
];

pub(super) fn run(command: &CallCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        CallCommand::List {
            filter,
            limit,
            common,
        } => {
            let which = match filter {
                CallFilter::Live => "live",
                CallFilter::Ended => "ended",
                CallFilter::All => "all",
            };
            let client = Client::new(&common.connection)?;
            let request = json!({ "which": which, "limit": limit });
            let answer = client.call("tandem.admin.v1.Admin/ListCalls", &request)?;
            show(&common.output, &answer, out, table)
        }
        CallCommand::Show(args) => show_call(args, out),
        CallCommand::Create(args) => {
            let request = read(&args.file)?;
            let client = Client::new(&args.common.connection)?;
            let call = client.call_until_answered("livekit.SIP/CreateSIPParticipant", &request)?;
            show(&args.common.output, &call, out, record)
        }
        CallCommand::Transfer(args) => transfer(args, out),
        CallCommand::End(args) => end(args, out),
        CallCommand::Trace(args) => trace::run(args, out),
    }
}

fn transfer(args: &TransferArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let client = Client::for_room(&args.common.connection, &args.room)?;
    let mut request = json!({
        "room_name": args.room, "participant_identity": args.identity, "transfer_to": args.to,
        "play_dialtone": args.play_dialtone,
    });
    if let Some(timeout) = &args.ringing_timeout {
        request["ringing_timeout"] = json!(timeout);
    }
    let answer = client.call_until_answered("livekit.SIP/TransferSIPParticipant", &request)?;
    show(&args.common.output, &answer, out, record)
}

/// Removes the participant from its room, which hangs up the call.
fn end(args: &GetArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let call = record_of(args)?;
    let text = |key: &str| call[key].as_str().unwrap_or_default();
    let (id, room) = (&args.id, text("room_name"));
    if text("state") == "ended" {
        return Err(Fault::Input(format!("call {id} has already ended")));
    }
    if room.is_empty() {
        let text =
            format!("call {id} has not joined a room yet: try again later, or let it time out");
        return Err(Fault::Input(text));
    }
    let client = Client::for_room(&args.common.connection, room)?;
    let participant = json!({ "room": room, "identity": text("participant_identity") });
    let answer = client.call("livekit.RoomService/RemoveParticipant", &participant)?;
    show(&args.common.output, &answer, out, |_| {
        format!("ended {id}\n")
    })
}

fn show_call(args: &GetArgs, out: &mut dyn Write) -> Result<(), Fault> {
    show(&args.common.output, &record_of(args)?, out, explain::render)
}

fn record_of(args: &GetArgs) -> Result<Value, Fault> {
    let client = Client::new(&args.common.connection)?;
    let request = json!({ "call_id": args.id });
    Ok(client.call("tandem.admin.v1.Admin/GetCall", &request)?)
}

pub(super) fn table(answer: &Value) -> String {
    let calls = answer.get("calls").and_then(Value::as_array);
    rows(COLUMNS, calls.map_or(&[], Vec::as_slice))
}
