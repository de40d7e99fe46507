//! Audio recordings of calls and rooms.
//!
//! ```text
//! media thread ─► Timeline ─► AudioFile (WAV or Ogg/Opus, encrypted or not) ─► directory ─► bucket
//!                 └────────── one Session for each recording ──────────┘       └── Archive ──────┘
//! ```
//!
//! A recorder is a hidden participant of a room on this node. `tandem-api` decides which recordings start. Read
//! [`Recorder`] and `session.rs` first. A track may go to a WebSocket in place of a file: `socket_session.rs`. The recordings of TwiML
//! tap the leg of their call in place of a room: `leg.rs`.

mod archive;
mod audio_file;
mod backup;
mod batcher;
mod bucket;
mod budget;
mod cipher;
mod config;
mod connections;
mod copies;
mod copy_queue;
mod credentials;
mod error;
mod folders;
mod foreign;
mod format;
mod http_client;
mod id;
mod index;
mod leg;
mod objects;
mod participant;
mod pcm_socket;
mod publisher;
mod recorder;
mod recording;
mod replica;
mod route;
mod sample_rate;
mod session;
mod socket_session;
mod timeline;
mod upload_queue;
mod uploads;
mod voices;

pub use archive::FilePart;
pub use backup::{BackupWriter, read_backup, restore_entry};
pub use bucket::Bucket;
pub use budget::{LimitsOf, RecordingLimit};
pub use cipher::{RecordingKeys, decrypt};
pub use config::{PauseKeys, RecorderConfig};
pub use copies::{Copies, delete_copied};
pub use credentials::AwsEnvironment;
pub use error::RecordingError;
pub use foreign::ForeignFiles;
pub use format::Format;
pub use id::RecordingId;
pub use index::Filter;
pub use leg::{LegRecording, LegRequest};
pub use participant::Layout;
pub use publisher::SharedIndex;
pub use recorder::{Recorder, RecorderOwner};
pub use recording::{Labels, Recording, RecordingEvent, RecordingEvents, Request, Status};
pub use replica::{Origin, Replica, Replication};
pub use route::{Channels, Route, Voices};
pub use sample_rate::SampleRate;

#[cfg(test)]
mod round_trip_tests;
