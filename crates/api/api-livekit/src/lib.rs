//! LiveKit's services for SIP, rooms and recordings.
//!
//! | Folder | Service | Subject |
//! |---|---|---|
//! | `sip` | `SipService` | Trunks and dispatch rules |
//! | `calls` | [`CallService`] | Outbound calls, transfers and moves |
//! | `rooms` | `RoomService` | Rooms and participants |
//! | `egress` | [`EgressService`] | Recordings |
//!
//! Each method checks its grant itself, so that there is one check for all protocols. Read `methods.rs` first.

mod calls;
mod egress;
mod methods;
mod rooms;
mod sip;

pub use calls::CallService;
pub use egress::EgressService;
pub use egress::config::{CallLayout, RecordingsConfig};
pub use egress::index::{CallRecordings, ClusterIndex, ErasedRecordings, recorded_call};
pub use methods::LiveKitMethods;
pub use sip::SipService;
