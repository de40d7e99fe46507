//! Writes verbs as a document, in which they travel to other nodes.

use tandem_model::{StreamFormat, StreamSides, StreamSpec};

use crate::{Callee, Dial, Target, Verb};

/// The document from which [`parse`](crate::parse) reads these verbs again. All its URLs are absolute.
#[must_use]
pub fn write(verbs: &[Verb]) -> String {
    Tag::new("Response").around(&String::from_iter(verbs.iter().map(verb)))
}

fn verb(verb: &Verb) -> String {
    match verb {
        Verb::Connect { stream, action } => Tag::new("Connect")
            .with_action(action.as_ref())
            .around(&stream_in(Tag::new("Stream"), stream)),
        Verb::Start(stream) => Tag::new("Start").around(&side_stream(stream)),
        Verb::Dial(settings) => dial(settings),
        Verb::Pause(length) => Tag::new("Pause")
            .with("length", &length.as_secs().to_string())
            .around(""),
        Verb::Reject(486) => Tag::new("Reject").with("reason", "busy").around(""),
        Verb::Reject(_) => Tag::new("Reject").around(""),
        Verb::Hangup => Tag::new("Hangup").around(""),
        Verb::Redirect(target) => Tag::new("Redirect")
            .with("method", target.method.as_str())
            .around(&escape(target.url.as_str())),
        Verb::Unsupported => Tag::new("Say").around(""),
    }
}

fn side_stream(stream: &StreamSpec) -> String {
    let tag = Tag::new("Stream");
    let tag = match stream.listen {
        None => tag.with("bidirectional", "true"),
        Some(StreamSides::Inbound) => tag,
        Some(StreamSides::Outbound) => tag.with("track", "outbound_track"),
        Some(StreamSides::Both) => tag.with("track", "both_tracks"),
    };
    stream_in(tag, stream)
}

fn stream_in(tag: Tag, stream: &StreamSpec) -> String {
    let mut tag = tag
        .with("url", stream.url.as_str())
        .with("name", &stream.name);
    if let StreamFormat::Pcm(rate) = stream.format {
        tag = tag
            .with("format", "pcm")
            .with("sampleRate", &rate.to_string());
    }
    if let Some(url) = &stream.status_url {
        tag = tag.with("statusCallback", url.as_str());
    }
    if let Some(key) = &stream.added_by {
        tag = tag.with("addedBy", key);
    }
    let parameters = stream.parameters.iter().map(|(name, value)| {
        Tag::new("Parameter")
            .with("name", name)
            .with("value", value)
            .around("")
    });
    tag.around(&String::from_iter(parameters))
}

fn dial(dial: &Dial) -> String {
    let mut tag = Tag::new("Dial")
        .with("timeout", &dial.timeout.as_secs().to_string())
        .with_action(dial.action.as_ref());
    if let Some(number) = &dial.caller_id {
        tag = tag.with("callerId", number.as_str());
    }
    match &dial.callee {
        Callee::Number(number) => tag.around(&escape(number.as_str())),
        Callee::Account(user) => tag.around(&Tag::new("Client").around(&escape(user))),
    }
}

/// An element without its content.
struct Tag {
    name: &'static str,
    attributes: String,
}

impl Tag {
    fn new(name: &'static str) -> Self {
        Self {
            name,
            attributes: String::new(),
        }
    }

    fn with(mut self, name: &str, value: &str) -> Self {
        self.attributes += &format!(" {name}=\"{}\"", escape(value));
        self
    }

    fn with_action(self, action: Option<&Target>) -> Self {
        match action {
            Some(target) => self
                .with("action", target.url.as_str())
                .with("method", target.method.as_str()),
            None => self,
        }
    }

    fn around(self, content: &str) -> String {
        let Self { name, attributes } = self;
        format!("<{name}{attributes}>{content}</{name}>")
    }
}

fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            // A parser turns white space in an attribute into a blank (XML 1.0 §3.3.3).
            '<' | '>' | '&' | '"' | '\t' | '\n' | '\r' => {
                escaped += &format!("&#{};", u32::from(letter));
            }
            // XML has no way to write these (XML 1.0 §2.2).
            '\0'..' ' | '\u{fffe}' | '\u{ffff}' => escaped.push(char::REPLACEMENT_CHARACTER),
            _ => escaped.push(letter),
        }
    }
    escaped
}
