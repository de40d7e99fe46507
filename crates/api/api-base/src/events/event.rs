//! Webhook events, and the JSON bodies in which they are sent.
//!
//! A *final event* reports the end of a room, call or other subject. It is stored in advance, so that it can still be
//! sent after the node has stopped or was killed.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_model::{CallId, IdSuffix, ProjectId, RoomName, Timestamp, WebhookEvent};
use tandem_webhooks::Delivery;

use crate::messages::to_wire::seconds;
use crate::time::rfc3339_millis;

const FNV_OFFSET_BASIS: u128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d;
const FNV_PRIME: u128 = 0x0100_0000_0000_0000_0000_013b;

/// An event without its time. Final events are stored in this form, so the names of fields must stay.
#[derive(Serialize, Deserialize)]
pub struct Event {
    /// See [`Self::project`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    project: String,
    pub format: Format,
    pub name: String,
    pub room: Option<String>,
    pub call: Option<String>,
    fields: Value,
    /// Set if several nodes may send the event. Other events get a random id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    id: Option<String>,
}

/// The API whose receivers get an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Format {
    LiveKit,
    VideoSdk,
}

/// An event of a room, call or other subject whose end must be reported in any case.
pub struct Report {
    /// `None` if only the final event changes.
    pub event: Option<Event>,
    /// Identifies the subject. A subject with events in both formats needs two ids.
    pub subject: String,
    /// Sent if the node stops or is killed before the next report. `None` once the subject has ended.
    pub final_event: Option<Event>,
}

/// The body of a request in LiveKit's form.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct LiveKitBody<'a> {
    id: &'a str,
    event: &'a str,
    /// Seconds since 1970. The JSON form of protobuf has 64-bit numbers as text.
    created_at: String,
    #[serde(flatten)]
    fields: &'a Value,
}

/// The body of a request in VideoSDK's form.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct VideoSdkBody<'a> {
    id: &'a str,
    webhook_type: &'a str,
    timestamp: String,
    data: &'a Value,
}

impl Event {
    /// An event in LiveKit's form, with a name of `LiveKitWebhooks::EVENTS`. `fields` must be a struct, whose
    /// messages come from [`tandem_wire::canonical_json`]. Events of one room arrive in order.
    pub fn livekit(name: &str, room: Option<&RoomName>, fields: impl Serialize) -> Self {
        Self {
            project: room.map(RoomName::project).unwrap_or_default().to_field(),
            format: Format::LiveKit,
            name: name.to_owned(),
            room: room.map(|room| room.as_str().to_owned()),
            call: None,
            id: None,
            fields: serde_json::to_value(fields).expect("the fields of an event have a JSON form"),
        }
    }

    /// An event for the webhooks of VideoSDK's API. Events of one room arrive in order.
    pub fn videosdk(name: WebhookEvent, room: Option<&RoomName>, data: Value) -> Self {
        Self {
            format: Format::VideoSdk,
            ..Self::livekit(name.as_str(), room, data)
        }
    }

    /// Also keeps the order of a call's events, although a call begins without a room and may change it.
    pub fn of_call(self, call: &CallId) -> Self {
        Self {
            project: call.project().to_field(),
            call: Some(call.to_string()),
            ..self
        }
    }

    /// Gives the end of a call the same id at every node. If a node fails just as it reports the end, another one may
    /// report it again, and receivers then know it for a repetition.
    pub fn with_id_of_end(self, call: &CallId, started: Timestamp) -> Self {
        // The start is part of it, because a repeated idempotency key gives a later call the same id.
        let text = format!("{:?}/{call}/{}", self.format, started.unix_nanos);
        self.with_id_from(&text)
    }

    /// Derives the id from a text, so that every node gives the event the same one.
    #[must_use]
    pub fn with_id_from(self, text: &str) -> Self {
        // FNV-1a, because all releases must compute the same.
        let hash = text.bytes().fold(FNV_OFFSET_BASIS, |hash, octet| {
            (hash ^ u128::from(octet)).wrapping_mul(FNV_PRIME)
        });
        Self {
            id: Some(event_id(hash)),
            ..self
        }
    }

    /// Sends an event without a room or call to the receivers of a project.
    #[must_use]
    pub fn in_project(self, project: ProjectId) -> Self {
        Self {
            project: project.to_field(),
            ..self
        }
    }

    /// The project of its room or its call. Only the receivers of this project get the event.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        ProjectId::from_field(&self.project).unwrap_or_default()
    }

    /// The length of all names and texts in the event's fields.
    pub(crate) fn text_octets(&self) -> usize {
        text_octets(&self.fields)
    }

    /// Gives the event its id and time, and addresses it to each receiver.
    pub fn into_deliveries(self, receivers: Vec<String>, at: Timestamp) -> Vec<Delivery> {
        let id = self.id.unwrap_or_else(|| event_id(rand::random()));
        // Through a `Value`, which sorts all keys: the bytes of a body do not depend on how its event was made.
        let body = match self.format {
            Format::LiveKit => serde_json::to_value(LiveKitBody {
                id: &id,
                event: &self.name,
                created_at: seconds(at).to_string(),
                fields: &self.fields,
            }),
            Format::VideoSdk => serde_json::to_value(VideoSdkBody {
                id: &id,
                webhook_type: &self.name,
                timestamp: rfc3339_millis(at),
                data: &self.fields,
            }),
        }
        .expect("an event has a JSON form");
        let delivery = Delivery {
            project: self.project,
            event_id: id,
            event: self.name,
            receiver: String::new(),
            room: self.room,
            call: self.call,
            created_at: at.unix_nanos,
            callback: None,
            // Without spare capacity, which the limits of the outbox would not count.
            body: body.to_string().into_bytes().into_boxed_slice().into(),
        };
        receivers
            .into_iter()
            .map(|receiver| Delivery {
                receiver,
                ..delivery.clone()
            })
            .collect()
    }
}

fn event_id(bits: u128) -> String {
    format!("EV_{}", IdSuffix::from_random(bits).as_str())
}

fn text_octets(value: &Value) -> usize {
    match value {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(text_octets).sum(),
        Value::Object(fields) => fields
            .iter()
            .map(|(name, field)| name.len() + text_octets(field))
            .sum(),
        Value::Null | Value::Bool(_) | Value::Number(_) => 0,
    }
}
