//! The operations on calls that several APIs share.
//!
//! | Type | Subject |
//! |---|---|
//! | [`CallFinder`] | Finds and lists the calls of all nodes |
//! | [`FeedService`] | Ended calls, their corrections and their erasures, after a cursor |
//! | [`CallService`] | Places, transfers and moves calls |
//! | [`EgressService`] | Recordings |
//! | [`ProjectService`] | Projects and their usage, which are Twilio's subaccounts |
//! | [`records::Records`] | The call records of this node, in memory and in its databases |
//!
//! The arguments are the messages of LiveKit's API and of Admin, because nodes exchange these anyway. Each operation checks
//! its grant itself, so that there is one check for all APIs.

pub mod call_to_wire;
mod call_view;
mod calls;
mod egress;
mod feed;
mod finder;
pub mod hidden_numbers;
mod lent_headers;
mod losses;
mod projects;
pub mod records;

pub use call_view::CallView;
pub use calls::{CallService, DryRun, GATEWAY_HOST, attempts_to_wire, with_details};
pub use egress::EgressService;
pub use egress::config::{CallLayout, RecordingsConfig};
pub use egress::index::{CallRecordings, ClusterIndex, ErasedRecordings, recorded_call};
pub use egress::local::LocalRecorder;
pub use feed::FeedService;
pub use finder::{CallFinder, ExtraFilters, Scan, is_page_token, read_number_search, trunk_filter};
pub use projects::from_wire::{numbers_update, replacement as project_replacement};
pub use projects::to_wire::{change as project_change, project as project_message};
pub use projects::{ProjectService, today};
