//! The id of a project.
//!
//! It is a part of the names of rooms, and of the ids of calls and API keys. So every node can tell the owner from the name
//! alone, also after a move or a restart.

use std::borrow::Cow;
use std::fmt;

/// The characters of an id. They are valid in DNS labels, and have no look-alikes.
const ALPHABET: &[u8; 32] = b"23456789abcdefghijkmnpqrstuvwxyz";

/// Identifies a project, as `p-` and four characters. The default is the operator's own project, which always exists.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct ProjectId([u8; Self::TAG_LEN]);

impl ProjectId {
    /// The operator's project, to which everything belongs in a cluster without other projects.
    pub const DEFAULT: Self = Self([0; Self::TAG_LEN]);
    /// The number of characters after the prefix.
    pub const TAG_LEN: usize = 4;
    pub(crate) const PREFIX: &str = "p-";
    const DEFAULT_NAME: &str = "default";

    /// Generates an id from the lowest 20 of these random bits.
    #[must_use]
    pub fn from_random(random: u128) -> Self {
        Self(std::array::from_fn(|index| {
            ALPHABET[(random >> (5 * index)) as usize % ALPHABET.len()]
        }))
    }

    /// Reads the output of `Display`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        if text == Self::DEFAULT_NAME {
            return Some(Self::DEFAULT);
        }
        Self::from_tag(text.strip_prefix(Self::PREFIX)?.as_bytes())
    }

    pub(crate) fn from_tag(tag: &[u8]) -> Option<Self> {
        let tag: [u8; Self::TAG_LEN] = tag.try_into().ok()?;
        tag.iter()
            .all(|byte| ALPHABET.contains(byte))
            .then_some(Self(tag))
    }

    /// The characters after the prefix; zeros for the default project.
    #[must_use]
    pub fn to_bytes(self) -> [u8; Self::TAG_LEN] {
        self.0
    }

    pub(crate) fn tag(&self) -> &str {
        std::str::from_utf8(&self.0).expect("the alphabet is ASCII")
    }

    /// Whether this is [`Self::DEFAULT`].
    #[must_use]
    pub fn is_default(self) -> bool {
        self == Self::DEFAULT
    }

    /// The id in a field of a message or a row: empty for the default project.
    #[must_use]
    pub fn to_field(self) -> String {
        if self.is_default() {
            return String::new();
        }
        self.to_string()
    }

    /// Reads the output of [`Self::to_field`].
    #[must_use]
    pub fn from_field(text: &str) -> Option<Self> {
        if text.is_empty() {
            return Some(Self::DEFAULT);
        }
        Self::parse(text)
    }

    /// Makes a name unique among all projects, as `p-k3x9/desk`. Names of the default project stay as they are, unless they
    /// could be mistaken for such a name.
    #[must_use]
    pub fn qualify(self, name: &str) -> Cow<'_, str> {
        if self.is_default() && Self::split(name).1 == name {
            return name.into();
        }
        format!("{self}/{name}").into()
    }

    /// The id of this project's object if another project has the chosen one, as `main.p-k3x9`.
    #[must_use]
    pub fn substitute_id(self, chosen: &str) -> String {
        format!("{chosen}.{self}")
    }

    /// The owner of a unit in a shared pool. A project has one share, however many keys and rules it creates. In the default
    /// project, `own` has one of its own.
    #[must_use]
    pub fn pool_owner(self, own: &str) -> PoolOwner {
        let name = if self.is_default() { own } else { "" };
        PoolOwner {
            project: self,
            name: name.into(),
        }
    }

    /// Reads the output of [`Self::qualify`].
    #[must_use]
    pub fn split(qualified: &str) -> (Self, &str) {
        let parts = qualified.split_once('/');
        let parts = parts.and_then(|(project, name)| Some((Self::parse(project)?, name)));
        parts.unwrap_or((Self::DEFAULT, qualified))
    }
}

/// The owner of a unit in a shared pool. Only [`ProjectId::pool_owner`] makes one, so no pool can forget the project.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct PoolOwner {
    project: ProjectId,
    name: Box<str>,
}

impl PoolOwner {
    /// The project that it is, or belongs to.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        self.project
    }

    /// A part of this owner, such as its requests to one server. Use it only beside a pool that counts the whole owner.
    #[must_use]
    pub fn part(&self, name: &str) -> Self {
        Self {
            project: self.project,
            name: format!("{} {name}", self.name).into(),
        }
    }
}

impl fmt::Display for ProjectId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_default() {
            return formatter.write_str(Self::DEFAULT_NAME);
        }
        write!(formatter, "{}{}", Self::PREFIX, self.tag())
    }
}

impl fmt::Debug for ProjectId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}
#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ApiKeyForm, ApiKeyId, CallId};

    #[test]
    fn qualified_names_are_unambiguous() {
        let project = ProjectId::from_random(7);
        let lookalike = format!("{project}/desk");
        for owner in [project, ProjectId::DEFAULT] {
            for name in ["desk", "a/b", "default/desk", &lookalike] {
                assert_eq!(ProjectId::split(&owner.qualify(name)), (owner, name));
            }
        }
        assert_eq!(ProjectId::DEFAULT.qualify("a/b"), "a/b");
    }

    #[test]
    fn ids_of_calls_and_keys_name_their_project() {
        for project in [ProjectId::from_random(u128::MAX), ProjectId::DEFAULT] {
            let call = CallId::from_random(u128::MAX).in_project(project);
            let branch = CallId::try_new(format!("{call}-9-f")).unwrap();
            assert_eq!(branch.project(), project);
            assert!(branch.to_sid().starts_with("CA"));
            for form in [ApiKeyForm::LiveKit, ApiKeyForm::Twilio] {
                let key = ApiKeyId::generate(form, project, u128::MAX);
                assert_eq!(ApiKeyId::project_of(key.as_str()), project);
                assert!(ApiKeyId::is_generated(key.as_str()));
            }
        }
    }
}
