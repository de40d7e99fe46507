//! Rooms of all nodes.

use std::io::Write;
use std::time::Duration;

use clap::{Args, Subcommand};
use tandem_wire::livekit::{
    CreateRoomRequest, DeleteRoomRequest, ListRoomsRequest, Room, RoomAgentDispatch,
    UpdateRoomMetadataRequest,
};

use crate::CliError;
use crate::age::{from_unix_seconds, parse_duration};
use crate::args::Common;
use crate::client::{Client, Received, field, methods, to_json};
use crate::output::table::{Cell, Column, record};
use crate::output::{Output, show, show_item};
use crate::view::View;

const COLUMNS: &[Column<Room>] = &[
    ("NAME", |room| Cell::text(&room.name)),
    ("PARTICIPANTS", |room| Cell::text(&room.num_participants)),
    ("PUBLISHERS", |room| Cell::text(&room.num_publishers)),
    ("RECORDING", |room| Cell::text(&room.active_recording)),
    ("CREATED", |room| {
        Cell::time(&from_unix_seconds(room.creation_time))
    }),
];
const WIDE: &[Column<Room>] = &[
    ("ID", |room| Cell::text(&room.sid)),
    ("MAX PARTICIPANTS", |room| {
        Cell::text(&room.max_participants)
    }),
    ("METADATA", |room| Cell::text(&room.metadata)),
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
    /// Reject further participants
    #[arg(long, value_name = "COUNT")]
    max_participants: Option<u32>,
    /// Close the room if nobody joins within this time, such as 10m
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    empty_timeout: Option<u32>,
    /// Close the room this long after the last participant has left
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    departure_timeout: Option<u32>,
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
fn seconds(text: &str) -> Result<u32, String> {
    let duration = text
        .parse()
        .map(Duration::from_secs)
        .or_else(|_| parse_duration(text))?;
    u32::try_from(duration.as_secs()).map_err(|_| format!("write at most {} seconds", u32::MAX))
}

pub(crate) fn run(command: &RoomCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        RoomCommand::List { names, view } => {
            let request = ListRoomsRequest {
                names: names.clone(),
            };
            view.show(&methods::LIST_ROOMS, &request, out, |output, list| {
                output.table(COLUMNS, WIDE, &list.rooms)
            })
        }
        RoomCommand::Get { name, view } => {
            view.show_with(|| get(view, name), out, |_, room| record(room.json()))
        }
        RoomCommand::Create(args) => {
            let room = Client::new(&args.common.connection)?
                .call(&methods::CREATE_ROOM, &args.request())?;
            show_room(&args.common.output, &room, out)
        }
        RoomCommand::Update {
            name,
            metadata,
            common,
        } => {
            let request = UpdateRoomMetadataRequest {
                room: name.clone(),
                metadata: metadata.clone(),
            };
            let room = Client::for_room(&common.connection, name)?
                .call(&methods::UPDATE_ROOM_METADATA, &request)?;
            show_room(&common.output, &room, out)
        }
        RoomCommand::Delete { names, common } => names.iter().try_for_each(|name| {
            let request = DeleteRoomRequest { room: name.clone() };
            Client::for_room(&common.connection, name)?.call(&methods::DELETE_ROOM, &request)?;
            // The response is empty, so the request tells a program which room is gone.
            show_item(&common.output, &to_json(&request), out, |_| {
                format!("deleted {name}\n")
            })
        }),
    }
}

impl CreateArgs {
    fn request(&self) -> CreateRoomRequest {
        let dispatch = |name: &String| RoomAgentDispatch {
            agent_name: name.clone(),
            ..RoomAgentDispatch::default()
        };
        CreateRoomRequest {
            name: self.name.clone(),
            max_participants: self.max_participants.unwrap_or_default(),
            metadata: self.metadata.clone().unwrap_or_default(),
            empty_timeout: self.empty_timeout.unwrap_or_default(),
            departure_timeout: self.departure_timeout.unwrap_or_default(),
            agents: self.agent.iter().map(dispatch).collect(),
            ..CreateRoomRequest::default()
        }
    }
}

/// The API has no method for a single room, so this lists by name.
pub(super) fn get(view: &View, name: &str) -> Result<Received<Room>, CliError> {
    let request = ListRoomsRequest {
        names: vec![name.to_owned()],
    };
    let list = view.client()?.call(&methods::LIST_ROOMS, &request)?;
    field!(list.rooms)
        .into_items()
        .into_iter()
        .next()
        .ok_or_else(|| CliError::not_found(format!("no room {name:?} is open"), "tandem room list"))
}

fn show_room(output: &Output, room: &Received<Room>, out: &mut dyn Write) -> Result<(), CliError> {
    show(output, room.json(), out, |_| {
        output.table(COLUMNS, WIDE, std::slice::from_ref(&**room))
    })
}
