//! Rooms of all nodes.

use std::io::Write;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::Fault;
use crate::age::{from_unix_seconds, parse_duration};
use crate::args::Common;
use crate::client::Client;
use crate::input::agents;
use crate::output::table::{Column, items, record};
use crate::output::{Output, show, show_item};
use crate::view::View;

const LIST: &str = "livekit.RoomService/ListRooms";
const COLUMNS: &[Column] = &[
    ("NAME", "name"),
    ("PARTICIPANTS", "num_participants"),
    ("PUBLISHERS", "num_publishers"),
    ("RECORDING", "active_recording"),
    ("CREATED", "created_at"),
];
const WIDE: &[Column] = &[
    ("ID", "sid"),
    ("MAX PARTICIPANTS", "max_participants"),
    ("METADATA", "metadata"),
];

/// Commands for rooms.
#[derive(Debug, Subcommand)]
pub enum RoomCommand {
    /// List the open rooms
    #[command(alias = "ls")]
    List {
        /// Only rooms with these names
        names: Vec<String>,
        #[command(flatten)]
        view: View,
    },
    /// Show one room
    #[command(alias = "show")]
    Get {
        /// Name of the room
        name: String,
        #[command(flatten)]
        view: View,
    },
    /// Open a room before its first participant joins
    Create(CreateArgs),
    /// Change the metadata of a room
    Update {
        /// Name of the room
        name: String,
        /// Any text, for your application
        #[arg(long, value_name = "TEXT")]
        metadata: String,
        #[command(flatten)]
        common: Common,
    },
    /// Close rooms, and end their calls
    Delete {
        /// Names of the rooms
        #[arg(required = true)]
        names: Vec<String>,
        #[command(flatten)]
        common: Common,
    },
}

/// Arguments of `room create`.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// Name of the room
    name: String,
    /// Refuse further participants
    #[arg(long, value_name = "COUNT")]
    max_participants: Option<u32>,
    /// Close the room if nobody joins within this time, such as 10m
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    empty_timeout: Option<u64>,
    /// Close the room this long after the last participant has left
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    departure_timeout: Option<u64>,
    /// Dispatch this agent to the room; repeat for several
    #[arg(long, value_name = "NAME")]
    agent: Vec<String>,
    /// Any text, for your application
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
    #[command(flatten)]
    common: Common,
}

/// `lk` takes these timeouts as seconds without a unit.
fn seconds(text: &str) -> Result<u64, String> {
    let duration = text
        .parse()
        .map(Duration::from_secs)
        .or_else(|_| parse_duration(text))?;
    Ok(duration.as_secs())
}

pub(crate) fn run(command: &RoomCommand, out: &mut dyn Write) -> Result<(), Fault> {
    let (common, room) = match command {
        RoomCommand::List { names, view } => {
            return view.show(LIST, &json!({ "names": names }), out, |output, list| {
                table(output, items(&list["rooms"]))
            });
        }
        RoomCommand::Get { name, view } => {
            return view.show_with(|| get(view, name), out, |_, room| record(room));
        }
        RoomCommand::Create(args) => {
            let request = json!({
                "name": args.name, "max_participants": args.max_participants, "metadata": args.metadata,
                "empty_timeout": args.empty_timeout, "departure_timeout": args.departure_timeout,
                "agents": agents(&args.agent),
            });
            (&args.common, call(&args.common, "CreateRoom", &request)?)
        }
        RoomCommand::Update {
            name,
            metadata,
            common,
        } => (
            common,
            call(
                common,
                "UpdateRoomMetadata",
                &json!({"room": name, "metadata": metadata}),
            )?,
        ),
        RoomCommand::Delete { names, common } => {
            return names.iter().try_for_each(|name| {
                let request = json!({ "room": name });
                call(common, "DeleteRoom", &request)?;
                show_item(&common.output, &request, out, |_| {
                    format!("deleted {name}\n")
                })
            });
        }
    };
    show(&common.output, &room, out, |room| {
        table(&common.output, std::slice::from_ref(room))
    })
}

pub(crate) fn get(view: &View, name: &str) -> Result<Value, Fault> {
    let list = view.client()?.call(LIST, &json!({ "names": [name] }))?;
    list["rooms"]
        .get(0)
        .cloned()
        .ok_or_else(|| Fault::not_found(format!("no room {name:?} is open"), "room list"))
}

/// Calls a method of the room service, with a token for the rooms that the request names.
pub(crate) fn call(common: &Common, method: &str, request: &Value) -> Result<Value, Fault> {
    let [room, destination] =
        ["room", "destination_room"].map(|key| request[key].as_str().unwrap_or_default());
    let client = Client::for_rooms(&common.connection, room, destination)?;
    Ok(client.call(&format!("livekit.RoomService/{method}"), request)?)
}

fn table(output: &Output, rooms: &[Value]) -> String {
    let mut rooms = rooms.to_vec();
    for room in &mut rooms {
        room["created_at"] = from_unix_seconds(&room["creation_time"]);
    }
    output.table(COLUMNS, WIDE, &rooms)
}
