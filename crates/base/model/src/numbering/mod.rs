//! The destinations of dialled numbers, and lists of allowed ones.

mod allowed;
mod dialled;
mod emergency;
mod format;
mod plan;
mod received;
#[cfg(test)]
mod tests;

pub use allowed::{AllowedDestinations, InvalidDestination};
pub use dialled::DialledNumber;
pub use emergency::{EmergencyNumbers, InvalidEmergencyNumber};
pub use received::ReceivedFormat;
pub(crate) use received::has_national_prefix;
