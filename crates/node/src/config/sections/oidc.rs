//! The section `[oidc]`.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use smart_default::SmartDefault;
use tandem_http_client::{HttpClient, Networks};
use tandem_model::{ProjectId, Role};
use tandem_oidc::{Issuer, Settings};

use super::storage::Storage;
use crate::config::cas::trusted_cas;
use crate::config::duration::{Between, DAY, SECOND};
use crate::config::syntax::parse_text;
use crate::config::values::Secret;

/// The parameters of an authorization request that a node sets itself.
const OWN_PARAMETERS: [&str; 9] = [
    "client_id",
    "code_challenge",
    "code_challenge_method",
    "nonce",
    "redirect_uri",
    "response_mode",
    "response_type",
    "scope",
    "state",
];

/// The OpenID Connect provider at which people sign in.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["issuer", "client_id"]))]
pub struct Oidc {
    /// The provider's URL, exactly as in its tokens, such as `https://id.example.com/realms/staff`.
    #[serde(deserialize_with = "issuer")]
    issuer: String,
    /// The id of the client that is registered at the provider.
    #[schemars(length(min = 1))]
    client_id: String,
    /// The secret of that client; a public client has none.
    client_secret: Option<Secret>,
    /// Sends the secret in the body of requests (`client_secret_post`), and not in their header.
    secret_in_body: bool,
    /// Scopes besides `openid`. If empty, those of `email`, `profile` and `groups` that the provider lists.
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    scopes: Vec<String>,
    /// Time after a sign-in during which its token is renewed; after that, the person signs in again.
    #[serde(with = "Between::<SECOND, { 90 * DAY }>")]
    #[default(Duration::from_hours(12))]
    max_session_age: Duration,
    /// The claim of the ID token that names a person in the history. Without that claim, or with an `email` that is not
    /// verified, the subject does.
    #[schemars(length(min = 1))]
    #[default("email")]
    name_claim: String,
    /// The claim of the ID token with a person's groups: its name, or a path such as `realm_access.roles`.
    #[schemars(length(min = 1))]
    #[default("groups")]
    groups_claim: String,
    /// PEM file with the CAs of the provider's certificate; without it, the public ones.
    #[schemars(length(min = 1))]
    ca: Option<PathBuf>,
    /// PEM file with private CAs that are trusted beside the public ones, or those in `ca`.
    #[schemars(length(min = 1))]
    extra_ca: Option<PathBuf>,
    /// The groups of each role. A person has the highest role of their groups, and without one cannot sign in.
    roles: GroupsByRole,
    /// The same for other projects, by their ids, as in `projects.p-k3x9.editor = ["ann-staff"]`.
    projects: BTreeMap<String, GroupsByRole>,
    /// Further parameters of the provider's sign-in page, such as `prompt`. An empty value removes one.
    parameters: BTreeMap<String, String>,
}

/// The groups of each role.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct GroupsByRole {
    /// Groups that may look, and change nothing.
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    viewer: Vec<String>,
    /// Groups that may also manage rooms, calls, agents and recordings.
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    application: Vec<String>,
    /// Groups that may also change trunks and rules.
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    editor: Vec<String>,
    /// Groups that may also manage keys, members and backups.
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    admin: Vec<String>,
}

impl GroupsByRole {
    /// Returns the highest role of each group.
    fn role_by_group(&self) -> BTreeMap<String, Role> {
        // From the lowest role, so that a higher one replaces it.
        let lists = [
            (Role::Viewer, &self.viewer),
            (Role::Application, &self.application),
            (Role::Editor, &self.editor),
            (Role::Admin, &self.admin),
        ];
        let mut role_by_group = BTreeMap::new();
        for (role, groups) in lists {
            role_by_group.extend(groups.iter().map(|group| (group.clone(), role)));
        }
        role_by_group
    }
}

impl Oidc {
    /// Returns the settings of the provider.
    ///
    /// # Errors
    /// The fault of `issuer`, if the section does not come from a file.
    pub fn settings(&self, storage: &Storage) -> Result<Settings, String> {
        let secret = self.client_secret.as_ref();
        Ok(Settings {
            issuer: self.issuer.parse()?,
            client_id: self.client_id.clone(),
            client_secret: secret.map(|secret| secret.reveal().to_owned()),
            is_secret_in_body: self.secret_in_body,
            scopes: self.scopes.clone(),
            max_session_age: self.max_session_age,
            parameters: self.parameters.clone(),
            name_claim: self.name_claim.clone(),
            groups_claim: self.groups_claim.clone(),
            role_by_group: self.roles.role_by_group(),
            role_by_group_by_project: self.role_by_group_by_project()?,
            key_file: storage.dir.join("oidc-keys.json"),
        })
    }

    /// Returns the client that reaches the provider.
    ///
    /// # Errors
    /// A file with CAs is unusable.
    pub fn http_client(&self) -> anyhow::Result<HttpClient> {
        let cas = trusted_cas("oidc", self.ca.as_deref(), self.extra_ca.as_deref())?;
        // The networks only bind the URLs of API clients, and these are the operator's.
        Ok(HttpClient::trusting(Networks::public_and(Vec::new()), &cas))
    }

    /// Whether any group has a role in any project.
    pub(crate) fn has_groups(&self) -> bool {
        let mut all = self.projects.values().chain([&self.roles]);
        all.any(|groups| !groups.role_by_group().is_empty())
    }

    /// # Errors
    /// The text for a name in `projects` that is no id.
    pub(crate) fn role_by_group_by_project(
        &self,
    ) -> Result<BTreeMap<ProjectId, BTreeMap<String, Role>>, String> {
        let read = |(id, groups): (&String, &GroupsByRole)| {
            let project = ProjectId::parse(id).filter(|project| !project.is_default());
            let project = project.ok_or_else(|| format!("oidc.projects has {id:?}: write an id from `tandem project list`, such as p-k3x9"))?;
            Ok((project, groups.role_by_group()))
        };
        self.projects.iter().map(read).collect()
    }

    /// Returns the names in `parameters` that a node sets itself.
    pub(crate) fn reserved_parameters(&self) -> impl Iterator<Item = &String> {
        self.parameters
            .keys()
            .filter(|name| OWN_PARAMETERS.contains(&name.as_str()))
    }
}

fn issuer<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let issuer: Issuer = parse_text(deserializer, str::parse)?;
    Ok(issuer.as_str().to_owned())
}

#[cfg(test)]
mod tests {
    use crate::config::parse;

    const SECTION: &str = "[oidc]\nissuer = \"https://id.example.com\"\nclient_id = \"tandem\"\n\
                           roles.admin = [\"staff\"]\n";

    #[test]
    fn mistakes_have_a_remedy() {
        parse(SECTION).expect("valid");
        for (text, expected) in [
            (SECTION.replace("https:", "http:"), "use https"),
            (SECTION.replace("https://", ""), "is not an issuer"),
            (SECTION.replace("client_id", "#"), "client_id is missing"),
            (SECTION.replace("roles", "#"), "oidc.roles has no group"),
            (format!("{SECTION}parameters.state = \"x\""), "remove it"),
            (
                "[api.keys]\n\"oidc:erin\" = \"sesame\"".to_owned(),
                "rename the key",
            ),
        ] {
            let mistakes = parse(&text).expect_err(&text);
            assert!(mistakes[0].text.contains(expected), "{mistakes:?}");
        }
    }
}
