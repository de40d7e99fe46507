//! The CAs that may sign the certificate of a server.

use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

use rustls::crypto::ring;
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, ConfigBuilder, RootCertStore, WantsVerifier};
use tandem_user_files::Pem;

/// A set of root certificates. Clones share it.
#[derive(Clone, Debug)]
pub struct TrustedCas(Arc<RootCertStore>);

/// Why a file with certificate authorities cannot be used.
#[derive(Debug, thiserror::Error)]
#[error("{}: {problem}", path.display())]
pub struct CaError {
    path: PathBuf,
    problem: String,
}

impl TrustedCas {
    /// The CAs that every client begins with. They are read once, at the first call.
    #[must_use]
    pub fn public() -> Self {
        static PUBLIC: LazyLock<TrustedCas> = LazyLock::new(TrustedCas::read_public);
        PUBLIC.clone()
    }

    /// Reads the built-in CAs and the system's anew. `SSL_CERT_FILE` and `SSL_CERT_DIR` replace only the system's.
    #[must_use]
    pub fn read_public() -> Self {
        let mut system = RootCertStore::empty();
        // A minimal image has none, which is no error beside the built-in ones.
        system.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        system
            .roots
            .retain(|root| !webpki_roots::TLS_SERVER_ROOTS.contains(root));
        let mut all = Self::built_in();
        Arc::make_mut(&mut all.0).extend(system.roots);
        all
    }

    /// Mozilla's list, which is part of the binary.
    #[must_use]
    pub fn built_in() -> Self {
        let roots = webpki_roots::TLS_SERVER_ROOTS.to_vec();
        Self(Arc::new(RootCertStore { roots }))
    }

    /// Trusts no server.
    #[must_use]
    pub fn none() -> Self {
        Self(Arc::new(RootCertStore::empty()))
    }

    /// Only the CAs in the PEM file `ca`; without one, the public ones.
    ///
    /// # Errors
    /// [`CaError`].
    pub fn from_file_or_public(ca: Option<&Path>) -> Result<Self, CaError> {
        match ca {
            Some(_) => Self::none().with_file(ca),
            None => Ok(Self::public()),
        }
    }

    /// Adds the CAs in a PEM file, if there is one.
    ///
    /// # Errors
    /// [`CaError`].
    pub fn with_file(self, file: Option<&Path>) -> Result<Self, CaError> {
        let Some(file) = file else {
            return Ok(self);
        };
        let unusable = |problem| CaError {
            path: file.to_owned(),
            problem,
        };
        let certificates = Pem::read(file)
            .and_then(|pem| pem.certificates())
            .map_err(|error| unusable(error.to_string()))?;
        self.with(&certificates)
            .map_err(|error| unusable(format!("{error}: replace the certificate")))
    }

    /// Adds these CAs.
    ///
    /// # Errors
    /// A certificate is malformed.
    pub fn with(mut self, certificates: &[CertificateDer<'_>]) -> Result<Self, rustls::Error> {
        for certificate in certificates {
            Arc::make_mut(&mut self.0).add(certificate.clone())?;
        }
        Ok(self)
    }

    /// The set in the form that rustls takes.
    #[must_use]
    pub fn roots(&self) -> &Arc<RootCertStore> {
        &self.0
    }

    /// The settings of a client that trusts these CAs, and shows no certificate.
    #[must_use]
    pub fn client_config(&self) -> ClientConfig {
        client_builder()
            .with_root_certificates(Arc::clone(&self.0))
            .with_no_client_auth()
    }
}

/// Begins the settings of a client for TLS 1.2 and 1.3.
#[must_use]
pub fn client_builder() -> ConfigBuilder<ClientConfig, WantsVerifier> {
    ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("ring knows TLS 1.2 and 1.3")
}
