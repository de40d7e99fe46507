//! The callers, clients and agents in a room.

use std::io::Write;

use clap::{Args, Subcommand};
use serde_json::Value;
use tandem_model::attribute;
use tandem_wire::livekit::{
    ListParticipantsRequest, MoveParticipantRequest, MuteRoomTrackRequest, ParticipantInfo,
    RoomParticipantIdentity, TrackInfo, TrackType, UpdateParticipantRequest,
};

use super::room;
use crate::CliError;
use crate::age::from_unix_seconds;
use crate::args::Common;
use crate::client::{Client, ClientError, Received, field, methods};
use crate::input::pair;
use crate::output::show;
use crate::output::table::{Cell, Column, record};
use crate::view::View;

const COLUMNS: &[Column<Received<ParticipantInfo>>] = &[
    ("IDENTITY", |info| Cell::text(&info.identity)),
    ("NAME", |info| Cell::text(&info.name)),
    ("KIND", |info| {
        Cell::text(&field!(info.kind).name().to_lowercase())
    }),
    ("STATE", |info| {
        Cell::text(&field!(info.state).name().to_lowercase())
    }),
    ("TRACKS", |info| Cell::text(&track_labels(info))),
    ("CALL", |info| {
        Cell::text(&info.attributes.get(attribute::CALL_ID))
    }),
    ("JOINED", |info| {
        Cell::time(&from_unix_seconds(info.joined_at))
    }),
];
const WIDE: &[Column<Received<ParticipantInfo>>] = &[
    ("ID", |info| Cell::text(&info.sid)),
    ("METADATA", |info| Cell::text(&info.metadata)),
    ("ATTRIBUTES", |info| Cell::text(&info.attributes)),
];

/// Commands for participants.
#[derive(Debug, Subcommand)]
pub enum ParticipantCommand {
    /// List the participants of a room
    #[command(alias = "ls")]
    List {
        /// Name of the room
        #[arg(value_name = "ROOM", required_unless_present = "room")]
        name: Option<String>,
        /// The same as an option
        #[arg(short, long, conflicts_with = "name")]
        room: Option<String>,
        #[command(flatten)]
        view: View,
    },
    /// Show one participant with its attributes and tracks
    #[command(alias = "show")]
    Get {
        #[command(flatten)]
        participant: Participant,
        #[command(flatten)]
        view: View,
    },
    /// Change name, metadata or attributes
    #[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
    Update {
        /// New name
        #[arg(long, group = "change")]
        name: Option<String>,
        /// Any text, for your application
        #[arg(long, value_name = "TEXT", group = "change")]
        metadata: Option<String>,
        /// Attribute to set, or to remove if its value is empty; repeat for several
        #[arg(long, value_name = "NAME=VALUE", value_parser = pair, group = "change")]
        attribute: Vec<(String, String)>,
        #[command(flatten)]
        target: Target,
    },
    /// Mute the audio of a participant
    Mute(Target),
    /// Let the room hear a muted participant again
    Unmute(Target),
    /// Move a participant to another room
    Move {
        /// The new room
        #[arg(long, alias = "destination-room", value_name = "ROOM")]
        to: String,
        #[command(flatten)]
        target: Target,
    },
    /// Remove a participant; this ends its call
    #[command(alias = "delete")]
    Remove(Target),
}

/// Names one participant.
#[derive(Debug, Args)]
pub struct Participant {
    /// Identity of the participant
    identity: String,
    /// Its room
    #[arg(short, long)]
    room: String,
}

/// The participant that a command changes.
#[derive(Debug, Args)]
pub struct Target {
    #[command(flatten)]
    participant: Participant,
    #[command(flatten)]
    common: Common,
}

impl Participant {
    fn client(&self, common: &Common) -> Result<Client, ClientError> {
        Client::for_room(&common.connection, &self.room)
    }

    fn to_wire(&self) -> RoomParticipantIdentity {
        RoomParticipantIdentity {
            room: self.room.clone(),
            identity: self.identity.clone(),
            ..RoomParticipantIdentity::default()
        }
    }

    fn get(&self, common: &Common) -> Result<Received<ParticipantInfo>, CliError> {
        Ok(self
            .client(common)?
            .call(&methods::GET_PARTICIPANT, &self.to_wire())?)
    }
}

