//! Records the SIP messages and media events of recent calls, and the timelines of their applications.
//!
//! The SIP thread passes on each message that it receives or sends, and only its `Call-ID` is parsed. Memory, calls,
//! and the messages of a call are limited. Secrets are masked in all output. Read [`Capture`] and [`Captured`] first.
//! [`pcap`] writes files for Wireshark, and [`HepOwner`] sends messages to Homer.

mod arena;
mod call_id;
mod call_trace;
mod capture;
mod captured;
mod clock;
mod correlations;
mod hep;
mod hep_queue;
pub mod pcap;
mod quality_report;
mod store;
mod timeline;
mod view;
mod withheld;

pub use capture::{Capture, Counters, TimelineWriter};
pub use captured::{Captured, Direction, Entry, MediaFact, Quality, SipMessage, TraceEvent};
pub use hep::{HEP_QUEUE, HepConfig, HepOwner};
pub use quality_report::QualityReport;
pub use store::Bounds;
pub use view::{AddressParts, FieldParts, FieldView, MessageView, ViaParts};
