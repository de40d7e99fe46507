//! The steps in the timeline of a call's application: requests, the connections of bots, and TwiML verbs.

mod redaction;

use std::fmt;
use std::time::Duration;

pub use self::redaction::Digits;
use strum::{EnumString, IntoStaticStr};

use crate::{HttpMethod, ReasonCode};

/// The most bytes that are kept of a URL or an explanation.
const MAX_TEXT_LEN: usize = 256;
/// The most bytes that are kept of a response.
const MAX_DOCUMENT_LEN: usize = 8 << 10;

/// A request to an application, an event of a bot's connection, or a verb. Texts that do not apply are empty.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ApplicationStep {
    /// Decides which other fields apply.
    pub kind: StepKind,
    /// `None` for a bot and for a verb.
    pub method: Option<HttpMethod>,
    /// The URL without the fields that a GET request adds.
    pub url: Box<str>,
    /// The HTTP status, or the close code of a WebSocket (RFC 6455 §7.4).
    pub status: Option<u16>,
    /// How long the request has taken, or how long the bot was connected.
    pub duration: Duration,
    /// `None` unless the step has failed.
    pub error: Option<StepError>,
    /// In words: the error, why a part is skipped, or the event that a callback reports.
    pub detail: Box<str>,
    /// The beginning of the response's body.
    pub document: Box<str>,
    /// The length of the whole body.
    pub document_bytes: u32,
    /// The line of a mistake in the document, from 1.
    pub line: Option<u32>,
    /// The verb, the skipped part or the element with the mistake, such as `<Gather>`.
    pub element: Box<str>,
    /// The end or the notice that the failure gives the call, unless a fallback succeeds.
    pub reason: Option<ReasonCode>,
}

/// The kind of an [`ApplicationStep`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum StepKind {
    /// A request for TwiML: to the voice URL, an `action`, a `<Redirect>` or a `waitUrl`.
    VoiceUrl,
    /// The same request to the fallback URL, after a failure.
    FallbackUrl,
    /// A request that reports an event. Its response has no effect.
    StatusCallback,
    /// The request that asks how to route the call.
    RoutingCallback,
    /// The download of a `<Play>`.
    AudioFile,
    /// The handshake of a bot's WebSocket.
    BotConnect,
    /// The first invalid message of a bot.
    BotMessage,
    /// The end of a bot's WebSocket.
    BotClose,
    /// The recognition of one utterance of the caller.
    Transcription,
    /// A verb begins.
    Verb,
    /// A part of a document has no effect.
    Skipped,
}

impl StepKind {
    /// The name in the API and in stored traces.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The way in which an [`ApplicationStep`] has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum StepError {
    /// The server's name has no address.
    Dns,
    /// Nothing listens at the server's port.
    Refused,
    /// The network has no route to the server.
    Unreachable,
    /// The server's certificate has expired, has another name, or has an unknown issuer.
    Certificate,
    /// TLS has failed in another way.
    Tls,
    /// The server's address is in a network that is not allowed.
    Forbidden,
    /// The server has taken too long.
    Timeout,
    /// The server has closed the connection too early, or with an error.
    Closed,
    /// The server has broken the rules of HTTP or of WebSockets.
    Protocol,
    /// The response has the status of a failure.
    Status,
    /// The response is longer than allowed, or incomplete.
    TooLong,
    /// The document, file, message or URL cannot be used.
    Invalid,
    /// No API key could sign the request.
    Unsigned,
    /// A limit of the node was reached.
    Busy,
    /// The call has stopped waiting for the response.
    Abandoned,
}

impl StepError {
    /// The name in the API and in stored traces.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl ApplicationStep {
    /// A step that has only its kind.
    #[must_use]
    pub fn new(kind: StepKind) -> Self {
        Self {
            kind,
            method: None,
            url: Box::default(),
            status: None,
            duration: Duration::ZERO,
            error: None,
            detail: Box::default(),
            document: Box::default(),
            document_bytes: 0,
            line: None,
            element: Box::default(),
            reason: None,
        }
    }

