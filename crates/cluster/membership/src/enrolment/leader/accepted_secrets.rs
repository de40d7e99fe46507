//! The join secrets that this voter accepts, and the check of a node's proof.
//!
//! Each voter has its own files, so regions can have different secrets. The voter that has checked a proof passes the
//! enrolment on to the leader.

use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_catalog::joining::{JoinRole, SecretSpec};
use tandem_health::{Check, Incident};
use tandem_limits::{Lockout, LockoutPolicy, Penalty};
use tandem_tasks::{coarse_sleep, lock};
use tandem_trust::ChannelBinding;
use tokio::task::spawn_blocking;
use tonic::Status;

use crate::enrolment::join_secret::{JoinSecret, Prover};
use crate::enrolment::secret_file::{SecretFile, SecretFileError};

const RELOAD_INTERVAL: Duration = Duration::from_secs(1);
/// A lock-out is short, because the gateways of a region may share one address with a host that has an old secret.
const LOCKOUT: LockoutPolicy = LockoutPolicy {
    failures: 10,
    duration: Duration::from_secs(60),
};
/// A proof does not name its secret, so all attempts of a source count as those of one user.
const USER: &[u8] = b"";

const UNUSABLE_FILE: Incident<'static> = Incident::new(Check::JoinsRefused, "file");
const WRONG_PROOF: Incident<'static> = Incident::new(Check::JoinsRefused, "proof");

/// The secrets in a voter's files, as they were last read.
pub struct AcceptedSecrets {
    files: Vec<(JoinRole, SecretFile)>,
    secrets: Mutex<Vec<AcceptedSecret>>,
    lockout: Mutex<Lockout>,
}

/// A secret, and the nodes that it admits.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct AcceptedSecret {
    pub(super) secret: JoinSecret,
    pub(super) spec: SecretSpec,
}

impl AcceptedSecrets {
    /// Reads the files with the secrets that admit gateways, and with those that admit voters. Blocks on the disk.
    ///
    /// # Errors
    /// A file cannot be read or has an invalid line, or a secret occurs twice.
    pub fn open(
        gateways: Option<SecretFile>,
        voters: Option<SecretFile>,
    ) -> Result<Self, SecretFileError> {
        let files: Vec<_> = [(JoinRole::Gateway, gateways), (JoinRole::Voter, voters)]
            .into_iter()
            .filter_map(|(role, file)| Some((role, file?)))
            .collect();
        Ok(Self {
            secrets: Mutex::new(read(&files)?),
            files,
            lockout: Mutex::new(Lockout::new(LOCKOUT)),
        })
    }

    /// Reads the files again every second, until it is aborted. Returns at once if there are none.
    pub async fn follow_files(self: Arc<Self>) {
        if self.files.is_empty() {
            return;
        }
        log(&lock(&self.secrets));
        loop {
            coarse_sleep(RELOAD_INTERVAL).await;
            let secrets = Arc::clone(&self);
            // Only a shutdown cancels the task.
            let _ = spawn_blocking(move || secrets.reload()).await;
        }
    }

    fn reload(&self) {
        let outcome = read(&self.files);
        UNUSABLE_FILE.report("this voter accepts no join secret", &outcome);
        // The former secrets do not stay after a mistake, because the operator may have meant to remove a leaked one.
        let next = outcome.unwrap_or_default();
        let mut secrets = lock(&self.secrets);
        if *secrets != next {
            log(&next);
            *secrets = next;
        }
    }

    /// The secret that a client has proved in the TLS session with this binding.
    ///
    /// # Errors
    /// `FAILED_PRECONDITION` if this node has no secret, `UNAVAILABLE` while the client's address is locked out, and
    /// `PERMISSION_DENIED` for a wrong proof.
    pub(super) fn verify(
        &self,
        client: IpAddr,
        binding: ChannelBinding,
        proof: &[u8],
        now: Instant,
    ) -> Result<AcceptedSecret, Status> {
        let secrets = lock(&self.secrets);
        if secrets.is_empty() {
            return Err(Status::failed_precondition("this node has no join secret"));
        }
        let mut lockout = lock(&self.lockout);
        // A delay before the lock-out would protect nothing, because the secrets are too long to guess.
        if let Penalty::Locked(left) = lockout.penalty(client.into(), USER, now) {
            tracing::debug!(%client, ?left, "a source of wrong join secrets is locked out");
            return Err(Status::unavailable(
                "too many wrong join secrets have come from this address in the last minute",
            ));
        }
        let proved = secrets
            .iter()
            .find(|accepted| accepted.secret.verify(Prover::Client, binding, proof));
        let Some(proved) = proved else {
            lockout.record_failure(client.into(), USER, now);
            tracing::warn!(%client, "a node has a wrong join secret");
            WRONG_PROOF.raise(format_args!(
                "a node at {client} has tried to join with a wrong secret"
            ));
            return Err(Status::permission_denied("the join secret is wrong"));
        };
        WRONG_PROOF.resolve();
        Ok(proved.clone())
    }
}

