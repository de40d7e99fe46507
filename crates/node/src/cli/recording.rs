//! Recordings of calls and rooms.

use std::fs::{self, File};
use std::io::{BufReader, Write};
use std::path::{Path, PathBuf};

use chrono::{DateTime, SecondsFormat};
use serde_json::{Value, json};

use super::args::{Common, Connection, Output};
use super::progress::Progress;
use super::table::Column;
use super::view::View;
use super::{Client, Fault, show};
use crate::{config, private_data, secrets};

const COLUMNS: &[Column] = &[
    ("ID", "egress_id"),
    ("ROOM", "room_name"),
    ("CALL", "sip_call_id"),
    ("STARTED", "started_at"),
    ("SECONDS", "file.duration"),
    ("STATUS", "status"),
    ("FILE", "file.filename"),
];

/// Commands for recordings.
#[derive(Debug, clap::Subcommand)]
pub enum RecordingCommand {
    /// List the latest recordings of all nodes
    List {
        /// Only recordings of this room
        #[arg(long)]
        room: Option<String>,
        /// Only recordings that are in progress or wait for their upload
        #[arg(long)]
        active: bool,
        /// Only recordings that started before the one with this id
        #[arg(long, value_name = "ID")]
        before: Option<String>,
        #[command(flatten)]
        view: View,
    },
    /// Record the mix of a room
    Start {
        /// Name of the room
        room: String,
        /// Name of the file in the node's store, ending in .ogg or .wav
        #[arg(long)]
        file: Option<String>,
        #[command(flatten)]
        common: Common,
    },
    /// End a recording
    Stop(RecordingArgs),
    /// Record silence until the recording is resumed
    Pause(RecordingArgs),
    /// Continue a paused recording
    Resume(RecordingArgs),
    /// Delete an ended recording with its file
    Delete(RecordingArgs),
    /// Save an ended recording, decrypted
    Download {
        /// Id of the recording
        id: String,
        /// New file for the audio
        file: PathBuf,
        #[command(flatten)]
        connection: Connection,
    },
    /// Decrypt a stored file; the node need not run
    Decrypt {
        /// Encrypted file, ending in .enc
        encrypted: PathBuf,
        /// New file for the audio
        file: PathBuf,
        /// Configuration of a node, which names the key
        #[arg(long, value_name = "FILE")]
        config: PathBuf,
    },
}

/// Names one recording.
#[derive(Debug, clap::Args)]
pub struct RecordingArgs {
    /// Id of the recording
    id: String,
    #[command(flatten)]
    common: Common,
}

pub(super) fn run(command: &RecordingCommand, out: &mut dyn Write) -> Result<(), Fault> {
    let (common, method, body) = match command {
        RecordingCommand::List {
            room,
            active,
            before,
            view,
        } => {
            let [room, before] = [room, before].map(|text| text.as_deref().unwrap_or_default());
            let request =
                json!({"room_name": room, "active": active, "page_token": {"token": before}});
            return view.show("livekit.Egress/ListEgress", &request, out, render);
        }
        RecordingCommand::Start { room, file, common } => {
            let files = json!([{"filepath": file.as_deref().unwrap_or_default()}]);
            (
                common,
                "StartRoomComposite",
                json!({"room_name": room, "audio_only": true, "file_outputs": files}),
            )
        }
        RecordingCommand::Stop(args) => (&args.common, "Stop", json!({"egress_id": args.id})),
        RecordingCommand::Pause(args) => (&args.common, "Pause", json!({"egress_id": args.id})),
        RecordingCommand::Resume(args) => (
            &args.common,
            "Pause",
            json!({"egress_id": args.id, "resume": true}),
        ),
        RecordingCommand::Delete(args) => (&args.common, "Delete", json!({"egress_id": args.id})),
        RecordingCommand::Download {
            id,
            file,
            connection,
        } => {
            let client = Client::new(connection)?;
            return write_new(file, |to| {
                Ok(client.download(&format!("/v1/recordings/{id}"), to)?)
            });
        }
        RecordingCommand::Decrypt {
            encrypted,
            file,
            config,
        } => return decrypt(encrypted, file, config),
    };
    let answer =
        Client::new(&common.connection)?.call(&format!("livekit.Egress/{method}Egress"), &body)?;
    show(&common.output, &answer, out, |answer| {
        render(&common.output, answer)
    })
}

fn render(output: &Output, answer: &Value) -> String {
    let items = answer["items"]
        .as_array()
        .map_or(std::slice::from_ref(answer), Vec::as_slice);
    // Below the table, which would cut the texts.
    let remarks = items.iter().flat_map(|info| {
        ["error", "details"].into_iter().filter_map(|field| {
            let text = info[field].as_str().filter(|text| !text.is_empty())?;
            Some(format!(
                "{}: {}\n",
                info["egress_id"].as_str()?,
                text.replace(char::is_control, " ")
            ))
        })
    });
    output.table(
        COLUMNS,
        &[],
        &items.iter().map(for_people).collect::<Vec<_>>(),
    ) + &remarks.collect::<String>()
}

fn for_people(info: &Value) -> Value {
    let nanos = |value: &Value| {
        value
            .as_str()
            .and_then(|text| text.parse::<i64>().ok())
            .unwrap_or_default()
    };
    let status = match info["status"].as_str().unwrap_or_default() {
        _ if info["paused"] == true => "paused",
        "EGRESS_ENDING" => "uploading",
        status => status.trim_start_matches("EGRESS_"),
    };
    let mut row = info.clone();
    row["status"] = status.to_lowercase().into();
    row["started_at"] = DateTime::from_timestamp_nanos(nanos(&info["started_at"]))
        .to_rfc3339_opts(SecondsFormat::Secs, true)
        .into();
    row["file"]["duration"] = (nanos(&info["file"]["duration"]) / 1_000_000_000).into();
    row
}

fn decrypt(encrypted: &Path, file: &Path, config: &Path) -> Result<(), Fault> {
    let vault = secrets::existing_vault(&config::load(config)?)
        .map_err(|error| Fault::Input(format!("{error:#}")))?;
    write_new(file, |to| {
        let decrypted = File::open(encrypted).and_then(|from| {
            tandem_recorder::decrypt(&vault.recording_key(), &mut BufReader::new(from), to)
        });
        decrypted.map_err(|error| Fault::Input(format!("{}: {error}", encrypted.display())))
    })
}

/// Writes a file that only its owner can read, and removes it if that fails.
fn write_new(path: &Path, write: impl FnOnce(&mut File) -> Result<(), Fault>) -> Result<(), Fault> {
    private_data::restrict_new_files();
    let created = File::create_new(path);
    let mut file = created.map_err(|error| {
        Fault::Input(format!("{}: {error}: choose another name", path.display()))
    })?;
    let _progress = Progress::start("saving the recording");
    write(&mut file).inspect_err(|_| drop(fs::remove_file(path)))
}
