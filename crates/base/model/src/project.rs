//! Projects: separate namespaces in one cluster, such as customers, or staging and production.

use crate::{ApiKeyId, PhoneNumber, ProjectId, Quota, Residency, Stamps, TrunkId};

/// A project other than the default one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Project {
    /// Never used again, even after the project is closed.
    pub id: ProjectId,
    /// The times of its creation and of the last change of `spec`.
    pub stamps: Stamps,
    /// The key that was created with it. Twilio's API uses this as the account's SID, even after its revocation.
    pub first_key: ApiKeyId,
    /// The settings, which only the operator changes.
    pub spec: ProjectSpec,
}

impl Project {
    /// The domain for its phones: the one that the operator has set, or else its id.
    #[must_use]
    pub fn sip_domain(&self) -> String {
        match &*self.spec.domain {
            "" => self.id.to_string(),
            domain => domain.to_owned(),
        }
    }
}

/// The settings of a project.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct ProjectSpec {
    /// A label for people; need not be unique.
    pub name: Box<str>,
    /// Whether its calls and requests are accepted.
    pub state: ProjectState,
    /// The SIP domain of its phones, in lower case; may be empty. Any domain whose first label is the id works too.
    pub domain: Box<str>,
    /// Numbers, prefixes and ranges that no other project can list.
    pub numbers: Vec<PhoneNumber>,
    /// Outbound trunks of the default project that it may call over, with its reserved numbers as caller ID.
    pub carriers: Vec<TrunkId>,
    /// The regions that its calls never leave.
    pub residency: Residency,
    /// Its share of the cluster.
    pub limits: ProjectLimits,
}

/// Whether a project is served.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum ProjectState {
    /// Its calls and requests are accepted.
    #[default]
    Active,
    /// New calls and requests are refused. Live calls go on, and emergency calls pass.
    Suspended,
    /// Its keys are revoked, and its objects and numbers are gone. This state is final.
    Closed,
}

impl ProjectState {
    /// The name in messages, which is also Twilio's status of an account.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Suspended => "suspended",
            Self::Closed => "closed",
        }
    }

    /// Reads the output of [`Self::name`].
    #[must_use]
    pub fn of_name(name: &str) -> Option<Self> {
        let all = [Self::Active, Self::Suspended, Self::Closed];
        all.into_iter().find(|state| state.name() == name)
    }
}

/// The limits of a project. 0 means no limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ProjectLimits {
    /// Its calls of both directions, in the whole cluster. Default: no limit.
    pub quota: Quota,
    /// Requests of all its keys to each node. Default: 1,000.
    pub requests_per_second: u32,
    /// Open rooms, beyond which clients open no more. Rooms of calls count, but are never refused. Default: 1,000.
    pub rooms: u32,
    /// Connected agent workers. Default: 100.
    pub workers: u32,
    /// Trunks, route sets, rules, country routes, webhooks and accounts. Default: 10,000.
    pub objects: u32,
}

impl Default for ProjectLimits {
    fn default() -> Self {
        Self {
            quota: Quota::default(),
            requests_per_second: 1_000,
            rooms: 1_000,
            workers: 100,
            objects: 10_000,
        }
    }
}
