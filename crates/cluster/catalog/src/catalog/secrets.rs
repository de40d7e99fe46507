//! Finds the sealed secrets in events and in the catalog.
//!
//! A *sealed* secret is encrypted with the cluster's vault key. Its *owner* is the trunk, account, rule, webhook or key
//! that contains it. A *PIN tag* is a keyed digest of a PIN, by which PINs are compared without decrypting them.

use std::borrow::Cow;
use std::sync::Arc;

use tandem_model::{
    DispatchRuleId, DispatchRuleSpec, PinInput, PinTag, PolicyTest, ProjectId, Sealed, TrunkId,
    WebhookId,
};

use crate::vault::{SecretId, SecretKind, VaultEvent};
use crate::{ClusterCatalog, Event, KeyEvent, ProjectCatalog};

impl Event {
    /// The secret of this kind that the event stores.
    #[must_use]
    pub fn secret(&self, kind: SecretKind) -> Option<&Sealed> {
        match kind {
            SecretKind::InboundPassword => self.inbound_trunk()?.spec.auth.password.as_ref(),
            SecretKind::OutboundPassword => self.outbound_trunk()?.spec.auth.password.as_ref(),
            SecretKind::AccountPassword => self.account()?.spec.password.as_ref(),
            SecretKind::Pin => Some(&self.dispatch_rule()?.spec.pin.as_ref()?.sealed),
            SecretKind::RoomEgress => egress(&self.dispatch_rule()?.spec),
            SecretKind::RuleUrl(attribute) => self
                .dispatch_rule()?
                .spec
                .attributes
                .sealed_urls()
                .get(&attribute),
            SecretKind::WebhookUrl => self.webhook()?.spec.sealed_url.as_ref(),
            SecretKind::ApiSecret => {
                let Self::ApiKey(event) = self else {
                    return None;
                };
                event.key().secret.as_ref()
            }
            SecretKind::SigningKey => {
                let Self::WebhookKeySet(key) = self else {
                    return None;
                };
                Some(&key.private)
            }
        }
    }

    /// As [`Self::secret`]. Copies the secret's owner if that is shared.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "`secret` has ruled out the other events"
    )]
    pub(crate) fn secret_mut(&mut self, kind: SecretKind) -> Option<&mut Sealed> {
        self.secret(kind)?;
        match self {
            Self::InboundTrunkCreated(trunk) | Self::InboundTrunkUpdated(trunk) => {
                Arc::make_mut(trunk).spec.auth.password.as_mut()
            }
            Self::OutboundTrunkCreated(trunk) | Self::OutboundTrunkUpdated(trunk) => {
                Arc::make_mut(trunk).spec.auth.password.as_mut()
            }
            Self::AccountCreated(account) | Self::AccountUpdated(account) => {
                Arc::make_mut(account).spec.password.as_mut()
            }
            Self::DispatchRuleCreated(rule) | Self::DispatchRuleUpdated(rule) => {
                let spec = &mut Arc::make_mut(rule).spec;
                match kind {
                    SecretKind::Pin => Some(&mut spec.pin.as_mut()?.sealed),
                    SecretKind::RuleUrl(attribute) => spec.attributes.sealed_url_mut(attribute),
                    _ => egress_mut(spec),
                }
            }
            Self::WebhookCreated(webhook) | Self::WebhookUpdated(webhook) => {
                Arc::make_mut(webhook).spec.sealed_url.as_mut()
            }
            Self::WebhookKeySet(key) => Some(&mut Arc::make_mut(key).private),
            Self::ApiKey(KeyEvent::Created(key) | KeyEvent::Updated { key, .. }) => {
                Arc::make_mut(key).secret.as_mut()
            }
            _ => None,
        }
    }
}

