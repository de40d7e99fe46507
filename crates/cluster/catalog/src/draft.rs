//! Drafts: requests that store and delete many objects in one revision, as `tandem apply` does. An *object* is a trunk,
//! route set, dispatch rule, country route, webhook or account.

use std::collections::HashMap;
use std::sync::Arc;

use tandem_model::{ReceivedFormat, TrunkId, WebhookKey, international_prefix};

use crate::home_country::limit_to_home;
use crate::numbers::{replace_prefix, shared_prefix};
use crate::{Event, Object, ObjectId, ProjectCatalog};

/// The wanted state of some objects. [`crate::plan()`] finds the events that lead there.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Draft {
    /// Objects to store under their ids, with exactly these settings. Their times are ignored.
    pub put: Vec<Object>,
    /// Objects to remove. Deleting a missing object succeeds.
    pub delete: Vec<ObjectId>,
    /// The signing keys for the first webhook; ignored if the catalog has some.
    pub webhook_key: Option<Box<WebhookKey>>,
}

impl Draft {
    /// Gives objects that a person wrote the form in which other commands store them: numbers have `+` in place of the
    /// international prefix, rules have media options, and accounts that dial out have allowed destinations.
    pub fn normalize(&mut self, catalog: &ProjectCatalog) {
        let trunks = self.put.iter_mut().filter_map(normalize_trunk);
        let prefixes: HashMap<TrunkId, Box<str>> = trunks.collect();
        for object in &mut self.put {
            let Object::DispatchRule(rule) = object else {
                continue;
            };
            let spec = &mut Arc::make_mut(rule).spec;
            let trunks = spec.scope.trunk_ids.iter();
            let prefix = shared_prefix(trunks.map(|id| match prefixes.get(id) {
                Some(drafted) => &**drafted,
                None => catalog.trunk_prefix(id),
            }));
            replace_prefix(&mut spec.scope.numbers, prefix);
            replace_prefix(&mut spec.scope.inbound_numbers, prefix);
            spec.media.get_or_insert_default();
        }
        self.limit_accounts(catalog);
    }

    fn limit_accounts(&mut self, catalog: &ProjectCatalog) {
        if self.put.iter().all(|object| object.as_account().is_none()) {
            return;
        }
        let carriers = self
            .put
            .iter()
            .filter(|object| matches!(object, Object::OutboundTrunk(_) | Object::RouteSet(_)));
        let with_carriers =
            catalog.assuming(&Vec::from_iter(carriers.cloned().map(Event::created)));
        for object in &mut self.put {
            if let Object::Account(account) = object {
                let stored = catalog.accounts().by_id(account.id.as_str());
                let stored = stored.map(|stored| &stored.spec);
                limit_to_home(&mut Arc::make_mut(account).spec, stored, &with_carriers);
            }
        }
    }

    /// Whether the draft has the catalog's first webhook, and still lacks [`Self::webhook_key`].
    #[must_use]
    pub fn needs_webhook_key(&self, catalog: &ProjectCatalog) -> bool {
        self.webhook_key.is_none()
            && catalog.webhook_key().is_none()
            && self.put.iter().any(|one| matches!(one, Object::Webhook(_)))
    }
}

/// Returns the trunk's id and international prefix; `None` for other objects.
fn normalize_trunk(object: &mut Object) -> Option<(TrunkId, Box<str>)> {
    match object {
        Object::InboundTrunk(trunk) => {
            let trunk = Arc::make_mut(trunk);
            let format = ReceivedFormat::of(trunk.spec.options.as_deref());
            format.rewrite(&mut trunk.spec.numbers);
            format.rewrite(&mut trunk.spec.allowed_numbers);
            Some((trunk.id.clone(), format.international_prefix.into()))
        }
        Object::OutboundTrunk(trunk) => {
            let trunk = Arc::make_mut(trunk);
            let prefix = international_prefix(trunk.spec.options.as_deref());
            replace_prefix(&mut trunk.spec.numbers, prefix);
            Some((trunk.id.clone(), prefix.into()))
        }
        Object::DispatchRule(_)
        | Object::RouteSet(_)
        | Object::CountryRoute(_)
        | Object::Webhook(_)
        | Object::Account(_) => None,
    }
}
