//! Tests of the transaction layer: message by message, and with many calls over a simulated network.

mod altered;
mod bounds;
mod cancel;
mod connection;
mod dialog;
mod digest;
mod inherited;
mod invite;
mod ipv6;
mod network;
mod non_invite;
mod policy;
mod probe;
mod registrant;
mod request;
mod resend;
mod rig;
mod routing;
mod torture;
mod uac;