impl ProjectCatalog {
    fn secrets_of_objects(&self) -> impl Iterator<Item = (SecretKind, &str, &Sealed)> {
        let inbound = self.inbound_trunks().filter_map(|trunk| {
            let password = trunk.spec.auth.password.as_ref()?;
            Some((SecretKind::InboundPassword, trunk.id.as_str(), password))
        });
        let outbound = self.outbound_trunks().filter_map(|trunk| {
            let password = trunk.spec.auth.password.as_ref()?;
            Some((SecretKind::OutboundPassword, trunk.id.as_str(), password))
        });
        let accounts = self.accounts().iter().filter_map(|account| {
            let password = account.spec.password.as_ref()?;
            Some((SecretKind::AccountPassword, account.id.as_str(), password))
        });
        let pins = self.dispatch_rules().filter_map(|rule| {
            let pin = rule.spec.pin.as_ref()?;
            Some((SecretKind::Pin, rule.id.as_str(), &pin.sealed))
        });
        let egress = self.dispatch_rules().filter_map(|rule| {
            Some((
                SecretKind::RoomEgress,
                rule.id.as_str(),
                egress(&rule.spec)?,
            ))
        });
        let rule_urls = self.dispatch_rules().flat_map(|rule| {
            rule.spec
                .attributes
                .sealed_urls()
                .iter()
                .map(|(attribute, url)| (SecretKind::RuleUrl(*attribute), rule.id.as_str(), url))
        });
        let urls = self.webhooks().filter_map(|webhook| {
            let url = webhook.spec.sealed_url.as_ref()?;
            Some((SecretKind::WebhookUrl, webhook.id.as_str(), url))
        });
        let passwords = inbound.chain(outbound).chain(accounts);
        passwords
            .chain(pins)
            .chain(egress)
            .chain(rule_urls)
            .chain(urls)
    }

    fn owner_of(&self, secret: &SecretId) -> Option<Event> {
        let owner = &*secret.owner;
        Some(match secret.kind {
            SecretKind::InboundPassword => {
                let trunk = self.inbound_trunk(&TrunkId::try_new(owner).ok()?)?;
                Event::InboundTrunkUpdated(Arc::clone(trunk))
            }
            SecretKind::OutboundPassword => {
                let trunk = self.outbound_trunk(&TrunkId::try_new(owner).ok()?)?;
                Event::OutboundTrunkUpdated(Arc::clone(trunk))
            }
            SecretKind::AccountPassword => {
                Event::AccountUpdated(Arc::clone(self.accounts().by_id(owner)?))
            }
            SecretKind::Pin | SecretKind::RoomEgress | SecretKind::RuleUrl(_) => {
                let rule = self.dispatch_rule(&DispatchRuleId::try_new(owner).ok()?)?;
                Event::DispatchRuleUpdated(Arc::clone(rule))
            }
            SecretKind::WebhookUrl => {
                let webhook = self.webhook(&WebhookId::try_new(owner).ok()?)?;
                Event::WebhookUpdated(Arc::clone(webhook))
            }
            SecretKind::ApiSecret => return None,
            SecretKind::SigningKey => Event::WebhookKeySet(Arc::clone(self.webhook_key()?)),
        })
    }
}

impl ClusterCatalog {
    /// Every secret of every project, with its kind and the id of its owner.
    pub fn secrets(&self) -> impl Iterator<Item = (SecretKind, Cow<'_, str>, &Sealed)> {
        let of_objects = self
            .of_each_project()
            .flat_map(ProjectCatalog::secrets_of_objects);
        let api_keys = self
            .api_keys()
            .iter()
            .filter_map(|key| Some((SecretKind::ApiSecret, key.id.as_str(), key.secret.as_ref()?)));
        let signing_keys = self.of_each_project().filter_map(|catalog| {
            let owner = catalog.project_id().to_field().into();
            Some((
                SecretKind::SigningKey,
                owner,
                &catalog.webhook_key()?.private,
            ))
        });
        let borrowed = |(kind, owner, sealed)| (kind, Cow::Borrowed(owner), sealed);
        of_objects
            .map(borrowed)
            .chain(signing_keys)
            .chain(api_keys.map(borrowed))
    }

