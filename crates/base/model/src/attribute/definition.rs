//! The columns of the table.

use std::fmt;

use super::value::Value;

/// A row of the table.
#[derive(Debug)]
pub struct Definition {
    /// A name that ends in a dot stands for all names that begin with it.
    pub(super) name: &'static str,
    pub(super) value: Value,
    pub(super) access: Access,
    pub(super) meaning: &'static str,
}

/// The parties that may set an attribute.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Access {
    /// Users set it, in these places.
    Setting(&'static [Place]),
    /// Tandem sets it. A request for one call, or a mapped header, may set it too, as with LiveKit.
    Reported,
    /// Only Tandem sets it, because it ties a participant to a call or an account, or the carrier asserts it.
    Reserved,
    /// Tandem sets it, but applications may use the name too.
    Shared,
}

/// A field in which users write attributes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Place {
    /// The `attributes` of a dispatch rule for inbound calls.
    Rule,
    /// The `attributes` of a rule for outbound calls, which no call gets.
    OutboundRule,
    /// The `attributes` in the answer of a routing callback.
    Callback,
    /// The `participant_attributes` of an outbound call.
    Call,
    /// The `attributes` of a SIP account. A call to the account gets them as if its request had them.
    Account,
    /// An update of a phone in a room.
    Participant,
    /// An update of any other participant.
    OtherParticipant,
    /// A name in `headers_to_attributes`.
    FromHeader,
    /// A name in `attributes_to_headers`.
    ToHeader,
}

impl Definition {
    /// The name, or the common beginning of several names if it ends in a dot.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// One or two sentences in Markdown, with the default.
    #[must_use]
    pub fn meaning(&self) -> &'static str {
        self.meaning
    }

    /// The places in which the attribute is a setting; empty if Tandem sets it.
    #[must_use]
    pub fn places(&self) -> &'static [Place] {
        match self.access {
            Access::Setting(places) => places,
            Access::Reported | Access::Reserved | Access::Shared => &[],
        }
    }

    /// `NAME=VALUE` for each value that can be listed, or else the text up to the part that the user chooses.
    #[must_use]
    pub fn completions(&self) -> Vec<String> {
        let name = self.name;
        match self.value.choices() {
            [] if self.is_prefix() => vec![name.to_owned()],
            [] => vec![format!("{name}=")],
            choices => choices
                .iter()
                .map(|choice| format!("{name}={choice}"))
                .collect(),
        }
    }

    pub(super) fn is_setting(&self) -> bool {
        !self.places().is_empty()
    }

    pub(super) fn matches(&self, name: &str) -> bool {
        if self.is_prefix() {
            name.len() > self.name.len() && name.starts_with(self.name)
        } else {
            name == self.name
        }
    }

    fn is_prefix(&self) -> bool {
        self.name.ends_with('.')
    }
}

/// The name, with a placeholder for the part that the user chooses.
impl fmt::Display for Definition {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let placeholder = if self.is_prefix() { "NAME" } else { "" };
        write!(formatter, "{}{placeholder}", self.name)
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Rule => "a rule for inbound calls",
            Self::OutboundRule => "a rule for outbound calls",
            Self::Callback => "a routing callback",
            Self::Call => "the request for an outbound call",
            Self::Account => "an account",
            Self::Participant => "an update of a SIP participant",
            Self::OtherParticipant => "a participant without a call",
            Self::FromHeader => "headers_to_attributes",
            Self::ToHeader => "attributes_to_headers",
        })
    }
}
