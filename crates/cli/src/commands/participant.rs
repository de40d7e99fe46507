//! The callers, clients and agents in a room.

use std::io::Write;

use clap::{Args, Subcommand};
use serde_json::{Value, json};

use super::room;
use crate::Fault;
use crate::age::from_unix_seconds;
use crate::args::Common;
use crate::input::pair;
use crate::output::show;
use crate::output::table::{Column, items, plain, record};
use crate::view::View;

const COLUMNS: &[Column] = &[
    ("IDENTITY", "identity"),
    ("NAME", "name"),
    ("KIND", "kind"),
    ("STATE", "state"),
    ("TRACKS", "tracks"),
    ("CALL", "call_id"),
    ("JOINED", "joined_at"),
];
const WIDE: &[Column] = &[
    ("ID", "sid"),
    ("METADATA", "metadata"),
    ("ATTRIBUTES", "attributes"),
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
    fn call(&self, common: &Common, method: &str, mut request: Value) -> Result<Value, Fault> {
        request["room"] = self.room.as_str().into();
        request["identity"] = self.identity.as_str().into();
        room::call(common, method, &request)
    }
}

impl Target {
    fn call(&self, method: &str, request: Value) -> Result<Value, Fault> {
        self.participant.call(&self.common, method, request)
    }

    fn set_muted(&self, muted: bool) -> Result<Value, Fault> {
        let info = self.call("GetParticipant", json!({}))?;
        let mut tracks = Vec::new();
        for track in items(&info["tracks"])
            .iter()
            .filter(|track| track["type"] == "AUDIO")
        {
            let request = json!({"track_sid": track["sid"], "muted": muted});
            tracks.push(self.call("MutePublishedTrack", request)?["track"].take());
        }
        if tracks.is_empty() {
            let problem = format!("{} publishes no audio", self.participant.identity);
            return Err(Fault::new(
                problem,
                "try again when `tandem participant list` shows its track",
            ));
        }
        Ok(json!({ "tracks": tracks }))
    }
}

pub(crate) fn run(command: &ParticipantCommand, out: &mut dyn Write) -> Result<(), Fault> {
    let (target, done, answer) = match command {
        ParticipantCommand::List { name, room, view } => {
            return list(
                name.as_deref().or(room.as_deref()).unwrap_or_default(),
                view,
                out,
            );
        }
        ParticipantCommand::Get { participant, view } => {
            let fetch = || participant.call(&view.common, "GetParticipant", json!({}));
            return view.show_with(fetch, out, |_, info| record(info));
        }
        ParticipantCommand::Update {
            name,
            metadata,
            attribute,
            target,
        } => {
            let attributes: Value = attribute.iter().cloned().collect();
            let request = json!({"name": name, "metadata": metadata, "attributes": attributes});
            (target, "updated", target.call("UpdateParticipant", request))
        }
        ParticipantCommand::Mute(target) => (target, "muted", target.set_muted(true)),
        ParticipantCommand::Unmute(target) => (target, "unmuted", target.set_muted(false)),
        ParticipantCommand::Move { to, target } => (
            target,
            "moved",
            target.call("MoveParticipant", json!({ "destination_room": to })),
        ),
        ParticipantCommand::Remove(target) => (
            target,
            "removed",
            target.call("RemoveParticipant", json!({})),
        ),
    };
    show(&target.common.output, &answer?, out, |_| {
        format!("{done} {}\n", target.participant.identity)
    })
}

fn list(name: &str, view: &View, out: &mut dyn Write) -> Result<(), Fault> {
    // The API lists an unknown room as empty, which would hide a typing error. A watched room may open later.
    if !view.watch {
        room::get(view, name)?;
    }
    let fetch = || room::call(&view.common, "ListParticipants", &json!({ "room": name }));
    view.show_with(fetch, out, |output, list| {
        output.table(
            COLUMNS,
            WIDE,
            &items(&list["participants"])
                .iter()
                .map(row)
                .collect::<Vec<_>>(),
        )
    })
}

fn row(info: &Value) -> Value {
    let word = |value: &Value| plain(value).to_lowercase();
    let track = |track: &Value| {
        word(&track["type"])
            + if track["muted"] == true {
                " (muted)"
            } else {
                ""
            }
    };
    let mut row = info.clone();
    row["kind"] = word(&info["kind"]).into();
    row["state"] = word(&info["state"]).into();
    row["tracks"] = items(&info["tracks"]).iter().map(track).collect();
    row["call_id"] = info["attributes"]["sip.callID"].clone();
    row["joined_at"] = from_unix_seconds(&info["joined_at"]);
    row
}
