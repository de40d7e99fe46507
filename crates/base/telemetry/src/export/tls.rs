//! The certificates for TLS with a collector.

use std::sync::Arc;

use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};
use tandem_tls::{TrustedCas, client_builder};
use tandem_user_files::{Pem, PemError};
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
            None => RootCertStore::clone(TrustedCas::public().roots()),
        };
        let grpc = ClientTlsConfig::new().trust_anchors(roots.roots.clone());
        let http = client_builder().with_root_certificates(roots);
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
            grpc: grpc.identity(Identity::from_pem(
                chain.content.as_str(),
                key.content.as_str(),
            )),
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
            None => Arc::new(TrustedCas::none().client_config()),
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

fn roots_in(variable: &Variable) -> Result<RootCertStore, VariableError> {
    let mut roots = RootCertStore::empty();
    for certificate in PemFile::read(variable)?.certificates()? {
        let added = roots.add(certificate);
        added.map_err(|error| variable.refuse(&format!("{error}: replace the certificate")))?;
    }
    Ok(roots)
}

/// A file, and the variable that names it.
struct PemFile<'a> {
    variable: &'a Variable,
    content: Pem,
}

impl<'a> PemFile<'a> {
    fn read(variable: &'a Variable) -> Result<Self, VariableError> {
        // Some exporters take the key itself, and it must not reach the log.
        if variable.value().contains("-----BEGIN") {
            return Err(variable.refuse_secret("contains PEM: name a file with that content"));
        }
        let content =
            Pem::read(variable.value()).map_err(|error| variable.refuse(&error.to_string()))?;
        Ok(Self { variable, content })
    }

    fn certificates(&self) -> Result<Vec<CertificateDer<'static>>, VariableError> {
        self.content
            .certificates()
            .map_err(|error| self.refuse(&error))
    }

    fn private_key(&self) -> Result<PrivateKeyDer<'static>, VariableError> {
        self.content
            .private_key()
            .map_err(|error| self.refuse(&error))
    }

    fn refuse(&self, error: &PemError) -> VariableError {
        self.variable.refuse(&error.to_string())
    }
}
