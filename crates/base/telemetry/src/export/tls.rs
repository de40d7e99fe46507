//! The certificates for TLS with a collector.

use std::sync::Arc;

use rustls::client::WantsClientCert;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, ConfigBuilder, RootCertStore};
use tonic::transport::{ClientTlsConfig, Identity};

use super::variables::{Variable, VariableError, Variables};

/// The same trust and client certificate, in the forms that the two protocols take.
pub(super) struct CollectorTls {
    grpc: ClientTlsConfig,
    http: Arc<ClientConfig>,
}

impl CollectorTls {
    /// Reads the files once, so a new certificate needs a restart.
    pub(super) fn read(variables: Variables<'_>) -> Result<Self, VariableError> {
        let client = client_variables(variables)?;
        let roots = match variables.option("CERTIFICATE") {
            Some(file) => roots_in(&file)?,
            None => system_roots()?,
        };
        let grpc = ClientTlsConfig::new().trust_anchors(roots.roots.clone());
        let http = trusting(roots);
        let Some(client) = client else {
            let http = Arc::new(http.with_no_client_auth());
            return Ok(Self { grpc, http });
        };
        let chain = PemFile::read(&client.certificate)?;
        let key = PemFile::read(&client.key)?;
        let http = http
            .with_client_auth_cert(chain.certificates()?, key.private_key()?)
            .map_err(|_| client.key.refuse("name the key of the client certificate"))?;
        Ok(Self {
            grpc: grpc.identity(Identity::from_pem(chain.content, key.content)),
            http: Arc::new(http),
        })
    }

    pub(super) fn for_grpc(&self) -> ClientTlsConfig {
        self.grpc.clone()
    }

    /// Without TLS, the HTTP client gets settings that trust nobody.
    pub(super) fn for_http(tls: Option<&Self>) -> Arc<ClientConfig> {
        match tls {
            Some(tls) => Arc::clone(&tls.http),
            None => Arc::new(trusting(RootCertStore::empty()).with_no_client_auth()),
        }
    }
}

/// The variables that name the files for mutual TLS.
struct ClientVariables {
    certificate: Variable,
    key: Variable,
}

fn client_variables(variables: Variables<'_>) -> Result<Option<ClientVariables>, VariableError> {
    let certificate = variables.option("CLIENT_CERTIFICATE");
    let key = variables.option("CLIENT_KEY");
    match (certificate, key) {
        (Some(certificate), Some(key)) => Ok(Some(ClientVariables { certificate, key })),
        (Some(alone), None) => Err(alone.refuse("set OTEL_EXPORTER_OTLP_CLIENT_KEY too")),
        (None, Some(alone)) => Err(alone.refuse("set OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE too")),
        (None, None) => Ok(None),
    }
}

fn trusting(roots: RootCertStore) -> ConfigBuilder<ClientConfig, WantsClientCert> {
    ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions")
        .with_root_certificates(roots)
}

fn roots_in(variable: &Variable) -> Result<RootCertStore, VariableError> {
    let mut roots = RootCertStore::empty();
    for certificate in PemFile::read(variable)?.certificates()? {
        let added = roots.add(certificate);
        added.map_err(|error| variable.refuse(&format!("{error}: replace the certificate")))?;
    }
    Ok(roots)
}

fn system_roots() -> Result<RootCertStore, VariableError> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    if roots.is_empty() {
        return Err(VariableError::new(
            "OTEL_EXPORTER_OTLP_CERTIFICATE",
            "is not set, and this machine has no CA certificates: set it, or install ca-certificates",
        ));
    }
    Ok(roots)
}

/// A file, and the variable that names it.
struct PemFile<'a> {
    variable: &'a Variable,
    content: Vec<u8>,
}

impl<'a> PemFile<'a> {
    fn read(variable: &'a Variable) -> Result<Self, VariableError> {
        // Some exporters take the key itself, and it must not reach the log.
        if variable.value().contains("-----BEGIN") {
            return Err(variable.refuse_secret("contains PEM: name a file with that content"));
        }
        let content = std::fs::read(variable.value())
            .map_err(|error| variable.refuse(&format!("{error}: name a readable file")))?;
        Ok(Self { variable, content })
    }

    fn certificates(&self) -> Result<Vec<CertificateDer<'static>>, VariableError> {
        let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&self.content).collect();
        let all = all.ok().filter(|all| !all.is_empty());
        all.ok_or_else(|| self.variable.refuse("name a file with certificates in PEM"))
    }

    fn private_key(&self) -> Result<PrivateKeyDer<'static>, VariableError> {
        PrivateKeyDer::from_pem_slice(&self.content).map_err(|_| {
            self.variable
                .refuse("name a file with a private key in PEM")
        })
    }
}
