//! The rules for the outbound trunks that a project writes itself, whichever command has led to them.

use std::sync::Arc;

use tandem_model::{OutboundTrunk, OwnTrunks};

use crate::{Event, ProjectCatalog, Refusal};

/// Sets [`OutboundTrunk::is_guarded`] for each trunk that gets a new destination. Other trunks keep their value.
///
/// # Errors
/// For a new destination in a project that is kept to its lent trunks.
pub(super) fn guard(own: &ProjectCatalog, events: &mut [Event]) -> Result<(), Refusal> {
    let Some(project) = own.project() else {
        return Ok(());
    };
    for trunk in events.iter_mut().filter_map(written_trunk) {
        let unmoved = own
            .outbound_trunk(&trunk.id)
            .filter(|stored| stored.spec.has_same_destination(&trunk.spec));
        if unmoved.is_none() && project.spec.own_trunks == OwnTrunks::Forbidden {
            let text = format!(
                "trunk.address is {:?}, but this project may call only over lent trunks: use one that `tandem trunk out list` shows, or ask the operator",
                trunk.spec.address
            );
            return Err(Refusal::invalid("trunk.address", text));
        }
        trunk.is_guarded = unmoved.is_none_or(|stored| stored.is_guarded);
    }
    Ok(())
}

fn written_trunk(event: &mut Event) -> Option<&mut OutboundTrunk> {
    let (Event::OutboundTrunkCreated(trunk) | Event::OutboundTrunkUpdated(trunk)) = event else {
        return None;
    };
    Some(Arc::make_mut(trunk))
}

#[cfg(test)]
mod tests {
    use tandem_model::{OutboundTrunkSpec, ProjectId, Stamps, TrunkId};

    use super::*;
    use crate::ClusterCatalog;

    fn written(address: &str, is_guarded: bool) -> [Event; 1] {
        [Event::OutboundTrunkUpdated(Arc::new(OutboundTrunk {
            id: TrunkId::from_random(1),
            stamps: Stamps::default(),
            spec: OutboundTrunkSpec {
                address: address.into(),
                ..OutboundTrunkSpec::default()
            },
            is_guarded,
        }))]
    }

    #[test]
    fn only_an_unmoved_trunk_stays_unguarded() {
        let empty = ClusterCatalog::default().view_or_closed(ProjectId::from_random(1));
        for (own, is_guarded) in [
            (empty.assuming(&written("pbx.test", false)), false),
            (empty.assuming(&written("pbx.test", true)), true),
            (empty.assuming(&written("other.test", false)), true),
            (empty.assuming(&[]), true),
        ] {
            let mut events = written("pbx.test", false);
            guard(&own, &mut events).expect("allowed");
            assert_eq!(events, written("pbx.test", is_guarded));
        }
    }
}
