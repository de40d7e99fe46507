//! Decides and applies changes of trunks and dispatch rules.
//!
//! [`decide`] turns a [`Command`] into an [`Envelope`] of [`Event`]s or a [`Refusal`]; [`ClusterCatalog`] is the state
//! after all events, with a [`ProjectCatalog`] for each project. All are pure: ids, wall-clock time and random bits are passed
//! in as [`Facts`]. `tandem-dispatch` finds the rule for a call; `tandem-consensus` replicates the log.

mod account_update;
mod accounts;
mod actor;
mod api_keys;
mod audit;
mod catalog;
mod change;
mod claims;
mod command;
mod compaction;
mod decide;
mod delta_chains;
mod draft;
mod event;
mod guard;
mod guards;
mod hash_index;
mod home_country;
pub mod joining;
mod lent;
mod lent_references;
mod list_change;
mod listed_numbers;
mod log_usage;
mod merge;
mod multimap;
mod number_owners;
mod number_set;
mod numbers;
mod object;
mod plan;
mod project_command;
mod projection;
mod refusal;
mod reseal;
mod revocations;
mod ring_groups;
mod rollback;
mod route_graph;
mod rule_graph;
mod rule_work;
mod stored_lists;
pub mod texts;
pub mod trust;
mod validate;
mod vault;

pub use account_update::{AccountUpdate, QuotaUpdate};
pub use accounts::Accounts;
pub use actor::{Actor, Origin};
pub use api_keys::{
    ApiKeys, KeyCommand, KeyEvent, KeyLimitsUpdate, KeyUpdate, OperatorKey, RunningCalls,
};
pub use audit::{AuditEntry, AuditedAction};
pub use catalog::ProjectCatalog;
pub use catalog::cluster::ClusterCatalog;
pub use catalog::lookup::{Property, is_broad};
pub use catalog::names::NamedKind;
pub use catalog::projects::Projects;
pub use catalog::targets::{InvalidTarget, rule_targets, twiml_targets, written_targets};
pub use change::Change;
pub use command::{
    Command, DispatchRuleUpdate, InboundTrunkUpdate, OutboundTrunkUpdate, RoutingRuleUpdate,
    RuleSwitches, Transaction,
};
pub use compaction::{Compaction, Cut};
pub use decide::{
    Facts, check_across_projects, check_expected, decide, events_of_command, shares_numbers,
};
pub use delta_chains::DeltaChains;
pub use draft::Draft;
pub use event::{Envelope, Event, ProjectEvent};
pub use guard::{
    Guard, GuardCalls, GuardConclusion, GuardEvent, GuardOutcome, GuardTerms, GuardVerdict,
};
pub use guards::Guards;
pub use list_change::ListChange;
pub use listed_numbers::{ListedNumbers, Listing};
pub use log_usage::{DailyWrites, LogUsage};
pub use multimap::Multimap;
pub use number_set::NumberSet;
pub use object::{Object, ObjectId, rung_accounts};
pub use plan::{Plan, Problem, plan};
pub use project_command::{ProjectCommand, ProjectEdit, ProjectRollback, ProjectUpdate};
pub use projection::{Difference, Projection};
pub use refusal::Refusal;
pub use reseal::{Resealer, Resealing};
pub use revocations::{TokenRevocation, TokenRevocations, TokensRevoked};
pub use rollback::Rollback;
pub use stored_lists::has_new_list_entries;
pub use validate::{
    attribute_warnings, check_call, check_has_codec, check_inline_trunk, number_warnings,
    reservation_warning,
};
pub use vault::{
    RESEALED_TOGETHER, Rotation, Rotations, SecretId, SecretKind, VaultCommand, VaultEvent,
};
