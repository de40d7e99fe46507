//! Reads a TwiML document.
//!
//! As at Twilio, an unknown element or attribute and a wrong value do not fail a document. `Element` notes all that has been
//! read, and the rest is listed in [`Document::skipped`]. So no verb can ignore an attribute silently.

mod conversation;
mod dial;
mod element;
mod error;
mod prompts;
mod recordings;
mod refer;
mod streams;
mod surplus;
#[cfg(test)]
mod tests;

use std::fmt;
use std::time::Duration;

use roxmltree::ParsingOptions;
use tandem_model::{CallbackUrl, Fallback, VoicePolicy};

pub use self::dial::parse_address;
pub use self::element::resolve;
use self::element::{Element, Reader};
pub use self::error::InvalidTwiml;
use self::error::count_line_breaks;
use self::surplus::without_surplus_attributes;
use crate::Verb;

/// The longest document, in octets. Twilio has the same limit.
pub const MAX_DOCUMENT_LEN: usize = 64 << 10;
/// The most opening tags of a document. The XML parser recurses into each, and runs on threads with small stacks.
const MAX_TAGS: usize = 200;
/// The same for saved verbs, which have the streams of earlier documents too, and a `<Number>` in each `<Dial>`.
const MAX_SAVED_TAGS: usize = 3 * MAX_TAGS;
/// The longest pause or limit, in seconds. No call lasts longer than a day.
const MAX_SECONDS: u64 = 86_400;
const DEFAULT_PAUSE: Duration = Duration::from_secs(1);

/// The content of a TwiML document.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Document {
    /// The verbs that run.
    pub verbs: Vec<Verb>,
    /// The first few parts that have no effect, each listed once.
    pub skipped: Vec<Skipped>,
}

/// An element or an attribute that is not supported, or has a wrong value. It is shown as `<Enqueue>` or `<Dial ringTone>`, with
/// letters and hyphens only, so that it can be logged.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Skipped {
    element: Box<str>,
    attribute: Option<Box<str>>,
    is_essential: bool,
    line: Option<u32>,
}

/// Reads a document of an application. Relative URLs are resolved against `base`, from which the document has come.
///
/// # Errors
/// [`InvalidTwiml`] if the document is too large, is malformed or has a DTD, or if a supported verb is incomplete.
pub fn parse(text: &str, base: Option<&CallbackUrl>) -> Result<Document, InvalidTwiml> {
    if text.len() > MAX_DOCUMENT_LEN || count_tags(text) > MAX_TAGS {
        let problem = format!(
            "the document is too large: write at most {MAX_DOCUMENT_LEN} bytes and {MAX_TAGS} elements"
        );
        return Err(InvalidTwiml::new(problem, None, None));
    }
    // Templates often begin with a line break, which XML forbids before its declaration.
    let (blank, xml) = text.split_at(text.len() - text.trim_start().len());
    // Twilio takes Amazon's SSML elements without a declaration of their prefix, which the XML parser demands.
    let xml = without_surplus_attributes(xml)
        .replace("<amazon:", "<amazon-")
        .replace("</amazon:", "</amazon-");
    read(&xml, &Reader::new(base, count_line_breaks(blank)))
}

/// Reads the output of [`write_saved`](crate::write_saved) or [`write`](crate::write), with the state that no application may set.
#[must_use]
pub fn parse_saved(text: &str) -> Option<Vec<Verb>> {
    let text = Some(text).filter(|text| count_tags(text) <= MAX_SAVED_TAGS)?;
    Some(read(text, &Reader::of_saved()).ok()?.verbs)
}

/// Checks the TwiML of the attribute `tandem.voice.twiml`, if the policy has any.
///
/// # Errors
/// A text that names the attribute and the remedy.
pub fn check_inline(policy: &VoicePolicy) -> Result<(), String> {
    let Some(text) = &policy.twiml else {
        return Ok(());
    };
    match parse(text, None) {
        Ok(_) => Ok(()),
        Err(fault) => Err(format!("attribute tandem.voice.twiml: {fault}")),
    }
}

fn count_tags(text: &str) -> usize {
    text.matches('<').count() - text.matches("</").count()
}

