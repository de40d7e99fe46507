//! TLS certificates for SIP: loaded at start, and again when their files change.

use std::time::SystemTime;

use tandem_sip_io::{CertFiles, Tls, TlsError, TlsFiles};

use crate::config::Config;
use crate::config::sections::SipCertificate;

/// Loads the certificates of `[sip.tls]`; `None` without that section.
///
/// # Errors
/// [`TlsError`], which names the file and the problem.
pub fn sip_tls(config: &Config) -> Result<Option<Tls>, TlsError> {
    let Some(tls) = &config.sip.tls else {
        return Ok(None);
    };
    let files = TlsFiles {
        cert: tls.cert.clone(),
        key: tls.key.clone(),
        client_ca: tls.client_ca.clone(),
        ca: tls.ca.clone(),
        others: tls.certificates.iter().map(files).collect(),
    };
    Tls::load(files).map(Some)
}

fn files(certificate: &SipCertificate) -> CertFiles {
    CertFiles {
        cert: certificate.cert.clone(),
        key: certificate.key.clone(),
    }
}

/// Reloads certificates after their files change. Open connections and calls continue.
pub struct Reloader {
    tls: Tls,
    /// State of the files at the last reload (`read`) and at the last check (`seen`).
    read: Vec<Stamp>,
    seen: Vec<Stamp>,
}

/// Modification time and length of a file; `None` if it cannot be read.
type Stamp = Option<(SystemTime, u64)>;

impl Reloader {
    /// Watches certificates that were just loaded.
    #[must_use]
    pub fn new(tls: Tls) -> Self {
        let read = stamps(&tls);
        let seen = read.clone();
        Self { tls, read, seen }
    }

    /// Reloads changed files, but only once they are the same in two checks: a certificate and its key are written one
    /// after the other.
    pub fn check(&mut self) {
        let now = stamps(&self.tls);
        let is_settled = std::mem::replace(&mut self.seen, now.clone()) == now;
        if is_settled && now != self.read {
            // Also if the reload fails, so that broken files are reported once and not every second.
            self.read = now;
            reload(&self.tls);
        }
    }
}

/// Reloads the certificates. On failure the previous ones stay in use.
pub fn reload(tls: &Tls) {
    let cert = tls.files().cert.display();
    match tls.reload() {
        Ok(()) => tracing::info!(%cert, "the certificates of SIP over TLS were reloaded"),
        Err(error) => {
            tracing::error!(%error, "the certificates of SIP over TLS could not be reloaded; the previous ones stay in use")
        }
    }
}

fn stamps(tls: &Tls) -> Vec<Stamp> {
    let TlsFiles {
        cert,
        key,
        client_ca,
        ca,
        others,
    } = tls.files();
    let others = others.iter().flat_map(|other| [&other.cert, &other.key]);
    [Some(cert), Some(key), client_ca.as_ref(), ca.as_ref()]
        .into_iter()
        .flatten()
        .chain(others)
        .map(|file| {
            let file = std::fs::metadata(file).ok()?;
            Some((file.modified().ok()?, file.len()))
        })
        .collect()
}
