//! Brings the secrets of commands and events to the vault key in use.
//!
//! A command may have been sealed just before a rotation, or may restore objects from long ago. Its secrets are sealed
//! again before the decision, so that they compare with stored ones. Those of its events follow after the decision, so
//! that nothing is recorded under an earlier key.
//!
//! To *seal* a secret is to encrypt it with the cluster's *vault key*, which a *rotation* replaces. A *PIN tag* is a
//! keyed digest of a PIN, by which PINs are compared without decrypting them. Tags depend on the vault key too.

use std::sync::Arc;

use tandem_model::{DispatchRuleSpec, PinTag, Sealed, SealedPin, UrlAttribute};

use crate::catalog::secrets::{egress_mut, test_tags_mut};
use crate::vault::{SecretKind, VaultEvent};
use crate::{ClusterCatalog, Command, Event, Object, ProjectCatalog, Rollback};

/// Access to the vault keys, which this crate does not have. Equal arguments must give equal results, even if several
/// rotations lie between the old key and the one in use.
pub trait Resealer {
    /// The secret under the key in use. `None` if it is sealed by that key already, or if no key opens it.
    fn reseal(&self, kind: SecretKind, sealed: &Sealed) -> Option<Sealed>;

    /// The tag of the same PIN under the key in use.
    fn retag(&self, tag: PinTag) -> PinTag;
}

/// Seals the secrets of a change to a catalog again.
pub struct Resealing<'a> {
    catalog: &'a ProjectCatalog,
    keys: &'a dyn Resealer,
}

impl<'a> Resealing<'a> {
    /// `catalog` is the state of the actor's project before the change.
    #[must_use]
    pub fn new(catalog: &'a ProjectCatalog, keys: &'a dyn Resealer) -> Self {
        Self { catalog, keys }
    }

