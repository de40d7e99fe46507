//! The URL and the token or join secret of `--join`, and the first enrolment with them.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_cli::Terminal;
use tandem_control_plane::Vault;
use tandem_http_client::HttpClient;
use tandem_membership::enrolment::{
    Applicant, ClusterUrl, Enrolled, JoinError, JoinSecret, LeaderClient, SecretFile, Token,
};
use tandem_tasks::Backoff;
use tandem_trust::{Directory, Fingerprint};

use super::files::{MemberFile, NodeFiles};
use crate::config::values::Secret;
use crate::config::{Config, TRUST_DIR};

/// The pauses between requests to a cluster that is unavailable.
pub(super) const RETRIES: Backoff =
    Backoff::new(Duration::from_millis(250), Duration::from_secs(2));

/// The way into a cluster.
#[derive(Clone, Debug)]
pub struct Invitation {
    /// Any member.
    pub url: ClusterUrl,
    /// A member needs none to restart.
    pub credential: Option<CredentialSource>,
    /// Whether a member may move to the token's cluster even if that was not restored from a backup of its own
    /// (`--switch-cluster`).
    pub may_switch: bool,
}

/// Where the token or the join secret is. An operator may replace a file while the node runs.
#[derive(Clone, Debug)]
pub enum CredentialSource {
    /// In an option or in the environment.
    Token(Secret),
    /// `--token-file`.
    TokenFile(PathBuf),
    /// `--join-secret-file`.
    SecretFile(SecretFile),
}

/// The proof that a node may join.
pub(super) enum Credential {
    Token(Token),
    Secret(JoinSecret),
}

impl Credential {
    fn from_token_text(text: &str) -> Result<Self, String> {
        text.parse()
            .map(Self::Token)
            .map_err(|error| error.to_string())
    }

    fn token(&self) -> Option<&Token> {
        match self {
            Self::Token(token) => Some(token),
            Self::Secret(_) => None,
        }
    }

    /// The CA that a token pins. A join secret pins none.
    pub(super) fn authority(&self) -> Option<Fingerprint> {
        self.token().map(|token| token.authority)
    }
}

impl Invitation {
    /// Reads the token or the secret as it is now.
    pub(super) fn credential(&self) -> Result<Credential, JoinError> {
        let credential = match &self.credential {
            Some(CredentialSource::Token(text)) => Credential::from_token_text(text.reveal()),
            Some(CredentialSource::TokenFile(path)) => tandem_user_files::read_text_file(path)
                .map_err(|error| format!("--token-file {}: {error}", path.display()))
                .and_then(|text| Credential::from_token_text(&text)),
            Some(CredentialSource::SecretFile(file)) => file
                .first_secret()
                .map(Credential::Secret)
                .map_err(|error| error.to_string()),
            None => Err(
                "there is no join token: set --token, --token-file or --join-secret-file"
                    .to_owned(),
            ),
        };
        credential.map_err(JoinError::Refused)
    }

    /// Enrols a new node, and stores its certificate and the vault key. Waits for as long as the cluster is unavailable.
    pub(super) async fn accept(&self, config: &Config, needs_vote: bool) -> Result<MemberFile> {
        let enrolled = self
            .enrol_into(config, &config.storage.dir, needs_vote)
            .await?;
        store_vault_key(config, &config.key_file(), &enrolled.vault_key)?;
        self.install(&config.storage.dir, &enrolled)
    }

    /// Enrols with the secret and the key in `dir`, which are made if they are missing.
    pub(super) async fn enrol_into(
        &self,
        config: &Config,
        dir: &Path,
        needs_vote: bool,
    ) -> Result<Enrolled> {
        let key = trust_in(dir).next_key().context("the key of this node")?;
        let applicant = Applicant {
            secret: &NodeFiles::new(dir).secret()?,
            key: key.public(),
            is_returning: false,
            region: config.node.region.as_str(),
            needs_vote,
        };
        let http = config.webhooks.http_client()?;
        Ok(self.enrol_when_available(&http, &applicant).await?)
    }

    /// Stores the certificate in `dir`, and then the file that says that the node has joined.
    pub(super) fn install(&self, dir: &Path, enrolled: &Enrolled) -> Result<MemberFile> {
        trust_in(dir)
            .install(&enrolled.issued)
            .context("the certificate of this node")?;
        let claims = enrolled.issued.certificate().claims.clone();
        let authority = self
            .credential()
            .ok()
            .and_then(|credential| credential.authority());
        let member = MemberFile {
            cluster: claims.cluster,
            node: claims.node,
            may_vote: claims.may_vote,
            token_authority: authority.map(|authority| authority.to_string()),
        };
        NodeFiles::new(dir).store_membership(&member)?;
        Ok(member)
    }

    /// Whether the token or secret is for another cluster than the one with these CAs. Asks the member at the URL, and sends no
    /// secret.
    ///
    /// # Errors
    /// The token or secret cannot be read, or the member does not answer or does not fit it.
    pub(super) async fn is_for_another_cluster(
        &self,
        http: &HttpClient,
        own: &[Fingerprint],
    ) -> Result<bool, JoinError> {
        let credential = self.credential()?;
        if let Some(pinned) = credential.authority() {
            if own.contains(&pinned) {
                return Ok(false);
            }
            self.url.connect(http, &[pinned]).await?;
        }
        // A node that has missed a rotation does not know the token's CA either, but its cluster can still prove itself
        // by the node's own CAs.
        match self.url.connect(http, own).await {
            Ok(_) => Ok(false),
            Err(JoinError::Untrusted(_)) => self.connect(http, &credential).await.map(|_| true),
            Err(error) => Err(error),
        }
    }

    /// Connects to a server that fits the token's CA, or knows the secret.
    async fn connect(
        &self,
        http: &HttpClient,
        credential: &Credential,
    ) -> Result<LeaderClient, JoinError> {
        match credential {
            Credential::Token(token) => self.url.connect(http, &[token.authority]).await,
            Credential::Secret(secret) => self.url.connect_with_secret(http, secret).await,
        }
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
                // Logging starts later, because each span has the node's id, which is not known yet. A closed standard
                // error does not stop the node.
                let _ = writeln!(Terminal::stderr(), "waiting for the cluster: {cause}");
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
        let credential = self.credential()?;
        let mut leader = self.connect(http, &credential).await?;
        leader.enrol(credential.token(), applicant).await
    }
}

fn trust_in(dir: &Path) -> Directory {
    Directory::new(dir.join(TRUST_DIR))
}

/// Stores the cluster's vault key, unless the operator provides one. The leader then admits the node only if the
/// provided key is the cluster's.
pub(super) fn store_vault_key(config: &Config, file: &Path, key: &str) -> Result<()> {
    let secrets = &config.secrets;
    if secrets.key_env.is_some() || secrets.key_file.as_ref().is_some_and(|file| file.exists()) {
        return Ok(());
    }
    Vault::install(file, key).with_context(|| format!("the key file {}", file.display()))
}
