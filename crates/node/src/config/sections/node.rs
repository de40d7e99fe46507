//! The section `[node]`.

use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use smart_default::SmartDefault;
use tandem_model::CountryCode;

use crate::config::syntax::{distinct, parse_text, region_name};

/// Identity and roles of a node.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Node {
    /// Id of the node in the log. It is permanent.
    #[schemars(range(min = 1))]
    #[default(1)]
    pub id: u64,
    /// Region of the node's calls.
    #[serde(deserialize_with = "region_name")]
    #[default("local")]
    pub region: String,
    /// Countries that outbound calls from here may reach, as ISO 3166-1 alpha-2. If empty, all countries that are
    /// routed to the region.
    #[serde(deserialize_with = "distinct")]
    pub countries: Vec<Country>,
    /// The tasks of this node. A node without `[cluster]` needs all of them.
    #[serde(deserialize_with = "distinct")]
    #[default(Role::ALL.to_vec())]
    pub roles: Vec<Role>,
}

impl Node {
    /// Whether the node has this role.
    #[must_use]
    pub fn has_role(&self, role: Role) -> bool {
        self.roles.contains(&role)
    }
}

/// A role of a node; written `voter`, `gateway` or `rooms`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// Votes, and may lead.
    Voter,
    /// Takes calls.
    Gateway,
    /// Hosts rooms.
    Rooms,
}

impl Role {
    /// All roles.
    pub const ALL: [Self; 3] = [Self::Voter, Self::Gateway, Self::Rooms];
}

/// A country by its ISO 3166-1 alpha-2 code; written `DE`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, JsonSchema)]
#[schemars(with = "String")]
pub struct Country(pub CountryCode);

impl FromStr for Country {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let code = CountryCode::try_new(text);
        code.map(Self).map_err(|error| error.to_string())
    }
}

impl Serialize for Country {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Country {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}
