//! Load generators and baselines that measure Tandem from outside.
//!
//! - `tandem-siplat` measures the set-up time of calls.
//! - `tandem-outload` compares outbound and inbound calls.
//! - `tandem-rtpload` places calls and sends RTP in them. `tandem-udp-echo` is its baseline.
//! - `tandem-streamload` compares calls with streams to a bare relay from UDP to WebSocket.
//! - `tandem-clusterload` writes to three nodes of Tandem or etcd, and kills the leader.
//! - `tandem-soak` keeps a node busy for an hour with phones that behave like real ones.
//!
//! The server uses nothing of this crate. Read [`pump::Pump`] and [`uac::Uac`] first.

pub mod baseline;
pub mod callee;
pub mod cluster;
pub mod cpu;
pub mod echo;
pub mod histogram;
pub mod marker;
pub mod pump;
pub mod receiver;
pub mod report;
mod sip;
pub mod soak;
pub mod streams;
pub mod trial;
pub mod uac;
