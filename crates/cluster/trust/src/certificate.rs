//! The content of a node's certificate. All of it is in the subject, where common tools show it:
//! `O=CLUSTER, OU=voter, CN=node 3, description=membership 17`.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rcgen::{DistinguishedName, DnType};
use tandem_catalog::trust::Fingerprint;
use x509_parser::certificate::X509Certificate;
use x509_parser::time::ASN1Time;
use x509_parser::x509::X509Name;

use crate::key::fingerprint;

/// The DNS name in every node's certificate. Nodes verify the authority and the node's id, not the host.
pub(crate) const NODE_NAME: &str = "tandem-node";

/// How long before its signing a certificate is valid, so that a node whose clock is a little behind accepts it.
pub(crate) const BACKDATE: Duration = Duration::from_secs(5 * 60);

/// The attributes of a name (RFC 4519 §2).
const COMMON_NAME: &[u64] = &[2, 5, 4, 3];
const ORGANIZATION: &[u64] = &[2, 5, 4, 10];
const UNIT: &[u64] = &[2, 5, 4, 11];
const DESCRIPTION: &[u64] = &[2, 5, 4, 13];

const VOTER: &str = "voter";
const GATEWAY: &str = "gateway";

/// The claims that a CA confirms about a node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Claims {
    /// The name of the node's cluster.
    pub cluster: String,
    /// The id of the node.
    pub node: u64,
    /// Whether the node may be a voter.
    pub may_vote: bool,
    /// The [`MemberList::version`](crate::MemberList::version) in which the signer found the node. A peer that does not
    /// have the node among its members compares this with its own version: if this one is higher, the node is new, and
    /// otherwise it was removed.
    pub membership: u64,
}

/// The content of a node's certificate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NodeCertificate {
    /// The node.
    pub claims: Claims,
    /// The node's key.
    pub key: Fingerprint,
    /// The authority that the certificate names as its issuer.
    pub authority: Fingerprint,
    /// The start of the validity, which is 5 min before the signing.
    pub valid_from: SystemTime,
    /// The end of the validity.
    pub expires_at: SystemTime,
}

impl Claims {
    pub(crate) fn subject(&self) -> DistinguishedName {
        let role = if self.may_vote { VOTER } else { GATEWAY };
        let mut name = DistinguishedName::new();
        name.push(DnType::OrganizationName, &self.cluster);
        name.push(DnType::OrganizationalUnitName, role);
        name.push(DnType::CommonName, format!("node {}", self.node));
        name.push(
            DnType::from_oid(DESCRIPTION),
            format!("membership {}", self.membership),
        );
        name
    }

    fn of(subject: &X509Name<'_>) -> Option<Self> {
        let number = |oid, prefix| attribute(subject, oid)?.strip_prefix(prefix)?.parse().ok();
        Some(Self {
            cluster: attribute(subject, ORGANIZATION)?.to_owned(),
            node: number(COMMON_NAME, "node ")?,
            may_vote: attribute(subject, UNIT)? == VOTER,
            membership: number(DESCRIPTION, "membership ")?,
        })
    }
}

impl NodeCertificate {
    /// Reads a certificate in DER without verifying it; `None` unless its subject and issuer have the form that a
    /// cluster's own authority writes.
    pub(crate) fn parse(der: &[u8]) -> Option<Self> {
        let certificate = parse(der)?;
        let validity = certificate.validity();
        Some(Self {
            claims: Claims::of(certificate.subject())?,
            key: fingerprint(certificate.public_key().raw),
            authority: attribute(certificate.issuer(), COMMON_NAME)?.parse().ok()?,
            valid_from: time(validity.not_before)?,
            expires_at: time(validity.not_after)?,
        })
    }

    /// Whether a clock that shows `now` accepts the certificate.
    #[must_use]
    pub fn is_valid_at(&self, now: SystemTime) -> bool {
        (self.valid_from..=self.expires_at).contains(&now)
    }

    /// The time of the signing by the signer's clock, rounded down to a second.
    #[must_use]
    pub fn signed_at(&self) -> SystemTime {
        self.valid_from + BACKDATE
    }

    /// Whether half of the lifetime is over, or the clock has been set back to before it.
    #[must_use]
    pub fn is_due(&self, now: SystemTime) -> bool {
        let signed_at = self.signed_at();
        let lifetime = self.expires_at.duration_since(signed_at);
        now < self.valid_from || now >= signed_at + lifetime.unwrap_or_default() / 2
    }
}

/// The end of the validity of any certificate in DER.
pub(crate) fn expiry(der: &[u8]) -> Option<SystemTime> {
    time(parse(der)?.validity().not_after)
}

/// The fingerprint of the key in any certificate in DER.
pub(crate) fn key_of(der: &[u8]) -> Option<Fingerprint> {
    Some(fingerprint(parse(der)?.public_key().raw))
}

/// The wall clock, by which certificates are signed and checked.
#[must_use]
pub fn now() -> SystemTime {
    UNIX_EPOCH + Duration::from_nanos(tandem_telemetry::host_time().unix_nanos)
}

/// Writes a time for a message.
pub(crate) fn show(time: SystemTime) -> impl std::fmt::Display {
    // The formatter panics before 1970, and fails after 9999.
    let last = UNIX_EPOCH + Duration::from_secs(253_402_300_799);
    humantime::format_rfc3339_seconds(time.clamp(UNIX_EPOCH, last))
}

fn parse(der: &[u8]) -> Option<X509Certificate<'_>> {
    let (_, certificate) = x509_parser::parse_x509_certificate(der).ok()?;
    Some(certificate)
}

fn attribute<'a>(name: &'a X509Name<'_>, oid: &[u64]) -> Option<&'a str> {
    let oid = x509_parser::oid_registry::Oid::from(oid).ok()?;
    let mut attributes = name.iter_attributes();
    attributes
        .find(|one| *one.attr_type() == oid)?
        .as_str()
        .ok()
}

fn time(time: ASN1Time) -> Option<SystemTime> {
    let seconds = u64::try_from(time.timestamp()).ok()?;
    UNIX_EPOCH.checked_add(Duration::from_secs(seconds))
}
