//! Decides which trunk admits an inbound call and which dispatch rule takes it.
//!
//! The live path, the dry run and *explain* share one function behind [`Matcher::evaluate`] and [`Matcher::explain`].
//! The matcher is an index over the catalog: a match looks up hashed keys instead of scanning trunks and rules, and one
//! event updates the index in place. [`entry`] gives a matched call its room, identity and attributes. [`placement`]
//! chooses the gateway of an outbound call, [`residency`] finds the regions that a call never leaves, and [`parts`] says
//! where its other parts would be. `tandem-catalog` validates trunks and rules before they are stored.
//! [`Routing`] plays calls that are not live along their whole [`CallPath`], for [`explain`] and [`policy_tests`].
//! Read [`Attempt`] and [`Decision`] first; `NOTES.md` lists the differences from LiveKit with their reasons.

mod asserted;
mod attempt;
mod bucket;
mod built_in;
mod call_path;
mod candidate;
pub mod carrier_paths;
mod circuit_breaker;
mod considered;
mod continuation;
mod country_routes;
pub mod destinations;
pub mod directory;
pub mod emergency;
mod entry;
pub mod explain;
mod formats;
mod headers;
mod invite;
mod key;
mod line_groups;
mod links;
mod listed_networks;
mod map;
mod matcher;
mod options;
pub mod parties;
pub mod parts;
pub mod placement;
pub mod policy_tests;
mod privacy;
mod projects;
pub mod residency;
pub mod route_sets;
mod routing;
mod rule_set;
mod rules;
mod sources;
mod split;
mod stem_forms;
mod stub;
mod trie;
mod trunk_entry;
mod trunk_index;
mod trunkless;

pub use asserted::{asserted_attributes, display_name};
pub use attempt::{Attempt, Decision, Match, Refusal, Verdict};
pub use built_in::BuiltInRule;
pub use call_path::{CallPath, CallPathInput, CallTime};
pub use candidate::precedence;
pub use circuit_breaker::{AttemptOutcome, CircuitBreaker};
pub use considered::{Considered, MAX_CONSIDERED, Outcome};
pub use continuation::{can_share_room, next_rule, requires_encryption, rule_after};
pub use entry::{Entry, account_attributes, entry, has_unique_room, merged_media, room_name};
pub use formats::HeaderField;
pub use headers::{header_attributes, header_rules};
pub use invite::{Invite, RequestUris};
pub use line_groups::LineGroups;
pub use links::{RuleLink, RuleLinks};
pub use matcher::{CallNumbers, Matcher};
pub use options::takes_calls;
pub use privacy::{HiddenParty, PseudonymKey, asks_for_privacy};
pub use projects::{ClusterRouting, Recipient};
pub use routing::{Routed, Routing};
pub use split::{SplitCall, choose_target, with_chosen_agent};
pub use tandem_model::PinInput;
pub use trunkless::CallsWithoutTrunk;
