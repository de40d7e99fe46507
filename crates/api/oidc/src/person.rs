//! Name and role of the holder of an ID token.

use std::collections::BTreeMap;

use serde_json::Value;
use tandem_model::{ProjectId, Role};

use crate::claims::Claims;
use crate::error::bounded;
use crate::refusal::Refusal;
use crate::settings::Settings;

/// The most groups that a refusal lists.
const MAX_LISTED_GROUPS: usize = 10;

/// The holder of a verified ID token.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Person {
    /// The value of the name claim, or the subject if the token has no trustworthy one.
    pub name: String,
    /// The provider's id of the person, which never changes.
    pub subject: String,
    /// The highest role of their groups in each project where they have one. Never empty.
    pub role_by_project: BTreeMap<ProjectId, Role>,
    /// The end of the token, in Unix seconds.
    pub expires: u64,
}

impl Person {
    /// Their role in the default project, or else in the first one where they have any. Requests act in that project
    /// unless they select another.
    #[must_use]
    pub fn role(&self) -> Role {
        self.role_by_project
            .values()
            .next()
            .copied()
            .unwrap_or_default()
    }

    /// Reads the claims of a token whose signature and times are verified.
    pub(crate) fn of(claims: &Claims, settings: &Settings, expires: u64) -> Result<Self, Refusal> {
        let subject = claims.text("sub");
        let subject = subject.ok_or_else(|| Refusal::Malformed("it has no subject".to_owned()))?;
        let name = claims.text(&settings.name_claim);
        let name = name.filter(|_| is_trusted(claims, &settings.name_claim));
        let name = bounded(name.unwrap_or(subject));
        let groups = groups(claims, &settings.groups_claim, &name)?;
        let highest = |(project, role_by_group): (&ProjectId, &BTreeMap<String, Role>)| {
            let roles = groups.iter().filter_map(|group| role_by_group.get(*group));
            Some((*project, *roles.max()?))
        };
        let of_default = std::iter::once((&ProjectId::DEFAULT, &settings.role_by_group));
        let role_by_project: BTreeMap<_, _> = of_default
            .chain(&settings.role_by_group_by_project)
            .filter_map(highest)
            .collect();
        if role_by_project.is_empty() {
            let listed = groups.into_iter().take(MAX_LISTED_GROUPS);
            let groups = listed.map(bounded).collect();
            return Err(Refusal::NoRole { name, groups });
        }
        Ok(Self {
            name,
            subject: subject.to_owned(),
            role_by_project,
            expires,
        })
    }
}

/// At many providers, people can enter any address, including that of a colleague.
fn is_trusted(claims: &Claims, claim: &str) -> bool {
    claim != "email" || claims.is_true("email_verified")
}

fn groups<'a>(claims: &'a Claims, claim: &str, name: &str) -> Result<Vec<&'a str>, Refusal> {
    let name = name.to_owned();
    match claims.get(claim) {
        Some(_) if !is_trusted(claims, claim) => Err(Refusal::UnverifiedEmail { name }),
        Some(Value::Array(groups)) => Ok(groups.iter().filter_map(Value::as_str).collect()),
        Some(group) => Ok(group.as_str().into_iter().collect()),
        // A distributed claim (OpenID Connect Core §5.6.2).
        None if claims.get(&format!("_claim_names.{claim}")).is_some() => {
            Err(Refusal::TooManyGroups { name })
        }
        None => Err(Refusal::NoGroupsClaim {
            name,
            claim: claim.to_owned(),
            present: bounded(&claims.names()),
        }),
    }
}
