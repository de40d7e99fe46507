//! The protocols of media streams: a call's audio over a WebSocket, in Twilio's or jambonz's form.
//!
//! A [`Session`] turns frames and keys into the messages for a bot, and plays the audio of the bot's [`Command`]s. A
//! [`Watchdog`] notices a bot that does not read, and slows down one that floods. `tandem-streams` has the socket. Read
//! [`Session`] first.
//!
//! A *bot* is the server at the other end of the WebSocket. A *frame* is 20 ms of audio, and a *key* is a DTMF key.

mod catch_up;
mod command;
mod encoding;
mod error;
mod info;
mod jambonz;
mod message;
mod playout;
mod session;
mod stereo;
mod twilio;
mod watchdog;

pub use command::Command;
pub use error::ProtocolError;
pub use info::{CallInfo, StreamInfo};
pub use message::{Message, Track};
pub use playout::{MAX_MARK_LEN, MAX_MARKS, MAX_QUEUED_AUDIO};
pub use session::{MAX_UNSENT_MESSAGES, Session};
pub use watchdog::{MAX_MESSAGE_LEN, Watchdog};
