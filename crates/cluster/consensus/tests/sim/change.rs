//! The changes that clients make. Each may be recorded, refused, or change nothing, depending on the catalog.

use std::sync::Arc;

use rand::Rng;
use rand::rngs::StdRng;
use tandem_catalog::{Actor, Catalog, Envelope, Event};
use tandem_model::{EventId, InboundTrunk, InboundTrunkSpec, Stamps, Timestamp, TrunkId};

/// So few trunks and names that clients keep getting in each other's way.
const TRUNKS: u64 = 6;
const NAMES: u64 = 3;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Change {
    Create { trunk: u64, name: u64 },
    Rename { trunk: u64, name: u64 },
    Delete { trunk: u64 },
}

impl Change {
    pub(crate) fn random(rng: &mut StdRng) -> Self {
        let trunk = rng.random_range(0..TRUNKS);
        let name = rng.random_range(0..NAMES);
        match rng.random_range(0..6) {
            0 | 1 => Self::Create { trunk, name },
            2 => Self::Delete { trunk },
            _ => Self::Rename { trunk, name },
        }
    }

    /// Creates a trunk that no random change touches.
    pub(crate) fn unique(number: u64) -> Self {
        Self::Create {
            trunk: TRUNKS + number,
            name: 0,
        }
    }

    /// The change as a submission.
    pub(crate) fn decide(
        self,
    ) -> impl FnOnce(&Catalog) -> Result<Envelope, &'static str> + Send + 'static {
        move |catalog| {
            Ok(Envelope {
                event_id: EventId::from_random(0),
                actor: Actor::new("sim"),
                recorded_at: Timestamp { unix_nanos: 1 },
                comment: "".into(),
                expected_revision: None,
                events: self.events(catalog)?,
            })
        }
    }

    /// The right answer to this change for a catalog.
    pub(crate) fn events(self, catalog: &Catalog) -> Result<Vec<Event>, &'static str> {
        let (Self::Create { trunk, .. } | Self::Rename { trunk, .. } | Self::Delete { trunk }) =
            self;
        let id = TrunkId::try_new(format!("ST_{trunk:012}")).expect("an id");
        match (self, catalog.inbound_trunk(&id)) {
            (Self::Create { name, .. }, None) => {
                Ok(vec![Event::InboundTrunkCreated(named(id, name))])
            }
            (Self::Create { .. }, Some(_)) => Err("it exists"),
            (Self::Rename { .. } | Self::Delete { .. }, None) => Err("it does not exist"),
            (Self::Rename { name, .. }, Some(stored)) => {
                let renamed = Some(named(id, name)).filter(|renamed| renamed != stored);
                Ok(Vec::from_iter(renamed.map(Event::InboundTrunkUpdated)))
            }
            (Self::Delete { .. }, Some(_)) => Ok(vec![Event::InboundTrunkDeleted(id)]),
        }
    }
}

fn named(id: TrunkId, name: u64) -> Arc<InboundTrunk> {
    Arc::new(InboundTrunk {
        id,
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            name: format!("name {name}").into(),
            ..InboundTrunkSpec::default()
        },
    })
}
