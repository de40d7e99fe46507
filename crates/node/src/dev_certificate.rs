//! The self-signed certificate of `tandem dev` for SIP over TLS.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::Result;
use rcgen::{CertificateParams, DnType, KeyPair};

use crate::private_data;

/// The files in the data directory.
pub(crate) const CERTIFICATE_FILE: &str = "sip-tls.pem";
pub(crate) const KEY_FILE: &str = "sip-tls.key";

/// Creates a certificate for these host names and IP addresses in `dir`. One for the same hosts is kept, so that a phone
/// that trusts it goes on working after a restart.
pub(crate) fn provide(dir: &Path, hosts: &BTreeSet<String>) -> Result<()> {
    let hosts = Vec::from_iter(hosts.iter().cloned());
    // PEM allows text before a certificate (RFC 7468 §2), which saves parsing it.
    let heading = format!("Self-signed by tandem dev for {}\n", hosts.join(", "));
    let certificate_file = dir.join(CERTIFICATE_FILE);
    let key_file = dir.join(KEY_FILE);
    let kept = fs::read_to_string(&certificate_file).unwrap_or_default();
    if kept.starts_with(&heading) && key_file.exists() {
        // A copy of the directory may have lost its permissions.
        private_data::restrict_all(&key_file)?;
        private_data::restrict_all(&certificate_file)?;
        return Ok(());
    }

    let mut params = CertificateParams::new(hosts)?;
    params
        .distinguished_name
        .push(DnType::CommonName, "tandem dev");
    let key = KeyPair::generate()?;
    let certificate = heading + &params.self_signed(&key)?.pem();

    private_data::restrict_new_files();
    fs::create_dir_all(dir)?;
    // Emptied first and written last, so that a crash cannot leave a certificate beside the key of another.
    tandem_disk::replace(&certificate_file, b"")?;
    tandem_disk::replace(&key_file, key.serialize_pem().as_bytes())?;
    tandem_disk::replace(&certificate_file, certificate.as_bytes())?;
    Ok(())
}
