//! Projects: separate namespaces in one cluster, such as customers, or staging and production.

use strum::{EnumString, IntoStaticStr};

use crate::{ApiKeyId, PhoneNumber, ProjectId, ProjectLimits, Residency, Stamps, TrunkId};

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
    /// A copy with other settings.
    #[must_use]
    pub fn with_spec(&self, spec: ProjectSpec) -> Self {
        Self {
            id: self.id,
            stamps: self.stamps,
            first_key: self.first_key.clone(),
            spec,
        }
    }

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

impl ProjectSpec {
    /// A copy with other numbers. It does not copy the present ones, which may be many.
    #[must_use]
    pub fn with_numbers(&self, numbers: Vec<PhoneNumber>) -> Self {
        Self {
            name: self.name.clone(),
            state: self.state,
            domain: self.domain.clone(),
            numbers,
            carriers: self.carriers.clone(),
            own_trunks: self.own_trunks,
            residency: self.residency.clone(),
            limits: self.limits,
        }
    }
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
