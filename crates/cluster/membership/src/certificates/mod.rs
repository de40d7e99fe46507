//! Keeps a node's certificate current, and replaces the cluster's certificate authority (CA) in a *rotation*. The log
//! *pins* the public key of each node, and only a pinned key gets a certificate.
//!
//! | Module | Runs on | Task |
//! |---|---|---|
//! | `follower` | every node | passes the log's authorities to the node's TLS |
//! | `renewal` | every node | gets the next certificate |
//! | `signer`, `service` | voters | decide who gets a certificate, and sign it |
//! | `key_sharing` | voters | gives the authority's key to new voters, and to those that lack it |
//! | `rotation` | the leader | founds the authority, and takes a rotation through its steps |

mod follower;
mod key_sharing;
mod renewal;
mod rotation;
mod service;
mod signer;

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::Command;
use tandem_catalog::trust::{Fingerprint, Pin};
use tandem_control_plane::{ExecuteError, NodeId};
use tandem_tasks::Spawner;
use tandem_trust::{Issued, PublicKey, Trust};
use tandem_wire::internal::certificates_service_server::CertificatesServiceServer;

use crate::nodes::Nodes;
pub(crate) use key_sharing::send_newest_key;
use renewal::{Problem, Renewal};
use rotation::Rotator;
pub use service::CertificateService;
pub use signer::IssueError;
use signer::Signer;

/// How often the tasks look for work.
const TICK: Duration = Duration::from_millis(250);

/// The certificates of a node whose cluster uses TLS. Clones share the state.
#[derive(Clone)]
pub struct Certificates {
    signer: Arc<Signer>,
    problem: Arc<Problem>,
}

impl Certificates {
    /// Starts the tasks; `None` without TLS between the nodes.
    pub(crate) fn start(nodes: &Arc<Nodes>, tasks: &Spawner) -> Option<Self> {
        let plane = nodes.plane();
        let trust = plane.trust()?;
        let signer = Arc::new(Signer::new(plane.clone(), trust.clone()));
        let problem = Arc::new(Problem::default());
        tasks.spawn(
            "follower of authorities",
            follower::follow_authorities(plane.clone(), trust.clone()),
        );
        tasks.spawn(
            "keys of certificate files",
            follower::learn_file_keys(plane.clone(), trust.clone()),
        );
        tasks.spawn(
            "renewal of the certificate",
            Renewal::new(Arc::clone(&signer), Arc::clone(&problem)).run(),
        );
        tasks.spawn(
            "sharing of the authority's key",
            key_sharing::run(Arc::clone(nodes), trust.clone()),
        );
        tasks.spawn(
            "rotation of the authority",
            Rotator::new(Arc::clone(&signer), Arc::clone(nodes)).run(),
        );
        Some(Self { signer, problem })
    }

    /// The authority that signs; `None` while the cluster has only the files of `[cluster.tls]`.
    #[must_use]
    pub fn authority(&self) -> Option<Fingerprint> {
        self.signer.authorities().active_id()
    }

    /// Waits until this node has a certificate of the cluster's own authority.
    pub async fn founded(&self) {
        self.signer.trust().certified().await;
    }

    /// Records the key of a node that is about to join. Only the leader can.
    ///
    /// # Errors
    /// [`ExecuteError`]
    pub async fn pin(
        &self,
        node: NodeId,
        key: &PublicKey,
        may_vote: bool,
    ) -> Result<(), ExecuteError> {
        let pin = Pin {
            key: key.fingerprint(),
            former_key: None,
            may_vote,
            authority: self.authority(),
        };
        self.signer.set_pin(node, pin, self.signer.pin(node)).await
    }

    /// Signs a certificate for a pinned key. Other nodes accept it only while its node is a member.
    ///
    /// # Errors
    /// [`IssueError`]
    pub fn issue(&self, node: NodeId, key: &PublicKey) -> Result<Issued, IssueError> {
        self.signer.issue(node, key)
    }

    /// Makes a new authority, and returns the command that begins its rotation; `None` if one is under way. Call it on
    /// the leader, which has the only copy of the new key until the command is recorded.
    ///
    /// # Errors
    /// [`IssueError`] if the key cannot be made or stored.
    pub async fn prepare_rotation(&self) -> Result<Option<Command>, IssueError> {
        if self.signer.authorities().rotation().is_some() {
            return Ok(None);
        }
        let command = rotation::announcement(&self.signer, None).await?;
        Ok(Some(Command::Trust(Box::new(command))))
    }

    /// Why this node cannot renew its certificate, with the remedy.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        self.problem.text()
    }

    /// The service for other nodes. Serve it only on the listener between nodes.
    #[must_use]
    pub fn server(&self) -> CertificatesServiceServer<CertificateService> {
        service::server(&self.signer)
    }
}

/// Runs a method of [`Trust`] that uses the disk.
async fn on_disk<T: Send + 'static>(
    trust: &Trust,
    work: impl FnOnce(&Trust) -> std::io::Result<T> + Send + 'static,
) -> std::io::Result<T> {
    let trust = trust.clone();
    tokio::task::spawn_blocking(move || work(&trust)).await?
}
