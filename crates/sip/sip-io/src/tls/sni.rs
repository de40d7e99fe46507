use std::sync::Arc;

use rustls::pki_types::ServerName;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use webpki::EndEntityCert;

use super::Validity;

/// Chooses our certificate by the name that the client asks for (SNI, RFC 6066 §3): the first that is valid for it, or
/// else the first of all.
#[derive(Debug)]
pub(super) struct SniResolver(pub(super) Vec<Arc<CertifiedKey>>);

impl SniResolver {
    pub(super) fn validities(&self) -> impl Iterator<Item = Validity> {
        self.0
            .iter()
            .map_while(|key| Validity::of(key.cert.first()?))
    }
}

impl ResolvesServerCert for SniResolver {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let name = hello.server_name();
        let name = name.and_then(|name| ServerName::try_from(name).ok());
        let matching = name.and_then(|name| self.0.iter().find(|key| is_valid_for(key, &name)));
        matching.or_else(|| self.0.first()).cloned()
    }
}

fn is_valid_for(key: &CertifiedKey, name: &ServerName<'_>) -> bool {
    let certificate = key.cert.first().map(EndEntityCert::try_from);
    certificate.is_some_and(|certificate| {
        certificate.is_ok_and(|parsed| parsed.verify_is_valid_for_subject_name(name).is_ok())
    })
}
