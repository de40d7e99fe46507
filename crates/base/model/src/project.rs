//! Projects: separate namespaces in one cluster, such as customers, or staging and production.

use strum::{EnumString, IntoStaticStr};

use crate::{ApiKeyId, PhoneNumber, ProjectId, Quota, Residency, SpeechLimits, Stamps, TrunkId};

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
    /// Trunks of both directions and route sets of the default project, which it may use with its reserved numbers.
    pub carriers: Vec<TrunkId>,
    /// Whether it may use trunks of its own beside those.
    pub own_trunks: OwnTrunks,
    /// The regions that its calls never leave.
    pub residency: Residency,
    /// Its share of the cluster.
    pub limits: ProjectLimits,
}

/// Whether a project may use trunks of its own, beside those that the operator has lent to it.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum OwnTrunks {
    /// They may lead anywhere but to the operator's carriers, which may trust the cluster's address.
    #[default]
    Allowed,
    /// The project has only its lent carriers.
    Forbidden,
    /// They may also lead to the operator's carriers, for a customer that has its own account there.
    OperatorCarriers,
}

impl OwnTrunks {
    /// The name in messages.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Reads the output of [`Self::name`].
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}

/// Whether a project is served.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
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
        self.into()
    }

    /// Reads the output of [`Self::name`].
    #[must_use]
    pub fn of_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}

/// The limits of a project. 0 means no limit, and a megabyte has 2^20 bytes.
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
    /// Size of all its objects and policy tests. Default: 16.
    pub object_megabytes: u32,
    /// Size of the changes that it adds to the log in a day (UTC). Default: 50.
    pub log_megabytes_per_day: u32,
    /// Combinations of trunk, caller and called number in all its rules and inbound trunks. Default: 30,000.
    pub rule_work: u32,
    /// Size of its webhooks that wait for delivery, at each node. Default: 32.
    pub webhook_megabytes: u32,
    /// Size of the metadata and attributes in its rooms, at each node. Default: 32.
    pub metadata_megabytes: u32,
    /// Recordings that run at once, at each node. Default: 100.
    pub concurrent_recordings: u32,
    /// Size of its recordings on the disk of each node. Default: 50,000.
    pub recording_megabytes: u32,
    /// Its use of the speech recogniser and of speech servers. Default: no limit.
    pub speech: SpeechLimits,
}

impl ProjectLimits {
    /// Converts a limit in megabytes to bytes. No limit becomes `u64::MAX`.
    #[must_use]
    pub fn bytes(megabytes: u32) -> u64 {
        match megabytes {
            0 => u64::MAX,
            megabytes => u64::from(megabytes) << 20,
        }
    }
}

impl Default for ProjectLimits {
    fn default() -> Self {
        Self {
            quota: Quota::default(),
            requests_per_second: 1_000,
            rooms: 1_000,
            workers: 100,
            objects: 10_000,
            object_megabytes: 16,
            log_megabytes_per_day: 50,
            rule_work: 30_000,
            webhook_megabytes: 32,
            metadata_megabytes: 32,
            concurrent_recordings: 100,
            recording_megabytes: 50_000,
            speech: SpeechLimits::default(),
        }
    }
}