fn read(files: &[(JoinRole, SecretFile)]) -> Result<Vec<AcceptedSecret>, SecretFileError> {
    let mut secrets: Vec<AcceptedSecret> = Vec::new();
    for (role, file) in files {
        for line in file.read()? {
            let id = line.secret.id();
            // A secret in both files would make voters of the gateways that hold it.
            if secrets.iter().any(|known| known.spec.id == id) {
                return Err(file.error(format_args!(
                    "the secret {id} occurs twice: keep one line, and give voters and gateways different secrets"
                )));
            }
            secrets.push(AcceptedSecret {
                secret: line.secret,
                spec: SecretSpec {
                    id,
                    role: *role,
                    regions: line.regions,
                },
            });
        }
    }
    Ok(secrets)
}

fn log(secrets: &[AcceptedSecret]) {
    let ids = |role: JoinRole| -> Vec<_> {
        secrets
            .iter()
            .filter(|accepted| accepted.spec.role == role)
            .map(|accepted| &accepted.spec.id)
            .collect()
    };
    tracing::info!(gateways = ?ids(JoinRole::Gateway), voters = ?ids(JoinRole::Voter), "this voter accepts these join secrets");
}

#[cfg(test)]
mod tests {
    use std::fs;

    use tempfile::NamedTempFile;
    use tonic::Code;

    use super::*;

    const OLD: &str = "0123456789abcdef0123456789abcdef";
    const NEW: &str = "fedcba9876543210fedcba9876543210";
    const SESSION: ChannelBinding = ChannelBinding([1; 32]);

    /// Accepts `OLD` from gateways.
    fn voter() -> (AcceptedSecrets, NamedTempFile) {
        let temporary = NamedTempFile::new().expect("a file");
        fs::write(&temporary, OLD).expect("written");
        let file = SecretFile::new("test", temporary.path());
        (
            AcceptedSecrets::open(Some(file), None).expect("valid"),
            temporary,
        )
    }

    fn attempt(
        voter: &AcceptedSecrets,
        host: u8,
        secret: &str,
        now: Instant,
    ) -> Result<JoinRole, Code> {
        let secret: JoinSecret = secret.parse().expect("a secret");
        let proof = secret.proof(Prover::Client, SESSION);
        voter
            .verify([192, 0, 2, host].into(), SESSION, &proof, now)
            .map(|proved| proved.spec.role)
            .map_err(|status| status.code())
    }

    #[test]
    fn wrong_proofs_lock_out_only_their_source() {
        let (voter, _file) = voter();
        let now = Instant::now();
        for _ in 0..LOCKOUT.failures {
            assert_eq!(attempt(&voter, 1, NEW, now), Err(Code::PermissionDenied));
        }
        assert_eq!(attempt(&voter, 1, OLD, now), Err(Code::Unavailable));
        assert_eq!(attempt(&voter, 2, OLD, now), Ok(JoinRole::Gateway));
        assert_eq!(
            attempt(&voter, 1, OLD, now + LOCKOUT.duration),
            Ok(JoinRole::Gateway)
        );
    }

    #[test]
    fn secret_of_gateways_is_refused_for_voters() {
        let (_, temporary) = voter();
        let file = Some(SecretFile::new("test", temporary.path()));
        let error = AcceptedSecrets::open(file.clone(), file)
            .err()
            .expect("refused");
        assert!(error.to_string().contains("occurs twice"), "{error}");
    }

    #[test]
    fn broken_file_admits_nobody() {
        let (voter, file) = voter();
        let now = Instant::now();
        fs::write(&file, "short").expect("written");
        voter.reload();
        assert_eq!(attempt(&voter, 1, OLD, now), Err(Code::FailedPrecondition));

        fs::write(&file, NEW).expect("written");
        voter.reload();
        assert_eq!(attempt(&voter, 1, OLD, now), Err(Code::PermissionDenied));
        assert_eq!(attempt(&voter, 1, NEW, now), Ok(JoinRole::Gateway));
    }
}
