//! Reads the answer of a *routing callback*: an HTTP request by which a dispatch rule asks an application how to route
//! one call. The *answer* is the JSON body of the response.
//!
//! The JSON is read by hand, because the errors of a derived reader quote values. These errors go into records, and a value
//! may be a PIN or a token.

use serde_json::{Map, Value};
use tandem_call::MAX_PIN_DIGITS;
use tandem_model::attribute::{self, Place};
use tandem_model::{AgentDispatch, Attributes, Pin, RoomName, RoutingPolicy};

/// The most octets of an answer. It is kept small, because it is saved in each copy of its call for failover.
pub(crate) const MAX_ANSWER_LEN: usize = 32 << 10;

/// The changes that a callback makes to the rule, for one call. The default changes nothing.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub(crate) struct Answer {
    /// The status that refuses the call. All other fields are empty then.
    pub(crate) refuse: Option<u16>,
    pub(crate) pin: Option<Pin>,
    pub(super) room: Option<RoomName>,
    pub(super) agent: Option<AgentDispatch>,
    pub(super) metadata: Option<Box<str>>,
    /// Also has `stream`, `voice_url`, `headers` and `forward`, as the attributes with which a rule would set them.
    pub(super) attributes: Attributes,
}

/// The fault of an answer. The text names a field, and never a value.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct BadAnswer(pub(super) String);

impl Answer {
    /// An empty body is the default answer, and `null` stands for an absent field.
    pub(crate) fn parse(body: &[u8]) -> Result<Self, BadAnswer> {
        let mut answer = Self::default();
        if body.trim_ascii().is_empty() {
            return Ok(answer);
        }
        let json = serde_json::from_slice(body)
            .map_err(|error| BadAnswer(format!("the answer is not JSON: {error}")))?;
        for (name, value) in fields("the answer", &json)? {
            answer.set(name, value)?;
        }
        let only_refusal = Self {
            refuse: answer.refuse,
            ..Self::default()
        };
        if answer.refuse.is_some() && answer != only_refusal {
            return Err(wrong("refuse", "write no other field beside it"));
        }
        Ok(answer)
    }

    /// Whether the answer has the field `forward`.
    pub(crate) fn forwards(&self) -> bool {
        self.attributes.contains_key(attribute::ROUTE_FORWARD)
    }

    fn set(&mut self, name: &str, value: &Value) -> Result<(), BadAnswer> {
        match name {
            "refuse" => {
                let status = RoutingPolicy::refusal_status(&value.to_string());
                self.refuse = Some(status.map_err(|remedy| wrong(name, &remedy))?);
            }
            "room_name" => {
                let room = RoomName::try_new(text(name, value)?);
                self.room = Some(room.map_err(|fault| wrong(name, &fault.to_string()))?);
            }
            "pin" => self.pin = pin(text(name, value)?)?,
            "agent" => self.agent = Some(agent(value)?),
            "metadata" => self.metadata = Some(text(name, value)?.into()),
            "attributes" => self.set_attributes(value)?,
            "stream" => self.set_stream(value)?,
            "headers" => self.set_headers(value)?,
            "voice_url" => self.insert(attribute::VOICE_URL, text(name, value)?),
            "forward" => self.insert(attribute::ROUTE_FORWARD, text(name, value)?),
            _ => {
                let known = "write room_name, pin, agent, stream, voice_url, metadata, attributes, headers, forward or refuse";
                return Err(wrong(name, known));
            }
        }
        Ok(())
    }

    fn set_attributes(&mut self, attributes: &Value) -> Result<(), BadAnswer> {
        for (name, value) in fields("attributes", attributes)? {
            let value = text(&format!("attributes.{name}"), value)?;
            attribute::check(Place::Callback, name, value)
                .map_err(|error| BadAnswer(error.without_value()))?;
            self.insert(name, value);
        }
        Ok(())
    }

    /// The values are checked later, like the attributes of a rule.
    fn set_stream(&mut self, stream: &Value) -> Result<(), BadAnswer> {
        if !stream["url"].is_string() {
            return Err(wrong("stream", "write an object with a url"));
        }
        for (key, value) in fields("stream", stream)? {
            let attribute = [attribute::STREAM_PREFIX, key].concat();
            match key {
                "parameters" => self.set_parameters(value)?,
                "sample_rate" if value.is_u64() => self.insert(&attribute, &value.to_string()),
                _ => self.insert(&attribute, text(&format!("stream.{key}"), value)?),
            }
        }
        Ok(())
    }

    /// The names and values are checked later, like the attributes of a rule.
    fn set_headers(&mut self, headers: &Value) -> Result<(), BadAnswer> {
        for (name, value) in fields("headers", headers)? {
            let value = text(&format!("headers.{name}"), value)?;
            self.insert(&[attribute::HEADERS_ADD, name].concat(), value);
        }
        Ok(())
    }

    fn set_parameters(&mut self, parameters: &Value) -> Result<(), BadAnswer> {
        for (name, value) in fields("stream.parameters", parameters)? {
            let value = text(&format!("stream.parameters.{name}"), value)?;
            self.insert(&[attribute::STREAM_PARAMETER, name].concat(), value);
        }
        Ok(())
    }

    fn insert(&mut self, name: &str, value: &str) {
        self.attributes.insert(name.into(), value.into());
    }
}

pub(super) fn pin(text: &str) -> Result<Option<Pin>, BadAnswer> {
    if text.len() > MAX_PIN_DIGITS || !text.bytes().all(|octet| octet.is_ascii_digit()) {
        let remedy = format!("write at most {MAX_PIN_DIGITS} digits");
        return Err(wrong("pin", &remedy));
    }
    Ok(Pin::new(text))
}

/// Reads a name, or an object with the name and the settings of the job.
fn agent(value: &Value) -> Result<AgentDispatch, BadAnswer> {
    let mut agent = AgentDispatch::default();
    if let Some(name) = value.as_str() {
        agent.agent_name = name.into();
    } else {
        for (key, value) in fields("agent", value)? {
            let field = format!("agent.{key}");
            match key {
                "agent_name" => agent.agent_name = text(&field, value)?.into(),
                "metadata" => agent.metadata = text(&field, value)?.into(),
                "deployment" => agent.deployment = text(&field, value)?.into(),
                _ => return Err(wrong(&field, "write agent_name, metadata or deployment")),
            }
        }
    }
    if agent.agent_name.is_empty() {
        return Err(wrong("agent", "write the agent's name"));
    }
    Ok(agent)
}

/// The fields of an object that are not `null`.
fn fields<'a>(
    field: &str,
    value: &'a Value,
) -> Result<impl Iterator<Item = (&'a str, &'a Value)> + use<'a>, BadAnswer> {
    let object: &Map<_, _> = value
        .as_object()
        .ok_or_else(|| wrong(field, "write an object"))?;
    let present = object.iter().filter(|(_, value)| !value.is_null());
    Ok(present.map(|(name, value)| (name.as_str(), value)))
}

fn text<'a>(field: &str, value: &'a Value) -> Result<&'a str, BadAnswer> {
    value.as_str().ok_or_else(|| wrong(field, "write a string"))
}

pub(super) fn wrong(field: &str, remedy: &str) -> BadAnswer {
    BadAnswer(format!("{field:.64} is wrong: {remedy}"))
}
