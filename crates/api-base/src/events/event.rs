use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tandem_model::{CallId, IdSuffix, RoomName, Timestamp, WebhookEvent};
use tandem_webhooks::Delivery;

use crate::messages::to_wire::seconds;
use crate::time::rfc3339_millis;

/// An event without its id and time. Final events are stored in this form, so the names of fields must stay.
#[derive(Serialize, Deserialize)]
pub struct Event {
    pub format: Format,
    pub name: String,
    pub room: Option<String>,
    pub call: Option<String>,
    fields: Value,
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

impl Event {
    /// An event of [`LiveKitWebhooks::EVENTS`](super::LiveKitWebhooks::EVENTS). `fields` must be a JSON object, whose
    /// messages come from [`tandem_wire::canonical_json`]. Events of one room arrive in order.
    pub fn livekit(name: &str, room: Option<&RoomName>, fields: Value) -> Self {
        Self {
            format: Format::LiveKit,
            name: name.to_owned(),
            room: room.map(|room| room.as_str().to_owned()),
            call: None,
            fields,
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
            call: Some(call.to_string()),
            ..self
        }
    }

    /// The length of all names and texts in the event's fields.
    pub(crate) fn text_octets(&self) -> usize {
        text_octets(&self.fields)
    }

    /// Gives the event its id and time, and addresses it to each receiver.
    pub fn into_deliveries(self, receivers: Vec<String>, at: Timestamp) -> Vec<Delivery> {
        let id = format!("EV_{}", IdSuffix::from_random(rand::random()).as_str());
        let mut body = match self.format {
            Format::LiveKit => {
                let mut body = self.fields;
                body["event"] = self.name.as_str().into();
                body["createdAt"] = seconds(at).to_string().into();
                body
            }
            Format::VideoSdk => {
                json!({"webhookType": self.name, "timestamp": rfc3339_millis(at), "data": self.fields})
            }
        };
        body["id"] = id.as_str().into();
        let delivery = Delivery {
            event_id: id,
            event: self.name,
            receiver: String::new(),
            room: self.room,
            call: self.call,
            created_at: at.unix_nanos,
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
