//! SIP accounts, and the state of their phones.
//!
//! Twirp and gRPC reach them by [`AccountMethods`]; VideoSDK's API calls [`AccountService`].

mod methods;
mod selection;
mod servers;
mod service;

pub use methods::AccountMethods;
pub use selection::Selection;
pub use servers::SipServers;
pub use service::AccountService;
pub use service::presence::STATES;
