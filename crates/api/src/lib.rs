//! The external interfaces: Twirp over HTTP, gRPC, VideoSDK's REST API, health and metrics.
//!
//! ```text
//! servers     http  grpc  access       Twirp and gRPC call the same methods, by the table in `methods.rs`
//! protocols   livekit  signal  agents  egress  admin  accounts  objects  videosdk  webhooks
//! cluster     forward                  requests that another node has to serve
//! shared      api  call  context  auth  error
//! ```
//!
//! Modules use only those of lower lines, and `videosdk` and `admin` use `livekit`. `from_wire.rs` converts requests to
//! commands, or names the wrong field; `to_wire.rs` converts objects to responses. Commands are decided by
//! `tandem-control-plane`, and rooms are managed by `tandem-rooms`. Read [`Api`] and [`serve`] first.

mod access;
mod accounts;
mod admin;
mod agents;
mod api;
mod auth;
mod backend;
mod call;
mod context;
mod egress;
mod error;
mod explain;
mod forward;
mod grpc;
mod history;
mod http;
mod livekit;
mod methods;
mod objects;
mod request;
mod serve;
mod signal;
mod status_details;
mod targets;
mod timeouts;
mod tls;
mod traced;
mod videosdk;
mod webhooks;

pub use access::{AccessConfig, ClientLimits, KeyLimits};
pub use accounts::servers::SipServers;
pub use admin::watch::WatchBounds;
pub use api::{Answer, Api};
pub use auth::{Caller, Keys};
pub use egress::{CallLayout, RecordingsConfig};
pub use error::{ApiError, Code};
pub use forward::service::ForwardService;
pub use methods::METHODS;
pub use objects::draft::check_objects;
pub use serve::{ApiConfig, Options, Running, ServeError, serve, serve_with};
pub use signal::{IceServers, RelayedParticipants};
pub use videosdk::VideoSdkKeys;
pub use webhooks::LiveKitWebhooks;
