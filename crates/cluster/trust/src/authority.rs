//! The private key of a cluster's certificate authority (CA). It signs the certificates of nodes.
//!
//! At a rotation it also signs the certificate of the next authority. These links, the new authority's *lineage*, let a
//! node that knows only an earlier authority verify the new one.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, SerialNumber, SubjectPublicKeyInfo, date_time_ymd,
};
use tandem_catalog::trust::{Authority, Fingerprint};

use crate::certificate::{BACKDATE, Claims, NODE_NAME};
use crate::key::{InvalidKey, NodeKey, PublicKey};

/// The rotations that a node may miss and still recognize its cluster. webpki follows six intermediate certificates.
const MAX_MISSED_ROTATIONS: usize = 5;

/// The private key of an authority. Only voters have it.
#[derive(Debug)]
pub struct AuthorityKey(NodeKey);

impl AuthorityKey {
    /// Makes a random key.
    #[must_use]
    pub fn generate() -> Self {
        Self(NodeKey::generate())
    }

    /// Reads the output of [`Self::to_pem`].
    ///
    /// # Errors
    /// [`InvalidKey`]
    pub fn from_pem(pem: &str) -> Result<Self, InvalidKey> {
        NodeKey::from_pem(pem).map(Self)
    }

    /// The secret, for the disk and for another voter.
    #[must_use]
    pub fn to_pem(&self) -> String {
        self.0.to_pem()
    }

    /// The id of the authority.
    #[must_use]
    pub fn id(&self) -> Fingerprint {
        self.0.public().fingerprint()
    }

    /// The public part of the authority, for the log.
    ///
    /// # Errors
    /// The errors of the cryptographic library.
    pub fn authority(&self) -> Result<Authority, rcgen::Error> {
        Ok(Authority {
            id: self.id(),
            certificate: self.params().self_signed(self.0.pair())?.pem(),
            lineage: Vec::new(),
        })
    }

    /// The public part of the authority that replaces this one, `own`. Nodes that only know this one accept it too.
    ///
    /// # Errors
    /// The errors of the cryptographic library.
    pub fn successor(&self, own: &Authority, next: &Self) -> Result<Authority, rcgen::Error> {
        let link = next.params().signed_by(next.0.pair(), &self.issuer())?;
        let mut lineage = vec![link.pem(), own.certificate.clone()];
        lineage.extend_from_slice(&own.lineage);
        // Each rotation adds two certificates.
        lineage.truncate(2 * MAX_MISSED_ROTATIONS);
        Ok(Authority {
            lineage,
            ..next.authority()?
        })
    }

    /// Signs the certificate of a node, and returns it in PEM.
    pub(crate) fn sign(
        &self,
        claims: &Claims,
        key: &PublicKey,
        now: SystemTime,
        lifetime: Duration,
    ) -> Result<String, rcgen::Error> {
        let now = date_time_ymd(1970, 1, 1) + now.duration_since(UNIX_EPOCH).unwrap_or_default();
        let mut params = CertificateParams::new([NODE_NAME.to_owned()])?;
        params.distinguished_name = claims.subject();
        params.serial_number = Some(random_serial());
        params.not_before = now - BACKDATE;
        params.not_after = now + lifetime;
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // A node shows the same certificate as a server and as a client of other nodes.
        params.extended_key_usages = vec![
            ExtendedKeyUsagePurpose::ServerAuth,
            ExtendedKeyUsagePurpose::ClientAuth,
        ];
        let key = SubjectPublicKeyInfo::from_der(key.der())?;
        Ok(params.signed_by(&key, &self.issuer())?.pem())
    }

    fn issuer(&self) -> Issuer<'static, &KeyPair> {
        Issuer::new(self.params(), self.0.pair())
    }

    fn params(&self) -> CertificateParams {
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        let name = &mut params.distinguished_name;
        name.push(DnType::OrganizationName, "Tandem cluster authority");
        name.push(DnType::CommonName, self.id().to_string());
        params.serial_number = Some(random_serial());
        // An authority ends by its rotation, not by a date (RFC 5280 §4.1.2.5). So no wrong clock can spoil it.
        params.not_before = date_time_ymd(1970, 1, 1);
        params.not_after = date_time_ymd(9999, 12, 31);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        params
    }
}

fn random_serial() -> SerialNumber {
    SerialNumber::from_slice(&rand::random::<[u8; 16]>())
}