    /// Marks the step as failed. `detail` explains the error to the author of the application.
    pub fn fail(&mut self, error: StepError, detail: impl fmt::Display) {
        self.error = Some(error);
        self.detail = detail.to_string().into();
    }

    /// Marks a request whose response is no longer needed.
    pub fn abandon(&mut self) {
        self.fail(
            StepError::Abandoned,
            "the call has ended or moved on before the server responded",
        );
    }

    /// The step as it may be stored: with texts of bounded length, and without secrets and control characters.
    #[must_use]
    pub fn redacted(self, digits: Digits) -> Self {
        let document = digits.mask(&redaction::without_secrets(&self.document));
        let url = digits.mask_path(&redaction::without_secrets(&self.url));
        // Viewers read these texts too, and must not learn a hidden number.
        let line = |text: &str| {
            let text = redaction::without_numbers(text).replace(char::is_whitespace, " ");
            redaction::printable(&text, MAX_TEXT_LEN)
        };
        Self {
            url: line(&url),
            detail: line(&self.detail),
            element: line(&self.element),
            document: redaction::printable(&document, MAX_DOCUMENT_LEN),
            ..self
        }
    }
}

/// Names a failed request, as in `POST https://example.com/menu, line 3, <Dial>: write a phone number`.
impl fmt::Display for ApplicationStep {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(method) = self.method {
            write!(formatter, "{} ", method.as_str())?;
        }
        formatter.write_str(&self.url)?;
        if let Some(line) = self.line {
            write!(formatter, ", line {line}")?;
        }
        if !self.element.is_empty() {
            let separator = if self.url.is_empty() && self.line.is_none() {
                ""
            } else {
                ", "
            };
            write!(formatter, "{separator}{}", self.element)?;
        }
        write!(formatter, ": {}", self.detail)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn redacted(url: &str, document: &str, digits: Digits) -> ApplicationStep {
        let step = ApplicationStep {
            url: url.into(),
            document: document.into(),
            ..ApplicationStep::new(StepKind::VoiceUrl)
        };
        step.redacted(digits)
    }

    #[test]
    fn url_has_no_token_and_no_number() {
        let url = "https://ann:secret@a.test:8443/s3cretS3cretS3cret/15550199/2?Digits=12";
        assert_eq!(
            &*redacted(url, "", Digits::Shown).url,
            "https://***@a.test:8443/***/********/2?Digits=***"
        );
    }

    #[test]
    fn document_has_no_credentials() {
        for (document, kept) in [
            (
                "<?xml version='1.0'?>\r\n<Say>Press 1, yes/no?</Say>",
                "<?xml version='1.0'?>\n<Say>Press 1, yes/no?</Say>",
            ),
            (
                "<Gather action='next?a=b&amp;c=d' numDigits='4'/>",
                "<Gather action='next?a=***&amp;c=***' numDigits='4'/>",
            ),
            (
                "<Play>http://u:p@a.test/a.mp3</Play>",
                "<Play>http://***@a.test/a.mp3</Play>",
            ),
            (
                "<Sip password='a \"b' username='c'>",
                "<Sip password='***' username='c'>",
            ),
            ("<Play digits=\"1234\"/>", "<Play digits=\"***\"/>"),
            ("Cannot POST /s3cretS3cretS3cret\u{1b}", "Cannot POST /***"),
        ] {
            assert_eq!(&*redacted("", document, Digits::Shown).document, kept);
        }
    }

    #[test]
    fn echoed_digits_are_masked() {
        let document = "<Say>4 7, 11</Say><Play>4.mp3</Play><Redirect>pin4711</Redirect>";
        let step = redacted("http://10.0.0.1:80/page2/4711", document, Digits::Masked);
        assert_eq!(&*step.url, "http://10.0.0.1:80/page2/****");
        assert_eq!(
            &*step.document,
            "<Say>* *, **</Say><Play>*.mp3</Play><Redirect>pin****</Redirect>"
        );
    }

    #[test]
    fn long_texts_are_cut_between_characters() {
        let long = "€".repeat(MAX_DOCUMENT_LEN);
        let step = redacted(&long, &long, Digits::Shown);
        assert_eq!([step.url.len(), step.document.len()], [255, 8_190]);
    }
}
