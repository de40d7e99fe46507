//! The parts of the catalog that a delta can change.

use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, Event, ObjectId, ProjectEvent};
use tandem_model::ProjectId;

use crate::codec::fields::{Parsed, account_id, invalid, required, rule_id, trunk_id};
use crate::codec::from_wire::{destination, webhook_id};

/// A part of the catalog that an event replaces as a whole.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Subject {
    /// An object of the actor's project.
    Object(ObjectId),
    Project(ProjectId),
    /// The policy tests of the actor's project.
    PolicyTests,
}

impl Subject {
    /// The subject that an event creates, replaces or deletes.
    pub(crate) fn from_event(event: &Event) -> Option<Self> {
        if let Event::Project(ProjectEvent::Set(project)) = event {
            return Some(Self::Project(project.id));
        }
        if let Event::PolicyTestsSet(_) = event {
            return Some(Self::PolicyTests);
        }
        event.object_id().map(Self::Object)
    }

    /// The inverse of [`Self::kind`] and [`Self::id`].
    pub(super) fn from_wire(kind: u32, id: String) -> Parsed<Self> {
        Ok(match kind {
            2 => Self::Object(ObjectId::InboundTrunk(trunk_id(id)?)),
            5 => Self::Object(ObjectId::OutboundTrunk(trunk_id(id)?)),
            8 => Self::Object(ObjectId::DispatchRule(rule_id(id)?)),
            10 => Self::Object(ObjectId::CountryRoute(destination(&id)?)),
            13 => Self::Object(ObjectId::Webhook(webhook_id(id)?)),
            16 => Self::PolicyTests,
            18 => Self::Object(ObjectId::Account(account_id(&id)?)),
            91 => Self::Object(ObjectId::RouteSet(trunk_id(id)?)),
            170 => Self::Project(required(ProjectId::parse(&id), "delta.id")?),
            _ => return Err(invalid("delta.kind")),
        })
    }

    /// The number of the field of the stored `Event` that replaces this subject.
    pub(super) fn kind(&self) -> u32 {
        match self {
            Self::Object(ObjectId::InboundTrunk(_)) => 2,
            Self::Object(ObjectId::OutboundTrunk(_)) => 5,
            Self::Object(ObjectId::DispatchRule(_)) => 8,
            Self::Object(ObjectId::CountryRoute(_)) => 10,
            Self::Object(ObjectId::Webhook(_)) => 13,
            Self::PolicyTests => 16,
            Self::Object(ObjectId::Account(_)) => 18,
            Self::Object(ObjectId::RouteSet(_)) => 91,
            Self::Project(_) => 170,
        }
    }

    pub(super) fn id(&self) -> String {
        match self {
            Self::Object(id) => id.as_str().to_owned(),
            Self::Project(id) => id.to_string(),
            Self::PolicyTests => String::new(),
        }
    }

    /// The event that would store the subject as it is in the catalog. `project` is the actor's.
    pub(crate) fn state_in(&self, cluster: &ClusterCatalog, project: ProjectId) -> Option<Event> {
        Some(match self {
            Self::Object(id) => Event::updated(cluster.of_project(project)?.object(id)?),
            Self::Project(id) => {
                Event::Project(ProjectEvent::Set(Arc::clone(cluster.projects().get(*id)?)))
            }
            Self::PolicyTests => {
                Event::PolicyTestsSet(Arc::clone(cluster.view_or_closed(project).policy_tests()))
            }
        })
    }

    /// The key in [`ClusterCatalog::delta_chains`].
    pub(crate) fn chain_key(&self, project: ProjectId) -> u32 {
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(&project.to_bytes());
        hasher.update(&self.kind().to_le_bytes());
        hasher.update(self.id().as_bytes());
        hasher.finalize()
    }
}
