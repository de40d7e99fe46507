//! One struct for each section of the file. A field is the only declaration of its key:
//!
//! - The doc comment is the text for operators, in `docs/reference/configuration.md` and in editors.
//! - The type and the attributes give syntax and range, for `config check` and the same two places.
//! - The `Default` of the struct gives the default.
//!
//! Relations between keys are in `config::check`.

mod api;
mod capture;
mod cluster;
mod failover;
mod limits;
mod node;
mod oidc;
mod public;
mod recordings;
mod records;
mod rooms;
mod rtp;
mod servers;
mod sip;
mod siprec;
mod speech;
mod storage;
mod streams;
mod telemetry;
mod transcription;
mod webhooks;
mod webrtc;

use std::net::{Ipv4Addr, SocketAddr};

pub use self::api::Api;
pub use self::capture::Capture;
pub use self::cluster::{Cluster, ClusterTiming, Tls};
pub use self::failover::Failover;
pub use self::limits::Limits;
pub use self::node::{Country, Node, Role};
pub use self::oidc::Oidc;
pub use self::public::Public;
pub use self::recordings::{Recordings, S3};
pub use self::records::Records;
pub use self::rooms::{Backend, LiveKit, Rooms};
pub use self::rtp::Rtp;
pub use self::servers::{Grpc, Http, Metrics};
pub use self::sip::{
    Answer, Listener, Outbound, PeerNetwork, PerSource, Refusals, Registrar, SecureTransport, Sip,
    SipCertificate, SipLimits, SipTls, Transport,
};
pub use self::siprec::Siprec;
pub use self::speech::Speech;
pub use self::storage::{History, Secrets, Storage};
pub use self::streams::Streams;
pub use self::telemetry::{LogFormat, Telemetry};
pub use self::transcription::Transcription;
pub use self::webhooks::{ReceiverUrl, Webhooks};
pub use self::webrtc::{Turn, WebRtc};

fn loopback(port: u16) -> SocketAddr {
    SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port)
}
