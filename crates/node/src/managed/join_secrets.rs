//! The join secrets that the configuration gives a voter.

use tandem_membership::enrolment::{AcceptedSecrets, SecretFile, SecretFileError};

use crate::config::Config;
use crate::config::sections::Role;

/// Reads the files of `[cluster]`. A gateway accepts no secret and needs no such file, so it can share the voters' settings.
///
/// # Errors
/// A file cannot be read, or has an invalid line.
pub fn accepted_secrets(config: &Config) -> Result<AcceptedSecrets, SecretFileError> {
    let cluster = config.cluster.as_ref();
    let Some(cluster) = cluster.filter(|_| config.node.has_role(Role::Voter)) else {
        return AcceptedSecrets::open(None, None);
    };
    let gateways = cluster.join_secret_file.as_deref();
    let voters = cluster.voter_secret_file.as_deref();
    AcceptedSecrets::open(
        gateways.map(|path| SecretFile::new("cluster.join_secret_file", path)),
        voters.map(|path| SecretFile::new("cluster.voter_secret_file", path)),
    )
}
