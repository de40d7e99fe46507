use std::fmt;
use std::str::FromStr;

use strum::IntoStaticStr;

/// Begins the name of a person where that of an API key would stand, as in the history. No API key may have it.
pub const PERSON_PREFIX: &str = "oidc:";

/// The most that an API key or a person may do. Each role includes those before it.
///
/// A role only bounds the grants of a token, and adds none.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Role {
    /// Reads, changes nothing, and sees no secret.
    #[default]
    Viewer,
    /// Also uses rooms, calls, agents and recordings.
    Application,
    /// Also changes trunks, rules, accounts, routes and webhooks.
    Editor,
    /// Also manages keys, members and the vault, takes backups, and erases calls.
    Admin,
}

/// A text that names no [`Role`].
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0:?} is not a role: write viewer, application, editor or admin")]
pub struct UnknownRole(String);

impl Role {
    /// All roles, from the lowest to the highest.
    pub const ALL: [Self; 4] = [Self::Viewer, Self::Application, Self::Editor, Self::Admin];

    /// The name in messages, files and commands.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl fmt::Display for Role {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.name())
    }
}

impl FromStr for Role {
    type Err = UnknownRole;

    fn from_str(text: &str) -> Result<Self, UnknownRole> {
        let role = Self::ALL.into_iter().find(|role| role.name() == text);
        role.ok_or_else(|| UnknownRole(text.to_owned()))
    }
}
