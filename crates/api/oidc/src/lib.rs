//! Signs people in with OpenID Connect, and verifies their ID tokens.
//!
//! ```text
//! console, command line ─► SignIn ─► the provider's token endpoint
//!                            │
//! a request's ID token ─► Provider::verify ◄─ the provider's keys, which a task keeps current
//! ```
//!
//! The ID token is the bearer token of a person's requests, so a node keeps no sessions. No type of `openidconnect`
//! leaves this crate. Read [`Provider`] first.

mod claims;
mod discovery;
mod error;
mod key_file;
mod person;
mod provider;
mod refusal;
mod settings;
mod sign_in;
mod transport;
mod verifier;

pub use claims::is_id_token;
pub use error::SignInError;
pub use person::Person;
pub use provider::Provider;
pub use refusal::Refusal;
pub use settings::{Issuer, Settings};
pub use sign_in::{Attempt, Authorization, DeviceAuthorization, DevicePoll, Session, SignIn};
