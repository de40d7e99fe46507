//! Recordings of calls and rooms.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

use chrono::{DateTime, SecondsFormat};
use serde_json::{Value, json};

use crate::args::Common;
use crate::client::{Client, Connection};
use crate::output::table::Column;
use crate::output::{Output, show};
use crate::progress::Progress;
use crate::view::View;
use crate::{Fault, private_files};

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
        /// Connection and output options.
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
        /// Connection and output options.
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
        /// Connection options.
        #[command(flatten)]
        connection: Connection,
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

impl RecordingCommand {
    /// Runs the command, and writes its result to `out`.
    ///
    /// # Errors
    /// [`Fault`] if the node refuses or does not answer.
    pub fn run(&self, out: &mut dyn Write) -> Result<(), Fault> {
        let (common, method, body) = match self {
            Self::List {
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
            Self::Start { room, file, common } => {
                let files = json!([{"filepath": file.as_deref().unwrap_or_default()}]);
                (
                    common,
                    "StartRoomComposite",
                    json!({"room_name": room, "audio_only": true, "file_outputs": files}),
                )
            }
            Self::Stop(args) => (&args.common, "Stop", json!({"egress_id": args.id})),
            Self::Pause(args) => (&args.common, "Pause", json!({"egress_id": args.id})),
            Self::Resume(args) => (
                &args.common,
                "Pause",
                json!({"egress_id": args.id, "resume": true}),
            ),
            Self::Delete(args) => (&args.common, "Delete", json!({"egress_id": args.id})),
            Self::Download {
                id,
                file,
                connection,
            } => {
                let client = Client::new(connection)?;
                return save_recording(file, |to| {
                    Ok(client.download(&format!("/v1/recordings/{id}"), to)?)
                });
            }
        };
        let answer = Client::new(&common.connection)?
            .call(&format!("livekit.Egress/{method}Egress"), &body)?;
        show(&common.output, &answer, out, |answer| {
            render(&common.output, answer)
        })
    }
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

/// Writes a new file that only its owner can read, and removes it if that fails.
///
/// # Errors
/// [`Fault`] if the file exists or cannot be created, or the one that `write` returns.
pub fn save_recording(
    path: &Path,
    write: impl FnOnce(&mut File) -> Result<(), Fault>,
) -> Result<(), Fault> {
    private_files::restrict_new_files();
    let created = File::create_new(path);
    let mut file = created.map_err(|error| {
        Fault::Input(format!("{}: {error}: choose another name", path.display()))
    })?;
    let _progress = Progress::start("saving the recording");
    write(&mut file).inspect_err(|_| drop(fs::remove_file(path)))
}
