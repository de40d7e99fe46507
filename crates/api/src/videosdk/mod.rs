//! VideoSDK's API over the same trunks, rules, calls and rooms: `/v2/sip/…` and `/v2/rooms`.
//!
//! ```text
//! request ─► endpoint ─► token ─┬─► this node: fields ─► command ─► response
//!                               └─► the leader, under the same name
//! ```
//!
//! A routing rule is a dispatch rule with the trunks of its numbers; a gateway is a trunk. Both APIs share the stored
//! objects. Read `route::ENDPOINTS` and `serve.rs` first.

mod accounts;
mod answer;
mod auth;
mod call_from_wire;
mod call_to_wire;
mod calls;
mod fields;
mod gateway_from_wire;
mod gateway_to_wire;
mod gateways;
mod legacy;
mod numbers;
mod openapi;
mod page;
mod recordings;
mod request;
mod rooms;
mod route;
mod rule_from_wire;
mod rule_to_wire;
mod rules;
mod serve;
mod service;
mod webhooks;

pub(crate) use answer::{failure, time};
pub use auth::VideoSdkKeys;
pub(crate) use request::SERVICE;
pub(crate) use service::VideoSdk;
pub(crate) use webhooks::payload::call_event;
pub(crate) use webhooks::receivers::CatalogReceivers;
pub(crate) use webhooks::signer::SigningKeyGenerator;
pub(crate) use webhooks::webhook_spec;
