//! The steps that make a running node the first one of a cluster.

use anyhow::{Context as _, Result};
use tandem_catalog::Actor;
use tandem_control_plane::{ControlPlane, MembershipError};
use tandem_membership::Membership;
use tandem_membership::enrolment::Admission;
use tandem_model::{ApiKeySpec, Role};

use super::files::{MemberFile, NodeFiles};
use super::prepare::Managed;
use crate::config::Config;
use crate::member;

/// Founds the cluster. After a crash, the next start with `--init` repeats all steps, and each skips work that is done.
///
/// # Errors
/// The log or the data directory cannot be written.
pub async fn found(
    config: &Config,
    managed: &Managed,
    membership: &Membership,
    admission: &Admission,
) -> Result<()> {
    let plane = membership.nodes.plane();
    match plane.initialize().await {
        Ok(()) | Err(MembershipError::Initialized) => {}
        Err(error) => return Err(error.into()),
    }
    // The next steps write to the log, which only the leader can.
    let mut backoff = super::invitation::RETRIES;
    while plane.lead().await.is_err() {
        backoff.wait().await;
    }
    // The log of a single node has neither its address nor its roles.
    let own = &plane.cluster().context("no cluster")?.own;
    if plane
        .status()
        .members
        .values()
        .any(|known| known.member != *own)
    {
        plane.add_learner(plane.node_id(), own.clone()).await?;
    }
    // A background task (`certificates::rotation` in `membership`) creates the CA. Wait for this node's certificate.
    membership
        .certificates
        .as_ref()
        .context("no TLS between the nodes")?
        .founded()
        .await;
    // Records the hash of the secret by which the cluster recognises this node, as for a node that joins.
    admission.found(managed.secret.hash()).await?;

    let files = NodeFiles::new(&config.storage.dir);
    // The keys of a file work only at its own node, and a domain may soon lead to others too.
    let needs_keys = config.api.keys.is_empty() || config.public.domain.is_some();
    if needs_keys && !files.admin_key_path().exists() {
        create_first_keys(config, plane, &files).await?;
    }
    // From now on the node never founds a cluster, even if it loses its log.
    files.store_membership(&MemberFile {
        cluster: plane.cluster().context("no cluster")?.name.clone(),
        node: plane.node_id(),
        may_vote: true,
        token_authority: None,
    })
}

async fn create_first_keys(config: &Config, plane: &ControlPlane, files: &NodeFiles) -> Result<()> {
    let spec = |role| ApiKeySpec::new(role, "created by tandem serve --init");
    // The applications of a restored cluster go on with their key, and expect its signatures.
    let is_restored = plane
        .stored_keys()
        .all()
        .iter()
        .any(|key| key.spec.role == Role::Admin);
    if !is_restored && !files.application_key_path().exists() {
        let spec = ApiKeySpec {
            // The receivers of a file's key expect its signatures.
            signs: config.api.keys.is_empty(),
            ..spec(Role::Application)
        };
        files.store_application_key(&create_key(config, plane, spec).await?)?;
    }
    files.store_admin_key(&create_key(config, plane, spec(Role::Admin)).await?)
}

/// Creates an API key, and returns the lines for a shell. They go to a file, because the output of a service is kept
/// in logs.
async fn create_key(config: &Config, plane: &ControlPlane, spec: ApiKeySpec) -> Result<String> {
    let key = plane.create_api_key(Actor::new("tandem"), spec).await?;
    let url = member::url(config).context("no cluster")?;
    Ok(format!(
        "export LIVEKIT_URL={url}\nexport LIVEKIT_API_KEY={}\nexport LIVEKIT_API_SECRET={}\n",
        key.name(),
        key.secret()
    ))
}
