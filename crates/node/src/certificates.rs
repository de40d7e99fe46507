//! The certificates for HTTPS, SIP and TURN: loaded at start, and again when their files change.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use humantime::format_rfc3339;
use tandem_health::{Check, Problem};
use tandem_sip_io::{CertFiles, Tls, TlsError, TlsFiles, Validity};
use tandem_telemetry::instruments;
use tandem_user_files::Pem;
use x509_parser::extensions::GeneralName;

use crate::config::Config;
use crate::config::sections::SipCertificate;

/// A certificate from a file gets a warning this long before it expires.
const EXPIRY_NOTICE: Duration = Duration::from_hours(14 * 24);
/// How often the log repeats that warning.
const WARNING_INTERVAL: Duration = Duration::from_hours(24);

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
        client: Option::zip(tls.client_cert.clone(), tls.client_key.clone())
            .map(|(cert, key)| CertFiles { cert, key }),
        ca: tls.ca.clone(),
        extra_ca: tls.extra_ca.clone(),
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

/// A problem for each certificate that is invalid or expires soon. ACME warns of its own, `renewed`, until that has expired.
#[must_use]
pub fn expiry_problems(tls: &Tls, renewed: Option<&Path>) -> Vec<Problem> {
    let now = Validity::now();
    let problem = |(file, validity): (&Path, Validity)| {
        let end = format_rfc3339(validity.not_after);
        let is_renewed = Some(file) == renewed;
        let (check, fault) = match validity.remaining(now) {
            // The placeholder before ACME's first order has no lifetime.
            Duration::ZERO if is_renewed && !validity.lifetime().is_zero() => (
                Check::CertificateExpired,
                format!("has expired at {end}: remove the obstacle to its renewal"),
            ),
            _ if is_renewed => return None,
            _ if now < validity.not_before => (
                Check::Certificate,
                "is not valid yet: check this host's clock".to_owned(),
            ),
            Duration::ZERO => (
                Check::CertificateExpired,
                format!("has expired at {end}: replace the file with a renewed one"),
            ),
            remaining if remaining < EXPIRY_NOTICE => (
                Check::Certificate,
                format!("expires at {end}: renew it, and the node reloads the file"),
            ),
            _ => return None,
        };
        let text = format!("sip.tls: the certificate {} {fault}", file.display());
        Some(Problem::new(check, text))
    };
    tls.validities().into_iter().filter_map(problem).collect()
}

/// The name to use in place of `host`, if that is an address and the certificate has only DNS names.
pub(crate) fn certified_name(file: &Path, host: &str) -> Option<String> {
    host.trim_matches(['[', ']']).parse::<IpAddr>().ok()?;
    let chain = Pem::read(file).ok()?.certificates().ok()?;
    let (_, certificate) = x509_parser::parse_x509_certificate(chain.first()?).ok()?;
    let mut names = Vec::new();
    for name in &certificate
        .subject_alternative_name()
        .ok()??
        .value
        .general_names
    {
        let GeneralName::DNSName(name) = name else {
            return None;
        };
        names.push(*name);
    }
    names
        .into_iter()
        .find(|name| !name.starts_with('*'))
        .map(str::to_owned)
}

/// Reloads certificates after their files change, and reports their expiry. Open connections and calls continue.
pub struct Reloader {
    tls: Tls,
    /// State of the files at the last reload (`read`) and at the last check (`seen`).
    read: Vec<Stamp>,
    seen: Vec<Stamp>,
    /// The file that ACME renews.
    renewed: Option<PathBuf>,
    next_warning: Instant,
}

/// Modification time and length of a file; `None` if it cannot be read.
type Stamp = Option<(SystemTime, u64)>;

impl Reloader {
    /// Watches certificates that were just loaded.
    #[must_use]
    pub fn new(tls: Tls, config: &Config) -> Self {
        let read = stamps(&tls);
        let seen = read.clone();
        Self {
            tls,
            read,
            seen,
            renewed: config.acme().map(|acme| acme.store.certificate_file()),
            next_warning: Instant::now(),
        }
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
            self.next_warning = Instant::now();
        }
        self.report_expiry();
    }

    fn report_expiry(&mut self) {
        if let Some(expiry) = self
            .tls
            .validities()
            .iter()
            .map(|(_, validity)| validity.remaining(UNIX_EPOCH))
            .min()
        {
            instruments::public_certificate(expiry);
        }
        if Instant::now() >= self.next_warning {
            self.next_warning = Instant::now() + WARNING_INTERVAL;
            for problem in expiry_problems(&self.tls, self.renewed.as_deref()) {
                tracing::warn!("{}", problem.text);
            }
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
        client,
        ca,
        extra_ca,
        others,
    } = tls.files();
    let others = others
        .iter()
        .chain(client)
        .flat_map(|other| [&other.cert, &other.key]);
    [cert, key]
        .into_iter()
        .chain([client_ca, ca, extra_ca].into_iter().flatten())
        .chain(others)
        .map(|file| {
            let file = std::fs::metadata(file).ok()?;
            Some((file.modified().ok()?, file.len()))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair, date_time_ymd};

    use super::*;
    use crate::config::parse;

    fn write_certificate(file: &Path, last_year: i32) {
        let mut params = CertificateParams::new(["sip.example.com".to_owned()]).expect("a name");
        params.not_after = date_time_ymd(last_year, 1, 1);
        let key = KeyPair::generate().expect("a key");
        std::fs::write(
            file,
            params.self_signed(&key).expect("signed").pem() + &key.serialize_pem(),
        )
        .expect("written");
    }

    #[test]
    fn expired_certificate_is_reported_and_replaces_no_valid_one() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let config = parse(&format!(
            "sip.tls = {{cert = '{0}', key = '{0}'}}",
            file.path().display()
        ))
        .expect("no mistakes");
        write_certificate(file.path(), 2020);
        let tls = sip_tls(&config).expect("loaded").expect("TLS");
        for renewed in [None, Some(file.path())] {
            let problem = &expiry_problems(&tls, renewed)[0];
            assert_eq!(problem.check, Check::CertificateExpired);
            assert!(problem.text.contains("has expired at 2020"));
        }

        write_certificate(file.path(), 2200);
        tls.reload().expect("a valid one replaces it");
        write_certificate(file.path(), 2021);
        assert!(matches!(tls.reload(), Err(TlsError::Expired { .. })));
        assert!(expiry_problems(&tls, None).is_empty());
    }
}