fn read(text: &str, reader: &Reader<'_>) -> Result<Document, InvalidTwiml> {
    // Without a DTD there are no entities, which could name files or grow without end.
    let options = ParsingOptions {
        allow_dtd: false,
        ..ParsingOptions::default()
    };
    let xml = roxmltree::Document::parse_with_options(text, options)
        .map_err(|error| InvalidTwiml::from_xml(&error, text, reader.blank_lines))?;
    let root = Element::root(&xml, reader);
    if root.name() != "Response" {
        return Err(root.fault("the root must be <Response>"));
    }
    let mut verbs = Vec::new();
    for element in root.children() {
        // Release 0.4.0 saves a `<Hangup>` after this element, which is no part of the script.
        if element.is_saved() && element.name() == "Abbreviated" {
            element.read_url_table()?;
            for abbreviated in element.children() {
                verbs.extend(verb(abbreviated)?);
            }
            break;
        }
        verbs.extend(verb(element)?);
    }
    Ok(Document {
        verbs,
        skipped: root.skipped(),
    })
}

/// `None` for an element that does nothing.
fn verb(element: Element<'_>) -> Result<Option<Verb>, InvalidTwiml> {
    let verb = match element.name() {
        "Say" | "Play" | "Pause" => return prompts::verb(element),
        "Gather" => prompts::gather(element)?,
        "Record" => recordings::record(element)?,
        "Dial" => dial::dial(element)?,
        "Refer" => refer::refer(element)?,
        "Connect" => streams::connect(element)?,
        "Start" => return streams::start(element),
        "Stop" => return streams::stop(element),
        "Reject" if element.attribute("reason") == Some("busy") => Verb::Reject(486),
        "Reject" => Verb::Reject(603),
        "Hangup" => Verb::Hangup,
        "Redirect" => redirect(element)?,
        "LeaveMenu" if element.is_saved() => Verb::LeaveMenu,
        "Screen" if element.is_saved() => Verb::Screen,
        "End" if element.is_saved() => Verb::End,
        "Enqueue" | "Pay" => return Ok(Some(Verb::Unsupported)),
        _ => return Ok(None),
    };
    element.accept();
    Ok(Some(verb))
}

fn redirect(element: Element<'_>) -> Result<Verb, InvalidTwiml> {
    let Some(name) = element.text().strip_prefix(Fallback::RULE_PREFIX) else {
        return element.target(element.text(), "method").map(Verb::Redirect);
    };
    // Twilio's libraries write it for every `<Redirect>`.
    element.allow(&["method"]);
    match name.trim() {
        "" => Err(element.fault("write the name of a rule after rule:")),
        name => Ok(Verb::Continue(name.into())),
    }
}

impl Document {
    /// Whether it has all its verbs and nouns. Without one, it may hang up on a caller who was promised a transfer.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        !self.skipped.iter().any(Skipped::is_essential)
    }
}

impl From<Vec<Verb>> for Document {
    fn from(verbs: Vec<Verb>) -> Self {
        Self {
            verbs,
            skipped: Vec::new(),
        }
    }
}

impl Skipped {
    /// Whether the call goes another way without this part than its application has meant.
    #[must_use]
    pub fn is_essential(&self) -> bool {
        self.is_essential
    }

    /// The line of the part's first occurrence, from 1.
    #[must_use]
    pub fn line(&self) -> Option<u32> {
        self.line
    }

    /// Why the part has no effect, for the author of the document.
    #[must_use]
    pub fn cause(&self) -> &'static str {
        if *self == Self::in_screening() {
            "a screening can only play, gather, pause, redirect and hang up"
        } else if self.attribute.is_some() {
            "the attribute is not supported, or its value is wrong"
        } else {
            "the element is unknown, or is not supported in this place"
        }
    }

    fn repeats(&self, earlier: &Self) -> bool {
        self.element == earlier.element
            && self.attribute == earlier.attribute
            && self.is_essential == earlier.is_essential
    }

    /// Stands for the verbs that a screening cannot run.
    pub(crate) fn in_screening() -> Self {
        Self {
            element: "Number".into(),
            attribute: Some("url".into()),
            is_essential: true,
            line: None,
        }
    }
}

impl fmt::Display for Skipped {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.attribute {
            Some(attribute) => write!(formatter, "<{} {attribute}>", self.element),
            None => write!(formatter, "<{}>", self.element),
        }
    }
}