impl Target {
    fn client(&self) -> Result<Client, ClientError> {
        self.participant.client(&self.common)
    }

    /// Shows a response. For people, `done` says what happened.
    fn show(&self, done: &str, response: &Value, out: &mut dyn Write) -> Result<(), CliError> {
        show(&self.common.output, response, out, |_| {
            format!("{done} {}\n", self.participant.identity)
        })
    }

    /// Mutes or unmutes each audio track, and returns these tracks.
    fn set_muted(&self, muted: bool) -> Result<Value, CliError> {
        let info = self.participant.get(&self.common)?;
        let mut tracks = Vec::new();
        for track in field!(info.tracks).into_items() {
            // By name, because an unknown type would decode as audio.
            if field!(track.r#type).name() != TrackType::Audio.as_str_name() {
                continue;
            }
            let request = MuteRoomTrackRequest {
                room: self.participant.room.clone(),
                identity: self.participant.identity.clone(),
                track_sid: track.sid.clone(),
                muted,
            };
            let response = self
                .client()?
                .call(&methods::MUTE_PUBLISHED_TRACK, &request)?;
            tracks.push(field!(response.track));
        }
        if tracks.is_empty() {
            let problem = format!("{} publishes no audio", self.participant.identity);
            return Err(CliError::new(
                problem,
                "try again when `tandem participant list` shows its track",
            ));
        }
        Ok(Received::list("tracks", tracks).into_json())
    }

    fn move_to(&self, destination: &str, out: &mut dyn Write) -> Result<(), CliError> {
        let Participant { identity, room } = &self.participant;
        let request = MoveParticipantRequest {
            room: room.clone(),
            identity: identity.clone(),
            destination_room: destination.to_owned(),
        };
        let response = Client::for_rooms(&self.common.connection, room, destination)?
            .call(&methods::MOVE_PARTICIPANT, &request)?;
        self.show("moved", response.json(), out)
    }
}

pub(crate) fn run(command: &ParticipantCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        ParticipantCommand::List { name, room, view } => list(
            name.as_deref().or(room.as_deref()).unwrap_or_default(),
            view,
            out,
        ),
        ParticipantCommand::Get { participant, view } => view.show_with(
            || participant.get(&view.common),
            out,
            |_, info| record(info.json()),
        ),
        ParticipantCommand::Update {
            name,
            metadata,
            attribute,
            target,
        } => {
            let request = UpdateParticipantRequest {
                room: target.participant.room.clone(),
                identity: target.participant.identity.clone(),
                name: name.clone().unwrap_or_default(),
                metadata: metadata.clone().unwrap_or_default(),
                attributes: attribute.iter().cloned().collect(),
                permission: None,
            };
            let info = target
                .client()?
                .call(&methods::UPDATE_PARTICIPANT, &request)?;
            target.show("updated", info.json(), out)
        }
        ParticipantCommand::Mute(target) => target.show("muted", &target.set_muted(true)?, out),
        ParticipantCommand::Unmute(target) => {
            target.show("unmuted", &target.set_muted(false)?, out)
        }
        ParticipantCommand::Move { to, target } => target.move_to(to, out),
        ParticipantCommand::Remove(target) => {
            let response = target
                .client()?
                .call(&methods::REMOVE_PARTICIPANT, &target.participant.to_wire())?;
            target.show("removed", response.json(), out)
        }
    }
}

fn list(name: &str, view: &View, out: &mut dyn Write) -> Result<(), CliError> {
    // The API lists an unknown room as empty, which would hide a typing error. A watched room may open later.
    if !view.watch {
        room::get(view, name)?;
    }
    let request = ListParticipantsRequest {
        room: name.to_owned(),
    };
    let fetch = || {
        let client = Client::for_room(&view.common.connection, name)?;
        Ok(client.call(&methods::LIST_PARTICIPANTS, &request)?)
    };
    view.show_with(fetch, out, |output, list| {
        output.table(COLUMNS, WIDE, &field!(list.participants).into_items())
    })
}

fn track_labels(info: &Received<ParticipantInfo>) -> Vec<String> {
    let label = |track: &Received<TrackInfo>| {
        let suffix = if track.muted { " (muted)" } else { "" };
        field!(track.r#type).name().to_lowercase() + suffix
    };
    field!(info.tracks).into_items().iter().map(label).collect()
}
