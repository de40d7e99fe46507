//! The CAs that the clients of servers outside the cluster trust, and the checks of certificates that
//! webpki cannot read. Read [`TrustedCas`] first.

mod bare_key;
mod cas;
mod names;

pub use bare_key::verify_tls12_signature_with_raw_key;
pub use cas::{CaError, TrustedCas, client_builder};
pub use names::{covers, ip_address};
