//! Recordings of calls and rooms.

use std::cell::RefCell;
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

use jiff::{SignedDuration, Timestamp};
use serde::Serialize;
use tandem_wire::livekit::{
    DeleteEgressRequest, EgressInfo, EgressStatus, EncodedFileOutput, ListEgressRequest,
    PauseEgressRequest, RoomCompositeEgressRequest, StopEgressRequest, TokenPagination,
};

use crate::args::Common;
use crate::client::{Client, Connection, Method, Received, field, methods};
use crate::output::table::{Cell, Column, plain};
use crate::output::{Output, show};
use crate::progress::Progress;
use crate::view::View;
use crate::{CliError, private_files};

/// The beginning of a warning that names a gap in the list. LiveKit's message has no field for that.
const MISSING_RECORDINGS: &str = "partial answer: recordings are missing: ";

const COLUMNS: &[Column<Received<EgressInfo>>] = &[
    ("ID", |info| Cell::text(&info.egress_id)),
    ("ROOM", |info| Cell::text(&info.room_name)),
    ("CALL", |info| Cell::text(&info.sip_call_id)),
    ("STARTED", |info| Cell::time(&started_at(info))),
    ("SECONDS", |info| Cell::text(&seconds(info))),
    ("STATUS", |info| Cell::text(&status(info))),
    ("FILE", |info| {
        Cell::text(&info.file.as_ref().map(|file| &file.filename))
    }),
];

/// Commands for recordings.
#[derive(Debug, clap::Subcommand)]
pub enum RecordingCommand {
    /// List the latest recordings of all nodes
    List {
        /// Only recordings of this room
        #[arg(long)]
        room: Option<String>,
        /// Only recordings with the voice of this whole phone number
        #[arg(long)]
        number: Option<String>,
        /// Only recordings that are in progress or wait for their upload
        #[arg(long)]
        active: bool,
        /// Only recordings that started before the one with this id
        #[arg(long, value_name = "ID")]
        before: Option<String>,
        /// Only warn if recordings are missing from the list, in place of exit code 4
        #[arg(long)]
        allow_incomplete: bool,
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
    /// [`CliError`] if the node refuses or does not answer.
    pub fn run(&self, out: &mut dyn Write) -> Result<(), CliError> {
        match self {
            Self::List {
                room,
                number,
                active,
                before,
                allow_incomplete,
                view,
            } => {
                let request = ListEgressRequest {
                    room_name: room.clone().unwrap_or_default(),
                    phone_number: number.clone().unwrap_or_default(),
                    active: *active,
                    page_token: Some(TokenPagination {
                        token: before.clone().unwrap_or_default(),
                    }),
                    ..ListEgressRequest::default()
                };
                list(view, &request, *allow_incomplete, out)
            }
            Self::Start { room, file, common } => {
                let request = RoomCompositeEgressRequest {
                    room_name: room.clone(),
                    audio_only: true,
                    file_outputs: vec![EncodedFileOutput {
                        filepath: file.clone().unwrap_or_default(),
                        ..EncodedFileOutput::default()
                    }],
                    ..RoomCompositeEgressRequest::default()
                };
                change(common, &methods::START_ROOM_COMPOSITE_EGRESS, &request, out)
            }
            Self::Stop(args) => {
                let request = StopEgressRequest {
                    egress_id: args.id.clone(),
                };
                change(&args.common, &methods::STOP_EGRESS, &request, out)
            }
            Self::Pause(args) | Self::Resume(args) => {
                let request = PauseEgressRequest {
                    egress_id: args.id.clone(),
                    resume: matches!(self, Self::Resume(_)),
                };
                change(&args.common, &methods::PAUSE_EGRESS, &request, out)
            }
            Self::Delete(args) => {
                let request = DeleteEgressRequest {
                    egress_id: args.id.clone(),
                };
                change(&args.common, &methods::DELETE_EGRESS, &request, out)
            }
            Self::Download {
                id,
                file,
                connection,
            } => {
                let client = Client::new(connection)?;
                save_recording(file, |to| {
                    Ok(client.download(&format!("/v1/recordings/{id}"), to)?)
                })
            }
        }
    }
}

fn list(
    view: &View,
    request: &ListEgressRequest,
    allows_incomplete: bool,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let warnings = RefCell::default();
    let fetch = || {
        let client = view.client()?;
        let list = client.call(&methods::LIST_EGRESS, request)?;
        warnings.replace(client.warnings());
        Ok(list)
    };
    view.show_with(fetch, out, |output, list| {
        render(output, &field!(list.items).into_items())
    })?;
    let warnings: Vec<String> = warnings.take();
    let gaps: Vec<_> = warnings
        .iter()
        .filter_map(|text| text.strip_prefix(MISSING_RECORDINGS))
        .collect();
    // The client has printed the warnings.
    if gaps.is_empty() || allows_incomplete {
        return Ok(());
    }
    Err(CliError::incomplete(
        format!("the list is incomplete: {}", gaps.join("; ")),
        "remove the cause, or accept the result with --allow-incomplete",
    ))
}

/// Sends a request, and shows the recording as it is afterwards.
fn change<Req: Serialize>(
    common: &Common,
    method: &Method<Req, EgressInfo>,
    request: &Req,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let info = Client::new(&common.connection)?.call(method, request)?;
    show(&common.output, info.json(), out, |_| {
        render(&common.output, std::slice::from_ref(&info))
    })
}

fn render(output: &Output, recordings: &[Received<EgressInfo>]) -> String {
    let mut text = output.table(COLUMNS, &[], recordings);
    // Below the table, which would cut the texts.
    for info in recordings {
        for remark in [&info.error, &info.details] {
            if !remark.is_empty() {
                text += &format!("{}: {}\n", info.egress_id, plain(remark));
            }
        }
    }
    text
}

fn started_at(info: &EgressInfo) -> String {
    format!(
        "{:.0}",
        Timestamp::from_nanosecond(info.started_at.into()).unwrap_or_default()
    )
}

fn seconds(info: &EgressInfo) -> i64 {
    let nanos = info.file.as_ref().map_or(0, |file| file.duration);
    SignedDuration::from_nanos(nanos).as_secs()
}

fn status(info: &Received<EgressInfo>) -> String {
    if info.paused {
        "paused".to_owned()
    } else if info.status() == EgressStatus::EgressEnding {
        "uploading".to_owned()
    } else {
        field!(info.status)
            .name()
            .trim_start_matches("EGRESS_")
            .to_lowercase()
    }
}

/// Writes a new file that only its owner can read, and removes it if that fails.
///
/// # Errors
/// [`CliError`] if the file exists or cannot be created, or the one that `write` returns.
pub fn save_recording(
    path: &Path,
    write: impl FnOnce(&mut File) -> Result<(), CliError>,
) -> Result<(), CliError> {
    private_files::restrict_new_files();
    let mut file = File::create_new(path).map_err(|error| {
        CliError::Input(format!("{}: {error}: choose another name", path.display()))
    })?;
    let _progress = Progress::start("saving the recording");
    write(&mut file).inspect_err(|_| drop(fs::remove_file(path)))
}
