//! LiveKit's SIP and room services over the stored trunks and rules, and the rooms of the cluster.

mod addresses;
mod dialtone;
mod duration;
mod egress_secrets;
pub(crate) mod from_wire;
pub(crate) mod json;
pub(crate) mod limits;
mod list;
mod move_participant;
pub(crate) mod options;
mod outbound_call;
pub(crate) mod participant_service;
mod participants;
pub(crate) mod room_service;
mod sip_failure;
mod sip_service;
mod source_call;
mod sponsor;
pub(crate) mod to_wire;
mod transfer;
