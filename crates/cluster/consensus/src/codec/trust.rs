//! Encodes and decodes the changes of the cluster's certificate authorities, and of the public key that is pinned for
//! each node.

use std::sync::Arc;

use bytes::Bytes;
use tandem_catalog::trust::{Authorities, Authority, Fingerprint, Pin, TrustEvent};

use super::DecodeError;
use crate::generated::events::{self as wire, trust_event::Kind};

pub(super) fn to_wire(event: &TrustEvent) -> wire::TrustEvent {
    let kind = match event {
        TrustEvent::AuthoritiesSet(set) => Kind::AuthoritiesSet(wire::Authorities {
            epoch: set.epoch,
            active: set.active.as_ref().map(authority_to_wire),
            next: set.next.as_ref().map(authority_to_wire),
            former: set.former.as_ref().map(authority_to_wire),
            replaces_files: set.replaces_files,
        }),
        TrustEvent::KeyPinned(node, pin) => Kind::KeyPinned(wire::PinnedKey {
            node: *node,
            key: octets(pin.key),
            former_key: pin.former_key.map(octets),
            may_vote: pin.may_vote,
            authority: pin.authority.map(octets),
        }),
        TrustEvent::KeyUnpinned(node) => Kind::KeyUnpinned(*node),
    };
    wire::TrustEvent { kind: Some(kind) }
}

pub(super) fn from_wire(event: wire::TrustEvent) -> Result<TrustEvent, DecodeError> {
    let field = "trust.kind";
    Ok(match event.kind.ok_or(DecodeError::Invalid { field })? {
        Kind::AuthoritiesSet(set) => TrustEvent::AuthoritiesSet(Arc::new(Authorities {
            epoch: set.epoch,
            active: set.active.map(authority).transpose()?,
            next: set.next.map(authority).transpose()?,
            former: set.former.map(authority).transpose()?,
            replaces_files: set.replaces_files,
        })),
        Kind::KeyPinned(pinned) => {
            let pin = Pin {
                key: fingerprint(&pinned.key)?,
                former_key: pinned.former_key.as_deref().map(fingerprint).transpose()?,
                may_vote: pinned.may_vote,
                authority: pinned.authority.as_deref().map(fingerprint).transpose()?,
            };
            TrustEvent::KeyPinned(pinned.node, pin)
        }
        Kind::KeyUnpinned(node) => TrustEvent::KeyUnpinned(node),
    })
}

fn authority_to_wire(authority: &Authority) -> wire::Authority {
    wire::Authority {
        id: octets(authority.id),
        certificate: authority.certificate.clone(),
        lineage: authority.lineage.clone(),
    }
}

fn authority(authority: wire::Authority) -> Result<Authority, DecodeError> {
    Ok(Authority {
        id: fingerprint(&authority.id)?,
        certificate: authority.certificate,
        lineage: authority.lineage,
    })
}

fn octets(fingerprint: Fingerprint) -> Bytes {
    Bytes::copy_from_slice(&fingerprint.0)
}

fn fingerprint(octets: &[u8]) -> Result<Fingerprint, DecodeError> {
    let field = "trust.fingerprint";
    let octets = octets.try_into();
    octets
        .map(Fingerprint)
        .map_err(|_| DecodeError::Invalid { field })
}
