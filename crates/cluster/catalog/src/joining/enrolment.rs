//! The record of a node that has joined with a token, or has founded the cluster.

use strum::IntoStaticStr;
use tandem_model::{JoinTokenId, Region};

use super::secret::SecretSpec;
use super::token::{JoinRole, SecretHash};

/// A node to which the cluster has given an id.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Enrolment {
    /// The id of the node. No other node ever gets it.
    pub node: u64,
    /// The hash of a secret in the node's data directory, by which the cluster recognises the node.
    pub secret: SecretHash,
    /// The token that it has shown last; `None` for the node that has founded the cluster.
    pub token: Option<JoinTokenId>,
    /// The roles that the node may have.
    pub role: JoinRole,
    /// How far the node has come.
    pub stage: JoinStage,
    /// The node's `SchemaLevel` when it enrolled: how much of the log's format its release can read. This value is used
    /// until the running node reports one.
    pub schema_level: u32,
    /// The region in which a gateway has first joined, and must stay; `None` for a voter.
    pub region: Option<Region>,
}

impl Enrolment {
    /// Whether the node was last admitted by a join secret.
    #[must_use]
    pub fn is_by_secret(&self) -> bool {
        self.token.as_ref().is_some_and(SecretSpec::is_id)
    }

    /// Whether the node has become a member, and was not removed for its absence.
    #[must_use]
    pub fn has_joined(&self) -> bool {
        matches!(self.stage, JoinStage::AwaitsVote | JoinStage::Joined)
    }
}

/// How far a node has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum JoinStage {
    /// It has its certificate, and becomes a member when it runs.
    Admitted,
    /// It is a member, and gets its vote when it has caught up.
    AwaitsVote,
    /// It has joined. If it is missing from the membership, an operator has removed it.
    Joined,
    /// It was removed because it stayed away. It may return, unless its token is revoked.
    Absent,
}

impl JoinStage {
    /// The name in the history.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}