    /// The ids of [`Self::secrets`].
    pub fn secret_ids(&self) -> impl Iterator<Item = SecretId> {
        self.secrets().map(|(kind, owner, _)| SecretId {
            kind,
            owner: owner.into(),
        })
    }

    /// The owner of a secret, wrapped in an event that would store it unchanged. An event is used because it can hold
    /// every kind of owner.
    pub(crate) fn owner_of(&self, secret: &SecretId) -> Option<Event> {
        if secret.kind == SecretKind::ApiSecret {
            let key = self.api_keys().get(&secret.owner)?;
            return Some(Event::ApiKey(KeyEvent::Created(Arc::clone(key))));
        }
        self.of_project(self.project_of(secret))?.owner_of(secret)
    }

    /// The project whose catalog stores a secret. The answer has no meaning for an API key, which the cluster stores.
    fn project_of(&self, secret: &SecretId) -> ProjectId {
        if secret.kind == SecretKind::SigningKey {
            return ProjectId::from_field(&secret.owner).unwrap_or_default();
        }
        self.projects().of_object(&secret.owner)
    }

    /// Stores the new PIN tags or ciphertexts from a rotation of the vault key. The other fields of their owners stay
    /// as they are.
    pub(crate) fn replace_secrets(&mut self, event: &VaultEvent) {
        match event {
            VaultEvent::KeyRotated {
                rule_tags,
                test_tags,
                ..
            } => {
                for (rule, tag) in rule_tags {
                    self.replace_rule_tag(rule, *tag);
                }
                self.replace_test_tags(test_tags);
            }
            VaultEvent::SecretsResealed { secrets, .. } => {
                for (id, sealed) in secrets {
                    self.replace_secret(id, sealed);
                }
            }
        }
    }

    /// The tags are in the order of the projects, and then of their tests.
    fn replace_test_tags(&mut self, tags: &[PinTag]) {
        let with_tests = self
            .of_each_project()
            .filter(|catalog| !catalog.policy_tests().is_empty());
        let all: Vec<_> = with_tests
            .map(|catalog| (catalog.project_id(), catalog.policy_tests().to_vec()))
            .collect();
        let mut tags = tags.iter();
        for (project, mut tests) in all {
            for (tag, new) in test_tags_mut(&mut tests).zip(&mut tags) {
                *tag = *new;
            }
            self.fold_in(project, &Event::PolicyTestsSet(tests.into()));
        }
    }

    fn replace_rule_tag(&mut self, id: &DispatchRuleId, tag: PinTag) {
        let project = self.projects().of_object(id.as_str());
        if let Some(mut rule) = self.containing(id.as_str()).dispatch_rule(id).cloned()
            && let Some(pin) = &mut Arc::make_mut(&mut rule).spec.pin
        {
            pin.tag = tag;
            self.fold_in(project, &Event::DispatchRuleUpdated(rule));
        }
    }

    fn replace_secret(&mut self, id: &SecretId, sealed: &Sealed) {
        if let Some(mut owner) = self.owner_of(id)
            && let Some(secret) = owner.secret_mut(id.kind)
        {
            *secret = sealed.clone();
            self.fold_in(self.project_of(id), &owner);
        }
    }
}

/// The tags of the PINs that tests enter.
pub(crate) fn test_tags_mut(tests: &mut [PolicyTest]) -> impl Iterator<Item = &mut PinTag> {
    tests.iter_mut().filter_map(|test| match &mut test.pin {
        PinInput::Entered(tag) => Some(tag),
        PinInput::NotAsked | PinInput::Skipped => None,
    })
}

fn egress(rule: &DispatchRuleSpec) -> Option<&Sealed> {
    rule.room.config.as_ref()?.egress.as_ref()
}

pub(crate) fn egress_mut(rule: &mut DispatchRuleSpec) -> Option<&mut Sealed> {
    rule.room.config.as_mut()?.egress.as_mut()
}
