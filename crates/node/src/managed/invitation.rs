//! The URL and the token of `--join`, and the first enrolment with them.

use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_control_plane::Vault;
use tandem_http_client::HttpClient;
use tandem_membership::enrolment::{Applicant, ClusterUrl, Enrolled, JoinError, Token};
use tandem_tasks::Backoff;
use tandem_trust::Directory;

use super::files::{NodeFiles, Place};
use crate::config::Config;
use crate::config::values::Secret;

/// The pauses between requests to a cluster that is unavailable.
pub(super) const RETRIES: Backoff =
    Backoff::new(Duration::from_millis(250), Duration::from_secs(2));

/// The way into a cluster.
#[derive(Clone, Debug)]
pub struct Invitation {
    /// Any member.
    pub url: ClusterUrl,
    /// A member needs none to restart.
    pub token: Option<TokenSource>,
}

/// Where the token is.
#[derive(Clone, Debug)]
pub enum TokenSource {
    /// In an option or in the environment.
    Text(Secret),
    /// In a file, which an operator may replace while the node runs.
    File(PathBuf),
}

impl Invitation {
    /// Reads the token as it is now.
    pub(super) fn token(&self) -> Result<Token, JoinError> {
        let text = match &self.token {
            Some(TokenSource::Text(text)) => Ok(text.reveal().to_owned()),
            Some(TokenSource::File(path)) => std::fs::read_to_string(path)
                .map_err(|error| format!("--token-file {}: {error}", path.display())),
            None => Err("there is no join token: set --token or --token-file".to_owned()),
        };
        let token = text.map_err(JoinError::Refused)?.parse::<Token>();
        token.map_err(|error| JoinError::Refused(error.to_string()))
    }

    /// Enrols a new node, and stores its certificate and the vault key. Waits for as long as the cluster is unavailable.
    pub(super) async fn accept(&self, config: &Config, needs_vote: bool) -> Result<Place> {
        let files = NodeFiles::new(&config.storage.dir);
        let trust = Directory::new(config.trust_dir());
        let key = trust.next_key().context("the key of this node")?;
        let applicant = Applicant {
            secret: &files.secret()?,
            key: key.public(),
            is_returning: false,
            needs_vote,
        };
        let http = config.webhooks.http_client().context("webhooks.ca")?;
        let enrolled = self.enrol_when_available(&http, &applicant).await?;

        store_vault_key(config, &enrolled.vault_key)?;
        trust
            .install(&enrolled.issued)
            .context("the certificate of this node")?;
        let claims = enrolled.issued.certificate().claims.clone();
        let place = Place {
            cluster: claims.cluster,
            node: claims.node,
            may_vote: claims.may_vote,
        };
        files.store_place(&place)?;
        Ok(place)
    }

    async fn enrol_when_available(
        &self,
        http: &HttpClient,
        applicant: &Applicant<'_>,
    ) -> Result<Enrolled, JoinError> {
        let mut backoff = RETRIES;
        let mut reported = String::new();
        loop {
            let cause = match self.enrol(http, applicant).await {
                Err(JoinError::Unavailable(cause)) => cause,
                outcome => return outcome,
            };
            if cause != reported {
                // The node's log begins later, because each of its spans has the node's id.
                // A closed standard error does not stop the node.
                let _ = writeln!(std::io::stderr(), "waiting for the cluster: {cause}");
                reported = cause;
            }
            backoff.wait().await;
        }
    }

    async fn enrol(
        &self,
        http: &HttpClient,
        applicant: &Applicant<'_>,
    ) -> Result<Enrolled, JoinError> {
        let token = self.token()?;
        let mut leader = self.url.connect(http, &[token.authority]).await?;
        leader.enrol(&token, applicant).await
    }
}

/// A key that the operator provides stays. The leader admits the node only if that is the cluster's.
fn store_vault_key(config: &Config, key: &str) -> Result<()> {
    let secrets = &config.secrets;
    if secrets.key_env.is_some() || secrets.key_file.as_ref().is_some_and(|file| file.exists()) {
        return Ok(());
    }
    let file = config.key_file();
    Vault::install(&file, key).with_context(|| format!("the key file {}", file.display()))
}
