//! Converts join tokens and their events to messages, without the hashes of secrets.

use serde_json::Value;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::time::rfc3339;
use tandem_catalog::ApiKeys;
use tandem_catalog::joining::{Enrolment, JoinEvent, JoinToken, TokenState};
use tandem_model::Timestamp;
use tandem_wire::admin as wire;

/// `is_superseded` means that the token names another certificate authority than the one that signs now.
pub(super) fn info(
    token: &JoinToken,
    keys: &ApiKeys,
    now: Timestamp,
    is_superseded: bool,
) -> wire::JoinTokenInfo {
    let state = match token.state(now) {
        TokenState::Revoked => "revoked",
        _ if token.is_secret() => "secret",
        TokenState::Expired => "expired",
        _ if token.has_lost_its_key(keys, now) => "key-ended",
        _ if is_superseded => "superseded",
        TokenState::UsedUp => "used-up",
        TokenState::Valid => "valid",
    };
    wire::JoinTokenInfo {
        id: token.id.to_string(),
        role: token.spec.role.name().to_owned(),
        state: state.to_owned(),
        uses: if token.is_secret() {
            0
        } else {
            token.spec.uses
        },
        used: token.used,
        created_at: Some(timestamp(token.created_at)),
        expires_at: (!token.is_secret()).then(|| timestamp(token.expires_at())),
        description: token.spec.description.to_string(),
        regions: regions(token),
    }
}

/// An event as the history shows it.
pub(crate) fn join_change(event: &JoinEvent) -> wire::ObjectChange {
    match event {
        JoinEvent::TokenCreated(token) => created(token),
        JoinEvent::TokenUpdated(token) => updated(token),
        JoinEvent::TokenDeleted(id) => change("delete", "join_token", id, Vec::new()),
        JoinEvent::EnrolmentSet(enrolment) => enrolled(enrolment),
        JoinEvent::EnrolmentDeleted(node) => change("delete", "node", node, Vec::new()),
        JoinEvent::NodeIdsTaken(last) => {
            change("update", "node_ids", &"", vec![field("last", *last)])
        }
    }
}

fn created(token: &JoinToken) -> wire::ObjectChange {
    let mut fields = vec![field("role", token.spec.role.name())];
    if !token.is_secret() {
        fields.push(field("uses", token.spec.uses));
        fields.push(field("expires_at", rfc3339(Some(token.expires_at()))));
    }
    fields.push(field("description", &*token.spec.description));
    if !token.spec.regions.is_empty() {
        fields.push(field("regions", regions(token)));
    }
    change("create", "join_token", &token.id, fields)
}

fn regions(token: &JoinToken) -> Vec<String> {
    token.spec.regions.iter().map(ToString::to_string).collect()
}

fn updated(token: &JoinToken) -> wire::ObjectChange {
    // A revoked token is never used, so the last change of such a token is its revocation.
    let changed = if token.is_revoked {
        field("revoked", true)
    } else {
        field("used", token.used)
    };
    change("update", "join_token", &token.id, vec![changed])
}

fn enrolled(enrolment: &Enrolment) -> wire::ObjectChange {
    let mut fields = vec![
        field("stage", enrolment.stage.name()),
        field("role", enrolment.role.name()),
    ];
    fields.extend(enrolment.token.iter().map(|id| field("token", id.as_str())));
    change("update", "node", &enrolment.node, fields)
}

fn change(
    action: &str,
    kind: &str,
    id: &impl ToString,
    fields: Vec<wire::FieldChange>,
) -> wire::ObjectChange {
    wire::ObjectChange {
        action: action.to_owned(),
        kind: kind.to_owned(),
        id: id.to_string(),
        fields,
        ..wire::ObjectChange::default()
    }
}

fn field(path: &str, after: impl Into<Value>) -> wire::FieldChange {
    wire::FieldChange {
        path: path.to_owned(),
        before: String::new(),
        after: after.into().to_string(),
    }
}
