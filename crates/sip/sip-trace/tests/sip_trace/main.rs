//! Tests of SIP traces and their exports.

mod hep;
mod pcap;
mod trace;
