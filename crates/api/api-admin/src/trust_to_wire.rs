//! Describes the changes of the cluster's certificate authorities (CAs) and of the recorded (*pinned*) public keys of
//! nodes, for the history and for watchers.

use serde_json::Value;
use tandem_catalog::trust::{Authorities, Rotation, TrustEvent};
use tandem_wire::admin as wire;

pub(crate) fn change(event: &TrustEvent) -> wire::TrustChange {
    let of_node = |node: u64, state: String| wire::TrustChange {
        kind: "node_key".to_owned(),
        id: node.to_string(),
        state,
    };
    match event {
        TrustEvent::AuthoritiesSet(authorities) => authority_change(authorities),
        TrustEvent::KeyPinned(node, pin) => of_node(*node, format!("pinned {}", pin.key.short())),
        TrustEvent::KeyUnpinned(node) => of_node(*node, "forgotten".to_owned()),
    }
}

pub(crate) fn history_entry(event: &TrustEvent) -> wire::ObjectChange {
    let change = change(event);
    wire::ObjectChange {
        action: "update".to_owned(),
        kind: change.kind,
        id: change.id,
        fields: vec![wire::FieldChange {
            path: "state".to_owned(),
            before: String::new(),
            after: Value::from(change.state).to_string(),
        }],
        ..wire::ObjectChange::default()
    }
}

/// The name of a rotation's step.
pub(crate) fn step(rotation: Rotation) -> &'static str {
    match rotation {
        Rotation::Announcing => "announcing",
        Rotation::Reissuing => "reissuing",
    }
}

fn authority_change(authorities: &Authorities) -> wire::TrustChange {
    let newest = authorities.newest();
    wire::TrustChange {
        kind: "authority".to_owned(),
        id: newest.map(|newest| newest.id.short()).unwrap_or_default(),
        state: authorities.rotation().map_or("in use", step).to_owned(),
    }
}
