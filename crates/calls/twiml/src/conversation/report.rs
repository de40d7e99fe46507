//! Writes the messages for an application, and the fields for the `action` of its `<Connect>`.

use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_model::{ReasonCode, Transcript};

use super::InvalidCommand;

/// Twilio's `ErrorCode` for a WebSocket that could not be opened.
const UNREACHABLE: u32 = 64_102;
/// The same for a session that has broken off.
const DISCONNECTED: u32 = 64_105;
/// The same for an invalid message.
const INVALID_MESSAGE: u32 = 64_107;

/// A message for an application. `Debug` shows only its type, because it may have the caller's words.
#[derive(Clone, PartialEq, Eq)]
pub struct ConversationReport(Value);

/// The result of a conversation, for the `action` of its `<Connect>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConversationOutcome {
    pub(crate) end: SessionEnd,
    pub(crate) session: Box<str>,
    pub(crate) since: Instant,
}

/// The cause of a conversation's end. `Debug` hides the hand-off data.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum SessionEnd {
    /// The application has sent `end`, with this `handoffData`.
    Ended(Option<Box<str>>),
    /// The call has ended, or an API client has given it other verbs.
    Completed,
    /// The application has closed its WebSocket cleanly, but without `end`.
    Closed,
    NotOpened(ReasonCode),
    Failed(ReasonCode),
}

impl ConversationReport {
    /// The first message. `fields` are those of the call's voice webhook, so both hide the same numbers.
    #[must_use]
    pub fn setup(
        session: &str,
        fields: &[(String, String)],
        parameters: &BTreeMap<Box<str>, Box<str>>,
    ) -> Self {
        let field = |wanted: &str| {
            fields
                .iter()
                .find(|(name, _)| name == wanted)
                .map_or("", |(_, value)| value.as_str())
        };
        Self(json!({
            "type": "setup",
            "sessionId": session,
            "accountSid": field("AccountSid"),
            "callSid": field("CallSid"),
            "parentCallSid": field("ParentCallSid"),
            "from": field("From"),
            "to": field("To"),
            "forwardedFrom": field("ForwardedFrom"),
            "callerName": field("CallerName"),
            "direction": field("Direction"),
            "callType": "PSTN",
            "callStatus": field("CallStatus").replace('-', "_").to_ascii_uppercase(),
            "customParameters": parameters,
        }))
    }

    /// The `error` for a message that was dropped.
    #[must_use]
    pub fn invalid(rule: InvalidCommand) -> Self {
        Self::error(&format!(
            "Invalid message received ({INVALID_MESSAGE}): {rule}"
        ))
    }

    /// The text of the frame. Never write it to a record, a trace or a log.
    #[must_use]
    pub fn to_json(&self) -> String {
        self.0.to_string()
    }

    pub(crate) fn prompt(words: &Transcript, language: &str) -> Self {
        Self(
            json!({"type": "prompt", "voicePrompt": words.reveal(), "lang": language, "last": true}),
        )
    }

    pub(crate) fn dtmf(digit: char) -> Self {
        Self(json!({"type": "dtmf", "digit": digit}))
    }

    pub(crate) fn interrupt(heard: &str, duration: Duration) -> Self {
        Self(json!({
            "type": "interrupt",
            "utteranceUntilInterrupt": heard.trim(),
            "durationUntilInterruptMs": u64::try_from(duration.as_millis()).unwrap_or(u64::MAX),
        }))
    }

    pub(crate) fn failure(reason: ReasonCode) -> Self {
        Self::error(&description(reason))
    }

    pub(crate) fn speaker(name: &str, is_speaking: bool) -> Self {
        Self::info(name, if is_speaking { "on" } else { "off" })
    }

    pub(crate) fn info(name: &str, value: &str) -> Self {
        Self(json!({"type": "info", "name": name, "value": value}))
    }

    fn error(description: &str) -> Self {
        Self(json!({"type": "error", "description": description}))
    }
}

impl ConversationOutcome {
    /// The names and values that the request has beside those of the call.
    #[must_use]
    pub fn fields(&self, now: Instant) -> Vec<(&'static str, String)> {
        let error =
            |code: u32, message| vec![("ErrorCode", code.to_string()), ("ErrorMessage", message)];
        let mut fields = match &self.end {
            SessionEnd::Ended(Some(data)) => vec![("HandoffData", data.to_string())],
            SessionEnd::Ended(None) | SessionEnd::Completed => Vec::new(),
            SessionEnd::Closed => error(
                DISCONNECTED,
                "The application has closed its WebSocket without the message end.".to_owned(),
            ),
            SessionEnd::NotOpened(reason) => error(UNREACHABLE, description(*reason)),
            SessionEnd::Failed(reason) => error(DISCONNECTED, description(*reason)),
        };
        fields.extend([
            ("SessionId", self.session.to_string()),
            ("SessionStatus", self.end.status().to_owned()),
            ("SessionDuration", (now - self.since).as_secs().to_string()),
        ]);
        fields
    }
}

impl SessionEnd {
    /// The reason for the call's record, if the call should turn to its fallback.
    pub(crate) fn failure(&self) -> Option<ReasonCode> {
        match self {
            Self::Ended(_) | Self::Completed | Self::Closed => None,
            Self::NotOpened(reason) | Self::Failed(reason) => Some(*reason),
        }
    }

    /// The value of `SessionStatus`.
    pub(crate) fn status(&self) -> &'static str {
        match self {
            Self::Ended(_) => "ended",
            Self::Completed => "completed",
            Self::Closed | Self::NotOpened(_) | Self::Failed(_) => "failed",
        }
    }
}

impl fmt::Debug for ConversationReport {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.0["type"].as_str().unwrap_or_default())
    }
}

impl fmt::Debug for SessionEnd {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.status())
    }
}

fn description(reason: ReasonCode) -> String {
    format!("{} ({})", reason.cause(), reason.code())
}
