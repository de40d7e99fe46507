//! Encodes and decodes the revocations of tokens.

use tandem_catalog::{TokenRevocation, TokensRevoked};

use crate::generated::events as wire;

pub(super) fn to_wire(event: &TokensRevoked) -> wire::TokensRevoked {
    wire::TokensRevoked {
        participant: event.revocation.participant.to_string(),
        cutoff_unix_seconds: event.revocation.cutoff,
        key: event.revocation.key.to_string(),
        expired: event.expired.iter().map(ToString::to_string).collect(),
    }
}

pub(super) fn from_wire(event: wire::TokensRevoked) -> Box<TokensRevoked> {
    Box::new(TokensRevoked {
        revocation: TokenRevocation {
            participant: event.participant.into(),
            cutoff: event.cutoff_unix_seconds,
            key: event.key.into(),
        },
        expired: event.expired.into_iter().map(Into::into).collect(),
    })
}
