//! The changes that clients make. Each may be recorded, refused, or change nothing, depending on the catalog.

use std::sync::Arc;

use rand::Rng;
use rand::rngs::StdRng;
use tandem_catalog::{Actor, ClusterCatalog, Cut, Envelope, Event};
use tandem_model::{
    EventId, InboundTrunk, InboundTrunkSpec, PhoneNumber, Stamps, Timestamp, TrunkId,
};

/// So few trunks and names that clients keep getting in each other's way.
const TRUNKS: u64 = 6;
const NAMES: u64 = 3;

/// This trunk is just large enough for its changes to be stored as deltas.
const LARGE_TRUNK: u64 = 0;
const LARGE_TRUNK_NUMBERS: u64 = 63;

/// Each envelope's comment is this text, its revision and a full stop, so that a search of the files finds it.
pub(crate) const COMMENT_PREFIX: &str = "#revision ";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Change {
    Create { trunk: u64, name: u64 },
    Rename { trunk: u64, name: u64 },
    Delete { trunk: u64 },
    Compact(Cut),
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
    ) -> impl FnOnce(&ClusterCatalog) -> Result<Envelope, &'static str> + Send + 'static {
        move |catalog| {
            Ok(Envelope {
                event_id: EventId::from_random(0),
                actor: Actor::new("sim"),
                recorded_at: Timestamp { unix_nanos: 1 },
                comment: format!("{COMMENT_PREFIX}{}.", catalog.revision().next().0).into(),
                expected_revision: None,
                events: self.events(catalog)?,
            })
        }
    }

    /// The right answer to this change for a catalog.
    pub(crate) fn events(self, catalog: &ClusterCatalog) -> Result<Vec<Event>, &'static str> {
        let stored = |trunk| {
            catalog
                .default_project()
                .inbound_trunk(&trunk_id(trunk))
                .ok_or("it does not exist")
        };
        let event = match self {
            Self::Create { trunk, .. } if stored(trunk).is_ok() => return Err("it exists"),
            Self::Create { trunk, name } => Some(Event::InboundTrunkCreated(named(trunk, name))),
            Self::Rename { trunk, name } => {
                let renamed = named(trunk, name);
                (renamed != *stored(trunk)?).then_some(Event::InboundTrunkUpdated(renamed))
            }
            Self::Delete { trunk } => Some(Event::InboundTrunkDeleted(stored(trunk)?.id.clone())),
            Self::Compact(cut) => cut
                .is_after(catalog.cut().unwrap_or_default())
                .then(|| Event::HistoryCompacted(Box::new(cut.into()))),
        };
        Ok(Vec::from_iter(event))
    }
}

fn trunk_id(trunk: u64) -> TrunkId {
    TrunkId::try_new(format!("ST_{trunk:012}")).expect("an id")
}

/// Each name leaves out another number of the large trunk, so its deltas insert and remove.
fn named(trunk: u64, name: u64) -> Arc<InboundTrunk> {
    let count = if trunk == LARGE_TRUNK {
        LARGE_TRUNK_NUMBERS
    } else {
        0
    };
    let numbers = (0..count)
        .filter(|index| *index != name * LARGE_TRUNK_NUMBERS / NAMES)
        .map(|index| PhoneNumber::new(&format!("+4930{index:011}")))
        .collect();
    Arc::new(InboundTrunk {
        id: trunk_id(trunk),
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            name: format!("name {name}").into(),
            numbers,
            ..InboundTrunkSpec::default()
        },
    })
}
