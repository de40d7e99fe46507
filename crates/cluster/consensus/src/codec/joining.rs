//! Encodes and decodes join tokens and enrolments.
//!
//! An enrolment is the catalog's record of a node that joins the cluster: its role, and the stage that it has reached.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tandem_catalog::joining::{
    Enrolment, JoinEvent, JoinRole, JoinStage, JoinToken, SecretHash, TokenSpec,
};
use tandem_model::{ApiKeyId, JoinTokenId, Region, Timestamp};

use super::DecodeError;
use crate::generated::events as wire;
use crate::generated::events::join_event::Kind;

pub(super) fn to_wire(event: &JoinEvent) -> wire::JoinEvent {
    let kind = match event {
        JoinEvent::TokenCreated(token) => Kind::TokenCreated(token_to_wire(token)),
        JoinEvent::TokenUpdated(token) => Kind::TokenUpdated(token_to_wire(token)),
        JoinEvent::TokenDeleted(id) => Kind::TokenDeleted(id.to_string()),
        JoinEvent::EnrolmentSet(one) => Kind::EnrolmentSet(enrolment_to_wire(one)),
        JoinEvent::EnrolmentDeleted(node) => Kind::EnrolmentDeleted(*node),
        JoinEvent::NodeIdsTaken(last) => Kind::NodeIdsTaken(*last),
    };
    wire::JoinEvent { kind: Some(kind) }
}

pub(super) fn from_wire(event: wire::JoinEvent) -> Result<JoinEvent, DecodeError> {
    Ok(match event.kind.ok_or(invalid("joining"))? {
        Kind::TokenCreated(one) => JoinEvent::TokenCreated(token(one)?),
        Kind::TokenUpdated(one) => JoinEvent::TokenUpdated(token(one)?),
        Kind::TokenDeleted(id) => JoinEvent::TokenDeleted(token_id(&id)?),
        Kind::EnrolmentSet(one) => JoinEvent::EnrolmentSet(enrolment(&one)?),
        Kind::EnrolmentDeleted(node) => JoinEvent::EnrolmentDeleted(node),
        Kind::NodeIdsTaken(last) => JoinEvent::NodeIdsTaken(last),
    })
}

fn token_to_wire(token: &JoinToken) -> wire::JoinToken {
    let spec = &token.spec;
    wire::JoinToken {
        id: token.id.to_string(),
        secret_hash: Bytes::copy_from_slice(&spec.secret.0),
        authority: Bytes::copy_from_slice(&spec.authority),
        allows_vote: spec.role == JoinRole::Voter,
        created_at_unix_nanos: token.created_at.unix_nanos,
        ttl_nanos: u64::try_from(spec.ttl.as_nanos()).unwrap_or(u64::MAX),
        uses: spec.uses,
        used: token.used,
        is_revoked: token.is_revoked,
        description: spec.description.to_string(),
        regions: spec.regions.iter().map(ToString::to_string).collect(),
        created_by: spec
            .created_by
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
    }
}

fn token(token: wire::JoinToken) -> Result<Arc<JoinToken>, DecodeError> {
    Ok(Arc::new(JoinToken {
        id: token_id(&token.id)?,
        spec: TokenSpec {
            role: role(token.allows_vote),
            ttl: Duration::from_nanos(token.ttl_nanos),
            uses: token.uses,
            description: token.description.into(),
            regions: token
                .regions
                .iter()
                .map(|name| Region::try_new(name))
                .collect::<Result<_, _>>()
                .map_err(|_| invalid("regions"))?,
            created_by: optional("created_by", &token.created_by, ApiKeyId::try_new)?,
            secret: SecretHash(hash("secret_hash", &token.secret_hash)?),
            authority: hash("authority", &token.authority)?,
        },
        created_at: Timestamp {
            unix_nanos: token.created_at_unix_nanos,
        },
        used: token.used,
        is_revoked: token.is_revoked,
    }))
}

fn enrolment_to_wire(enrolment: &Enrolment) -> wire::Enrolment {
    let stage = match enrolment.stage {
        JoinStage::Admitted => wire::JoinStage::Admitted,
        JoinStage::AwaitsVote => wire::JoinStage::AwaitsVote,
        JoinStage::Joined => wire::JoinStage::Joined,
        JoinStage::Absent => wire::JoinStage::Absent,
    };
    let token = enrolment.token.as_ref();
    wire::Enrolment {
        node: enrolment.node,
        secret_hash: Bytes::copy_from_slice(&enrolment.secret.0),
        token_id: token.map(ToString::to_string).unwrap_or_default(),
        allows_vote: enrolment.role == JoinRole::Voter,
        stage: stage.into(),
        region: enrolment
            .region
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        schema_level: enrolment.schema_level,
    }
}

fn enrolment(enrolment: &wire::Enrolment) -> Result<Arc<Enrolment>, DecodeError> {
    let stage = match enrolment.stage() {
        wire::JoinStage::Admitted => JoinStage::Admitted,
        wire::JoinStage::AwaitsVote => JoinStage::AwaitsVote,
        wire::JoinStage::Joined => JoinStage::Joined,
        wire::JoinStage::Absent => JoinStage::Absent,
        wire::JoinStage::Unspecified => return Err(invalid("stage")),
    };

    Ok(Arc::new(Enrolment {
        node: enrolment.node,
        secret: SecretHash(hash("secret_hash", &enrolment.secret_hash)?),
        token: optional("token_id", &enrolment.token_id, JoinTokenId::try_new)?,
        region: optional("region", &enrolment.region, Region::try_new)?,
        role: role(enrolment.allows_vote),
        stage,
        schema_level: enrolment.schema_level,
    }))
}

fn role(allows_vote: bool) -> JoinRole {
    if allows_vote {
        JoinRole::Voter
    } else {
        JoinRole::Gateway
    }
}

fn token_id(text: &str) -> Result<JoinTokenId, DecodeError> {
    JoinTokenId::try_new(text).map_err(|_| invalid("token_id"))
}

/// `None` for an empty text.
fn optional<'a, T, E>(
    field: &'static str,
    text: &'a str,
    parse: fn(&'a str) -> Result<T, E>,
) -> Result<Option<T>, DecodeError> {
    (!text.is_empty())
        .then(|| parse(text).map_err(|_| invalid(field)))
        .transpose()
}

fn hash(field: &'static str, bytes: &[u8]) -> Result<[u8; 32], DecodeError> {
    bytes.try_into().map_err(|_| invalid(field))
}

fn invalid(field: &'static str) -> DecodeError {
    DecodeError::Invalid { field }
}
