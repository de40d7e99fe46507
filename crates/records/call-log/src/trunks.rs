//! The state of outbound trunks: their targets and registrations, as this node sees them.
//!
//! A *target* is one server address to which a trunk's host name resolves.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_model::Timestamp;

/// The state of a trunk that this node monitors.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct TrunkState {
    /// Why the trunk's address could not be resolved; `None` if it was resolved or not looked up.
    pub fault: Option<Box<str>>,
    /// The trunk's targets, preferred first. Empty if they are not checked.
    pub targets: Vec<TargetState>,
    /// The trunk's registration; `None` if this node does not register it.
    pub registration: Option<RegistrationState>,
    /// The addresses of its targets and its registrars.
    pub peers: Vec<IpAddr>,
}

/// The state of a target.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TargetState {
    /// `UDP`, `TCP` or `TLS`.
    pub transport: &'static str,
    /// The target's address.
    pub address: SocketAddr,
    /// Whether the target answers.
    pub health: TargetHealth,
    /// The last final status; `None` if the target did not answer.
    pub status: Option<u16>,
    /// The round-trip time of the last OPTIONS request.
    pub round_trip: Option<Duration>,
}

/// Whether a target answers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum TargetHealth {
    /// The target has not been checked yet.
    Unknown,
    /// The target answered with any status except 503.
    Up,
    /// The target did not answer, or answered with 503.
    Down,
}

/// The state of a registration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RegistrationState {
    /// The registrar's host, with the port if one is configured.
    pub registrar: Box<str>,
    /// The stage of the registration.
    pub stage: RegistrationStage,
    /// The last final status; `None` if the registrar did not answer.
    pub status: Option<u16>,
    /// When the registration expires.
    pub expires_at: Option<Timestamp>,
    /// Failures since the last successful REGISTER.
    pub failures: u32,
}

/// The stage of a registration.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum RegistrationStage {
    /// The first REGISTER has no result yet.
    Trying,
    /// The trunk is registered.
    Registered,
    /// The registration failed and is retried.
    Failed,
    /// The registration is being removed.
    Removing,
}

impl TargetHealth {
    /// All values.
    pub const ALL: [Self; 3] = [Self::Unknown, Self::Up, Self::Down];

    /// The name in the API and in metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl RegistrationStage {
    /// All values.
    pub const ALL: [Self; 4] = [Self::Trying, Self::Registered, Self::Failed, Self::Removing];

    /// The name in the API and in metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