    /// Replaces the tags and secrets that a decision compares. Other secrets wait for [`Self::events`].
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "other commands have no secret that is compared"
    )]
    pub fn command(&self, command: &mut Command) {
        match command {
            Command::CreateDispatchRule(spec) | Command::ReplaceDispatchRule(_, spec) => {
                self.rule(spec);
            }
            Command::UpdateDispatchRule(_, update) => {
                self.pin(update.rule.as_mut().and_then(|(_, pin)| pin.as_mut()));
            }
            Command::CreateRoutingRule(_, update) | Command::UpdateRoutingRule(_, update) => {
                self.pin(update.room.as_mut().and_then(|(_, pin)| pin.as_mut()));
            }
            Command::CreateWebhook(spec, _) | Command::ReplaceWebhook(_, spec) => {
                self.secret(SecretKind::WebhookUrl, spec.sealed_url.as_mut());
            }
            Command::SetPolicyTests(tests) => self.tags(test_tags_mut(tests)),
            Command::Apply(draft) => self.objects(&mut draft.put),
            Command::Rollback(rollback) => self.rollback(rollback),
            Command::All(commands) => commands
                .iter_mut()
                .for_each(|command| self.command(command)),
            // Each of its parts needs the catalog of its own project.
            Command::Transaction(transaction) => self.command(&mut transaction.own),
            _ => {}
        }
    }

    /// As [`Self::command`].
    pub fn rollback(&self, rollback: &mut Rollback) {
        match rollback {
            Rollback::Everything(objects) => self.objects(objects),
            Rollback::Objects { changes, .. } => {
                for change in changes {
                    self.objects(change.before.iter_mut().chain(&mut change.after));
                }
            }
        }
    }

    /// Replaces all tags and secrets. Removes the steps of a rotation that then change nothing in `cluster`.
    pub fn events(&self, cluster: &ClusterCatalog, events: &mut Vec<Event>) {
        events.retain_mut(|event| {
            if let Event::Vault(step) = event {
                return self.rotation_step(cluster, step);
            }
            self.event(event);
            true
        });
    }

    /// The catalog with all PIN tags under the key in use. The catalog of a past revision may have tags of several
    /// keys.
    #[must_use]
    pub fn retagged_catalog(&self) -> ProjectCatalog {
        let is_outdated = |pin: &SealedPin| self.keys.retag(pin.tag) != pin.tag;
        let rules = self.catalog.dispatch_rules();
        let rules = rules.filter(|rule| rule.spec.pin.as_ref().is_some_and(is_outdated));
        let mut events: Vec<_> = rules.cloned().map(Event::DispatchRuleUpdated).collect();
        for event in &mut events {
            self.event(event);
        }
        self.catalog.assuming(&events)
    }

    /// Replaces the tags or ciphertexts in a step of a rotation, and drops the secrets that need no new one. Returns
    /// whether the event still changes anything.
    fn rotation_step(&self, cluster: &ClusterCatalog, event: &mut VaultEvent) -> bool {
        match event {
            VaultEvent::KeyRotated {
                rule_tags,
                test_tags,
                ..
            } => {
                self.tags(rule_tags.iter_mut().map(|(_, tag)| tag).chain(test_tags));
                true
            }
            VaultEvent::SecretsResealed { secrets, is_last } => {
                secrets.retain_mut(|(id, sealed)| {
                    let owner = cluster.owner_of(id);
                    let resealed = owner.and_then(|owner| self.resealed(&owner, id.kind));
                    resealed.map(|resealed| *sealed = resealed).is_some()
                });
                *is_last || !secrets.is_empty()
            }
        }
    }

    fn objects<'o>(&self, objects: impl IntoIterator<Item = &'o mut Object>) {
        for object in objects {
            let stored = self.catalog.object(&object.id());
            if stored.as_ref() == Some(object) {
                continue;
            }
            *object = self.object(object);
            // A rotation may not have reached the stored object yet. If only the ciphertexts differ, the stored ones
            // are kept, so that the object counts as unchanged.
            if let Some(stored) = stored.filter(|stored| self.object(stored).same_settings(object))
            {
                *object = stored.with_stamps(object.stamps());
            }
        }
    }

    fn object(&self, object: &Object) -> Object {
        let mut event = Event::updated(object.clone());
        self.event(&mut event);
        event.object().expect("an update contains its object")
    }

    fn event(&self, event: &mut Event) {
        if let Event::InProject(_, local) = event {
            return self.event(local);
        }
        for kind in SecretKind::ALL {
            if let Some(resealed) = self.resealed(event, kind)
                && let Some(secret) = event.secret_mut(kind)
            {
                *secret = resealed;
            }
        }
        if let Event::DispatchRuleCreated(rule) | Event::DispatchRuleUpdated(rule) = event
            && rule.spec.pin.is_some()
        {
            self.pin(Arc::make_mut(rule).spec.pin.as_mut());
        }
        if let Event::PolicyTestsSet(tests) = event {
            self.tags(test_tags_mut(Arc::make_mut(tests)));
        }
    }

    fn resealed(&self, owner: &Event, kind: SecretKind) -> Option<Sealed> {
        let resealed = self.keys.reseal(kind, owner.secret(kind)?)?;
        // Phones lose their registration when the version of their password changes.
        Some(match owner.account() {
            Some(account) => resealed.with_version(account.spec.password_version()),
            None => resealed,
        })
    }

    fn rule(&self, spec: &mut DispatchRuleSpec) {
        self.pin(spec.pin.as_mut());
        self.secret(SecretKind::RoomEgress, egress_mut(spec));
        for attribute in UrlAttribute::ALL {
            self.secret(
                SecretKind::RuleUrl(attribute),
                spec.attributes.sealed_url_mut(attribute),
            );
        }
    }

    fn pin(&self, pin: Option<&mut SealedPin>) {
        self.tags(pin.map(|pin| &mut pin.tag));
    }

    fn tags<'t>(&self, tags: impl IntoIterator<Item = &'t mut PinTag>) {
        for tag in tags {
            *tag = self.keys.retag(*tag);
        }
    }

    fn secret(&self, kind: SecretKind, secret: Option<&mut Sealed>) {
        if let Some(secret) = secret
            && let Some(resealed) = self.keys.reseal(kind, secret)
        {
            *secret = resealed;
        }
    }
}
