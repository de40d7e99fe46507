//! The script of a call: the part of Twilio's markup language (TwiML) that voice bots use.
//!
//! [`parse`] turns a document into [`Verb`]s, and a [`Script`] decides when each one runs. The gateway carries out its
//! [`Action`]s. [`form`] makes the signed requests that ask an application for a document. Read [`Script`] first.

mod parse;
mod request;
mod script;
mod status;
mod verb;
mod write;

pub use parse::{InvalidTwiml, MAX_DOCUMENT_LEN, check_inline, parse};
pub use request::{SIGNATURE_HEADER, form, signature};
pub use script::{Action, DialOutcome, Script, ScriptChange, ScriptError, StreamEnd, StreamId};
pub use status::end_status;
pub use verb::{Callee, Dial, Target, Verb};
pub use write::write;
