//! Encodes and decodes rotations of the vault key.

use bytes::Bytes;
use tandem_catalog::{Rotation, SecretId, SecretKind, VaultEvent};
use tandem_model::{DispatchRuleId, PinTag, Sealed, Timestamp, UrlAttribute, VaultKeyId};

use super::DecodeError;
use crate::generated::events as wire;
use crate::generated::events::vault_event::Kind;

pub(super) fn to_wire(event: &VaultEvent) -> wire::VaultEvent {
    let kind = match event {
        VaultEvent::KeyRotated {
            rotation,
            rule_tags,
            test_tags,
        } => {
            let rule_tags = rule_tags.iter().map(|(rule, tag)| wire::RulePinTag {
                rule_id: rule.to_string(),
                tag: octets(&tag.0),
            });
            Kind::KeyRotated(wire::VaultKeyRotated {
                key_id: rotation.key.0,
                former_key_id: rotation.former.0,
                sealed_former_key: rotation.sealed_former.as_ref().map(|key| octets(&key.0)),
                at_unix_nanos: rotation.at.unix_nanos,
                rule_tags: rule_tags.collect(),
                test_tags: test_tags.iter().map(|tag| octets(&tag.0)).collect(),
            })
        }
        VaultEvent::SecretsResealed { secrets, is_last } => {
            let secrets = secrets.iter().map(|(id, sealed)| wire::ResealedSecret {
                kind: kind_to_wire(id.kind).into(),
                owner_id: id.owner.to_string(),
                sealed: octets(&sealed.0),
            });
            Kind::SecretsResealed(wire::SecretsResealed {
                secrets: secrets.collect(),
                is_last: *is_last,
            })
        }
    };
    wire::VaultEvent { kind: Some(kind) }
}

pub(super) fn from_wire(event: wire::VaultEvent) -> Result<Box<VaultEvent>, DecodeError> {
    let event = match event.kind.ok_or(invalid("vault.kind"))? {
        Kind::KeyRotated(rotated) => {
            let rule_tags = rotated.rule_tags.iter().map(rule_tag);
            let test_tags = rotated.test_tags.iter().map(|octets| tag(octets));
            VaultEvent::KeyRotated {
                rotation: Rotation {
                    key: VaultKeyId(rotated.key_id),
                    former: VaultKeyId(rotated.former_key_id),
                    sealed_former: rotated.sealed_former_key.map(Sealed::new),
                    at: Timestamp {
                        unix_nanos: rotated.at_unix_nanos,
                    },
                },
                rule_tags: rule_tags.collect::<Result<_, _>>()?,
                test_tags: test_tags.collect::<Result<_, _>>()?,
            }
        }
        Kind::SecretsResealed(resealed) => {
            let secrets = resealed.secrets.into_iter().map(secret);
            VaultEvent::SecretsResealed {
                secrets: secrets.collect::<Result<_, _>>()?,
                is_last: resealed.is_last,
            }
        }
    };
    Ok(Box::new(event))
}

fn rule_tag(message: &wire::RulePinTag) -> Result<(DispatchRuleId, PinTag), DecodeError> {
    let rule = DispatchRuleId::try_new(&message.rule_id).map_err(|_| invalid("rule_id"))?;
    Ok((rule, tag(&message.tag)?))
}

fn tag(octets: &[u8]) -> Result<PinTag, DecodeError> {
    octets.try_into().map(PinTag).map_err(|_| invalid("tag"))
}

fn secret(message: wire::ResealedSecret) -> Result<(SecretId, Sealed), DecodeError> {
    let mut kinds = SecretKind::ALL.into_iter();
    let kind = kinds.find(|kind| i32::from(kind_to_wire(*kind)) == message.kind);
    let id = SecretId {
        kind: kind.ok_or(invalid("secret.kind"))?,
        owner: message.owner_id.into(),
    };
    Ok((id, Sealed::new(message.sealed)))
}

fn kind_to_wire(kind: SecretKind) -> wire::SecretKind {
    match kind {
        SecretKind::InboundPassword => wire::SecretKind::InboundPassword,
        SecretKind::OutboundPassword => wire::SecretKind::OutboundPassword,
        SecretKind::AccountPassword => wire::SecretKind::AccountPassword,
        SecretKind::Pin => wire::SecretKind::Pin,
        SecretKind::RoomEgress => wire::SecretKind::RoomEgress,
        SecretKind::WebhookUrl => wire::SecretKind::WebhookUrl,
        SecretKind::SigningKey => wire::SecretKind::SigningKey,
        SecretKind::ApiSecret => wire::SecretKind::ApiSecret,
        SecretKind::RuleUrl(UrlAttribute::Route) => wire::SecretKind::RouteUrl,
        SecretKind::RuleUrl(UrlAttribute::Stream) => wire::SecretKind::StreamUrl,
        SecretKind::RuleUrl(UrlAttribute::StreamStatus) => wire::SecretKind::StreamStatusUrl,
        SecretKind::RuleUrl(UrlAttribute::Voice) => wire::SecretKind::VoiceUrl,
        SecretKind::RuleUrl(UrlAttribute::VoiceFallback) => wire::SecretKind::VoiceFallbackUrl,
        SecretKind::RuleUrl(UrlAttribute::VoiceStatus) => wire::SecretKind::VoiceStatusUrl,
        SecretKind::RuleUrl(UrlAttribute::Twiml) => wire::SecretKind::TwimlUrls,
        SecretKind::RuleUrl(UrlAttribute::MenuPrompt) => wire::SecretKind::MenuPromptUrl,
    }
}

fn octets(octets: &[u8]) -> Bytes {
    Bytes::copy_from_slice(octets)
}

fn invalid(field: &'static str) -> DecodeError {
    DecodeError::Invalid { field }
}
