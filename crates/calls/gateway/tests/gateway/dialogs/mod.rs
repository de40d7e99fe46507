//! Requests and timeouts inside dialogs: SIP over UDP, with a gateway clock that the tests advance.

mod abandoned;
mod agent;
mod bench;
mod byes;
mod carriers;
mod details;
mod floating;
mod hostile;
mod info;
mod liveness;
mod media;
mod moves;
mod next_hop;
mod privacy;
mod refer;
mod reliable;
mod replaces;
mod senders;
mod session;
mod unusual;
