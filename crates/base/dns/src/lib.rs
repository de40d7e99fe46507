//! Asynchronous DNS look-ups, and TCP connections to the addresses that they find.
//!
//! `getaddrinfo` blocks a thread until it gives up, and cannot be cancelled. API clients choose names, so one silent name
//! server would take all blocking threads of the node. Here a look-up is only a future.
//!
//! One silent server hides no healthy one: [`DnsClient`] falls back to the last good records, and [`connect()`] goes on to the
//! next address.
//!
//! The look-ups return boxed futures, because each crate that awaits an `async fn` compiles it again, with the whole resolver.

mod address;
mod client;
mod connect;
mod history;
mod host;
mod hosts_file;
mod name_servers;
mod race;
mod search;
mod silence;

pub use address::ResolvedAddress;
pub use client::{Answer, DnsClient, PendingAnswer};
pub use connect::{Connected, connect, connect_by_system_resolver};
pub use host::{SOFT_TIMEOUT, lookup_host};
pub use race::first_success;
pub use search::SearchList;
pub use silence::{ResponseWait, last_silence};

#[cfg(test)]
mod tests;
