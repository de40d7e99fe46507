//! Parses the WebSocket messages that a bot sends, in Twilio's or jambonz's form.
//!
//! A *mark* is a name that the bot puts between its audio. It is sent back when the audio before it has been played,
//! which tells the bot how much the caller has heard.

use std::borrow::Cow;

use base64::Engine as _;
use base64::alphabet::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use serde::Deserialize;
use serde::de::IgnoredAny;
use tandem_model::StreamFormat;

use crate::ProtocolError;

/// Also accepts Base64 without padding.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// A message of a bot, in either format.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Command {
    /// Play these samples after the earlier ones. They may have any length.
    Audio(Vec<u8>),
    /// Return this name when the earlier audio has been played.
    Mark(Box<str>),
    /// Drop the audio that waits, and return its marks: Twilio's `clear`, and jambonz's `killAudio`.
    Clear,
    /// Forget the marks that wait: jambonz's `clearMarks`.
    ClearMarks,
    /// End the stream: jambonz's `disconnect`.
    Disconnect,
    /// Any other JSON. Pipecat passes on all messages of its application.
    Unknown,
}

/// Twilio's `media`, which is nearly all that a bot sends.
#[derive(Deserialize)]
struct MediaMessage<'a> {
    #[serde(borrow)]
    event: Cow<'a, str>,
    #[serde(borrow)]
    media: Media<'a>,
}

#[derive(Deserialize)]
struct Media<'a> {
    #[serde(borrow)]
    payload: Cow<'a, str>,
}

#[derive(Deserialize)]
struct TwilioHead {
    event: String,
}

#[derive(Deserialize)]
struct JambonzHead {
    r#type: String,
}

/// Twilio has the name in `mark`, and jambonz in `data`. The Python SDK of jambonz has it beside `type`.
#[derive(Deserialize)]
struct MarkMessage {
    #[serde(alias = "data")]
    mark: Option<Mark>,
    name: Option<Box<str>>,
}

#[derive(Deserialize)]
struct Mark {
    name: Box<str>,
}

impl Command {
    /// Reads a text message. Its `streamSid` is not checked.
    ///
    /// # Errors
    /// [`ProtocolError`] for broken JSON, and for a known message with a wrong field.
    pub fn from_text(format: StreamFormat, text: &str) -> Result<Self, ProtocolError> {
        match format {
            StreamFormat::Twilio => from_twilio(text),
            StreamFormat::Pcm(_) => from_jambonz(text),
        }
    }

    /// Reads a binary message.
    ///
    /// # Errors
    /// [`ProtocolError::Binary`] in Twilio's form. If the message were ignored, the caller would hear silence without end.
    pub fn from_binary(format: StreamFormat, octets: &[u8]) -> Result<Self, ProtocolError> {
        match format {
            StreamFormat::Twilio => Err(ProtocolError::Binary),
            StreamFormat::Pcm(_) => Ok(Self::Audio(octets.to_vec())),
        }
    }
}

fn from_twilio(text: &str) -> Result<Command, ProtocolError> {
    if let Ok(message) = serde_json::from_str::<MediaMessage<'_>>(text)
        && message.event == "media"
    {
        let audio = BASE64.decode(&*message.media.payload);
        return audio.map(Command::Audio).map_err(|_| ProtocolError::Base64);
    }
    let Ok(head) = serde_json::from_str::<TwilioHead>(text) else {
        return unknown(text);
    };
    match &*head.event {
        "media" => Err(ProtocolError::Field("media.payload")),
        "mark" => mark(text).ok_or(ProtocolError::Field("mark.name")),
        "clear" => Ok(Command::Clear),
        _ => Ok(Command::Unknown),
    }
}

fn from_jambonz(text: &str) -> Result<Command, ProtocolError> {
    let Ok(head) = serde_json::from_str::<JambonzHead>(text) else {
        return unknown(text);
    };
    match &*head.r#type {
        "mark" => mark(text).ok_or(ProtocolError::Field("data.name")),
        "killAudio" => Ok(Command::Clear),
        "clearMarks" => Ok(Command::ClearMarks),
        "disconnect" => Ok(Command::Disconnect),
        "playAudio" => Err(ProtocolError::PlayAudio),
        _ => Ok(Command::Unknown),
    }
}

fn mark(text: &str) -> Option<Command> {
    let message: MarkMessage = serde_json::from_str(text).ok()?;
    let name = message.mark.map(|mark| mark.name).or(message.name)?;
    Some(Command::Mark(name))
}

fn unknown(text: &str) -> Result<Command, ProtocolError> {
    serde_json::from_str::<IgnoredAny>(text).map_err(|_| ProtocolError::Json)?;
    Ok(Command::Unknown)
}
