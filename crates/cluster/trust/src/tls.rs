//! The settings of rustls.
//!
//! The handshake only proves that the peer holds the key of its certificate. The certificate is verified afterwards,
//! before any request is sent or served, because a refusal within the handshake could not say its cause, and would keep
//! a node with an expired certificate from renewing it.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{
    ClientConfig, DigitallySignedStruct, DistinguishedName, Error, RootCertStore, ServerConfig,
    SignatureScheme,
};

/// How long a handshake may take. Pings begin only after it, so nothing else would end one with a host that has failed.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);

/// The server name by which a client that knows only `cluster.tls.ca` asks for the server's certificate file.
pub(crate) const FILES_NAME: &str = "files.tandem-node";

const HTTP2: &[u8] = b"h2";
const HAS_VERSIONS: &str = "ring supports the default versions of TLS";

pub(crate) static PROVIDER: LazyLock<Arc<CryptoProvider>> =
    LazyLock::new(|| Arc::new(rustls::crypto::ring::default_provider()));

/// The settings of a client that shows `own`, if it has a certificate.
pub(crate) fn client(own: Option<&Arc<CertifiedKey>>) -> Arc<ClientConfig> {
    let builder = ClientConfig::builder_with_provider(Arc::clone(&PROVIDER))
        .with_safe_default_protocol_versions()
        .expect(HAS_VERSIONS)
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(ProofOfKey));
    let mut config = match own {
        Some(own) => builder.with_client_cert_resolver(resolver(own)),
        None => builder.with_no_client_auth(),
    };
    config.alpn_protocols = vec![HTTP2.to_vec()];
    // A resumed session would carry the certificates of an earlier handshake.
    config.resumption = Resumption::disabled();
    Arc::new(config)
}

/// The settings of a server that completes the handshake with any client.
pub(crate) fn open_server(own: &Arc<CertifiedKey>) -> Arc<ServerConfig> {
    server(own, Arc::new(ProofOfKey))
}

/// The settings of a server that ends the handshake unless the client has a certificate of `roots`.
pub(crate) fn closed_server(
    own: &Arc<CertifiedKey>,
    roots: RootCertStore,
) -> Result<Arc<ServerConfig>, rustls::server::VerifierBuilderError> {
    let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), Arc::clone(&PROVIDER));
    Ok(server(own, clients.build()?))
}

fn server(own: &Arc<CertifiedKey>, clients: Arc<dyn ClientCertVerifier>) -> Arc<ServerConfig> {
    let mut config = ServerConfig::builder_with_provider(Arc::clone(&PROVIDER))
        .with_safe_default_protocol_versions()
        .expect(HAS_VERSIONS)
        .with_client_cert_verifier(clients)
        .with_cert_resolver(resolver(own));
    config.alpn_protocols = vec![HTTP2.to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Arc::new(config)
}

fn resolver(own: &Arc<CertifiedKey>) -> Arc<SingleCertAndKey> {
    Arc::new(Arc::clone(own).into())
}

/// Verifies the signature of the handshake, and accepts any certificate.
#[derive(Debug)]
struct ProofOfKey;

/// The methods that the verifiers of clients and of servers have in common.
macro_rules! verify_signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = &PROVIDER.signature_verification_algorithms;
            verify_tls12_signature(message, certificate, signature, algorithms)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = &PROVIDER.signature_verification_algorithms;
            verify_tls13_signature(message, certificate, signature, algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            let algorithms = &PROVIDER.signature_verification_algorithms;
            algorithms.supported_schemes()
        }
    };
}

impl ServerCertVerifier for ProofOfKey {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    verify_signatures!();
}

impl ClientCertVerifier for ProofOfKey {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        Ok(ClientCertVerified::assertion())
    }

    verify_signatures!();
}
