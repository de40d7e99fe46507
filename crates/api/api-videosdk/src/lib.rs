//! VideoSDK's API over the same trunks, rules, calls and rooms: `/v2/sip/…` and `/v2/rooms`.
//!
//! A routing rule is a dispatch rule with the trunks of its numbers; a gateway is a trunk. Both APIs share the stored
//! objects. Read the table in `endpoints.rs` first.
//!
//! The doc comments of types that derive `ToSchema` or `IntoParams` appear in `/v2/openapi.json`, so they address clients.

mod accounts;
mod answer;
mod auth;
mod body;
mod calls;
mod dialect;
mod endpoints;
mod gateways;
mod numbers;
mod page;
mod recordings;
mod request;
mod rooms;
mod rules;
mod values;
mod webhooks;

pub use answer::failure;
pub use auth::VideoSdkKeys;
pub use dialect::VideoSdk;
pub use endpoints::VideoSdkMethods;
pub use webhooks::payload::call_event;
pub use webhooks::receivers::CatalogReceivers;
