//! Why a peer is not accepted.

use std::time::SystemTime;

use crate::certificate::show;

/// Why a node does not accept a peer. The texts are those of the refusing node.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Refusal {
    /// The peer is no node.
    #[error("the peer has shown no certificate")]
    NoCertificate,
    /// No accepted authority has signed the certificate.
    #[error(
        "the peer's certificate is of another CA: the peer belongs to another cluster, or the CA has been replaced"
    )]
    OtherAuthority,
    /// A certificate of `[cluster.tls]` is not accepted.
    #[error("the peer's certificate is not valid for cluster.tls.ca: {0}")]
    InvalidFile(String),
    /// The certificate has expired or is not valid yet, or this node's clock is wrong.
    #[error(
        "the certificate of node {node} is valid from {} to {}, and the clock that checks it shows {}: \
         the node could not renew it, or a clock is wrong",
        show(*.valid_from),
        show(*.expires_at),
        show(*.now)
    )]
    OutOfDate {
        /// The peer.
        node: u64,
        /// The start of the validity.
        valid_from: SystemTime,
        /// The end of the validity.
        expires_at: SystemTime,
        /// This node's clock.
        now: SystemTime,
    },
    /// The peer was a member.
    #[error(
        "the peer's certificate belongs to a node that has been removed from the cluster, or has not joined it"
    )]
    Removed,
    /// Another node than the expected one has answered.
    #[error("node {0} has answered at the address of another member")]
    OtherNode(u64),
    /// Only a voter may do this.
    #[error("the certificate of node {0} is not that of a voter")]
    NoVoter(u64),
}
