//! Converts trunks, rules, accounts and route sets between the model and the API's messages. The API shows these messages,
//! and the log stores them, so each setting has one conversion.
//!
//! Each file has both directions of its subject: `read_…` parses a message, and `write_…` makes one. Neither touches ids,
//! times or secrets: the API and the log add those in their own ways. Read `trunk.rs` first.
//!
//! Reading only parses, because it must accept whatever a log has stored. Limits belong in `catalog`.

mod account;
mod error;
mod media;
mod profile;
mod route_set;
mod rule;
mod trunk;
mod trunk_options;
mod values;

pub use account::{
    read_account, read_account_media, read_emergency_numbers, read_quota, write_account,
};
pub use error::FieldError;
pub use media::{read_encryption, read_media};
pub use route_set::{read_route_set, write_route_set};
pub use rule::{
    add_rule_options, pin_of, read_agent, read_priority, read_room_config, read_rule,
    read_rule_kind, read_trunk_id, write_rule, write_rule_options,
};
pub use trunk::{
    read_inbound_trunk, read_outbound_trunk, read_ringing_status, read_transport,
    write_inbound_trunk, write_outbound_trunk,
};
pub use trunk_options::{
    OwnFields, add_trunk_options, read_limits, write_limits, write_trunk_options,
};
pub use values::{
    parse_each, parse_or_none, read_address, read_duration, read_include, read_map, read_region,
    read_residency, read_room_name, write_duration, write_map,
};

type Result<T, E = FieldError> = std::result::Result<T, E>;
