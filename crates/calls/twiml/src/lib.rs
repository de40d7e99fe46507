//! The script of a call in Twilio's markup language (TwiML): bots, menus, transfers, conferences and voicemail.
//!
//! [`parse`] turns a document into [`Verb`]s, and a [`Script`] decides when each one runs. The gateway carries out its
//! [`Action`]s. [`form`] makes the signed requests that ask an application for a document. Read [`Script`] first.

mod conversation;
mod cookies;
mod listening;
mod menu;
mod parse;
mod refer;
mod request;
mod retry;
mod script;
mod status;
mod url_table;
mod verb;
mod write;

pub use conversation::{
    Conversation, ConversationBudget, ConversationCommand, ConversationOutcome, ConversationReport,
    InvalidCommand, ReplyOptions, Token,
};
pub use cookies::Cookies;
pub use listening::{ListenEvent, ListenSpec};
pub use menu::MENU_ATTEMPTS;
pub use parse::{
    Document, InvalidTwiml, MAX_DOCUMENT_LEN, Skipped, check_inline, parse, parse_address,
    parse_saved, resolve,
};
pub use refer::{ReferOutcome, ReferStatuses};
pub use request::{SIGNATURE_HEADER, basic_authorization, form, signature};
pub use retry::{RequestFailure, RetryPolicy};
pub use script::{
    Action, ConferenceReport, ConversationEvent, DialOutcome, RecordingScope, Script, ScriptChange,
    ScriptError, StreamEnd, StreamId, Trigger,
};
pub use status::rfc2822;
pub use tandem_ssml::SpokenText;
pub use verb::{
    Address, Callee, Conference, Cue, Dial, DialAnswer, DialOptions, Gather, Play, Prompt, Record,
    RecordingEvent, RecordingSource, RecordingSpec, Refer, SipResponse, SpeechInput,
    StatusCallback, Target, Verb, WaitAudio, is_same_server,
};
pub use write::{rename_rule, write, write_saved};
