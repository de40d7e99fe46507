//! Lists the API keys, with the parts that each node knows only of itself.
//!
//! All nodes share the keys of the replicated log. But only a node itself knows the keys in its configuration, when a
//! key was last used there, and which key signs its callbacks. So all nodes are asked, and their answers are merged.

use std::collections::BTreeMap;

use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::keys::{KeyRing, KeyUses, LimitsByKey};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{Answer, Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_model::{KeyLimits, KeyState, Role};
use tandem_signing::SigningKeys;
use tandem_wire::admin as wire;

use super::to_wire;

const CONFIGURATION: &str = "configuration";

/// The method `ListKeys`.
#[derive(Clone)]
pub(crate) struct KeyList {
    plane: ControlPlane,
    forwarder: Forwarder,
    ring: KeyRing,
    limits: LimitsByKey,
    uses: KeyUses,
    callback_keys: SigningKeys,
}

impl KeyList {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            forwarder: handles.forwarder.clone(),
            ring: handles.key_ring.clone(),
            limits: handles.key_limits.clone(),
            uses: handles.key_uses.clone(),
            callback_keys: handles.callback_keys.clone(),
        }
    }

    pub(crate) async fn list_keys(
        &self,
        context: &Context,
        request: wire::ListKeysRequest,
    ) -> Outcome<wire::ListKeysResponse> {
        context.caller.check_manages_keys(&self.plane.catalog())?;
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        let revision = self.plane.revision();
        let mut keys = self.own_keys();
        // Each node sends all its keys, because it may disagree with this one about which are on the page.
        let everything = wire::ListKeysRequest {
            include_revoked: true,
            ..wire::ListKeysRequest::default()
        };
        let asked = Request::protobuf(context, &everything);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "ListKeys"), &asked)
            .await;
        let nodes = replies.len() + 1;
        let others = replies
            .into_iter()
            .filter_map(|reply| reply.read::<wire::ListKeysResponse>().ok());
        for other in others.flat_map(|other| other.items) {
            merge(&mut keys, other);
        }
        let warnings = signing_warning(&keys, nodes);
        let is_wanted =
            |key: &wire::Key| request.include_revoked || key.state != KeyState::Revoked.name();
        let page = paging.select(keys.into_values().filter(is_wanted), |key| key.id.clone());
        let message = wire::ListKeysResponse {
            items: page.items,
            next_page_token: page.next_token,
            unreachable_nodes: context.missing_nodes.count(),
        };
        let mut answer = Answer::at(revision, message);
        answer.warnings.extend(warnings);
        Ok(answer)
    }

    fn own_keys(&self) -> BTreeMap<String, wire::Key> {
        let mut keys = BTreeMap::new();
        let project = self.plane.project();
        for (name, limits) in self
            .limits
            .configured()
            .iter()
            .filter(|_| project.is_default())
        {
            keys.insert(name.clone(), self.configured(name, limits));
        }
        let now = tandem_telemetry::now();
        for key in self.plane.stored_keys().all().of_project(project) {
            keys.insert(key.id.to_string(), to_wire::stored(key, now));
        }
        for key in keys.values_mut() {
            key.last_used_at = self.uses.last(&key.id).map(timestamp);
        }
        let signer = self.callback_keys.default_key(project);
        if let Some(key) = signer.and_then(|signer| keys.get_mut(&signer)) {
            key.signing_at_nodes.push(self.plane.node_id());
        }
        keys
    }

    fn configured(&self, name: &str, limits: &KeyLimits) -> wire::Key {
        let section = if self.ring.is_configured(name) {
            "[api.keys]"
        } else if self.ring.voter_keys().contains(name) {
            "api.voter_keys"
        } else {
            "[api.videosdk_keys]"
        };
        wire::Key {
            id: name.to_owned(),
            description: section.to_owned(),
            role: Role::Admin.to_string(),
            limits: Some(to_wire::limits(limits)),
            state: KeyState::Active.name().to_owned(),
            source: CONFIGURATION.to_owned(),
            configured_at_nodes: vec![self.plane.node_id()],
            ..wire::Key::default()
        }
    }
}

/// Adds another node's part of a key. The keys of the log are shown as of this node's revision.
fn merge(keys: &mut BTreeMap<String, wire::Key>, other: wire::Key) {
    let Some(key) = keys.get_mut(&other.id) else {
        if other.source == CONFIGURATION {
            keys.insert(other.id.clone(), other);
        }
        return;
    };
    let uses = [key.last_used_at, other.last_used_at].into_iter().flatten();
    key.last_used_at = uses.max_by_key(|time| (time.seconds, time.nanos));
    key.configured_at_nodes.extend(other.configured_at_nodes);
    key.configured_at_nodes.sort_unstable();
    key.signing_at_nodes.extend(other.signing_at_nodes);
    key.signing_at_nodes.sort_unstable();
}

/// A receiver that knows one secret would refuse the callbacks of some of the `nodes`.
fn signing_warning(keys: &BTreeMap<String, wire::Key>, nodes: usize) -> Option<String> {
    let is_shared = keys.values().any(|key| key.signing_at_nodes.len() == nodes);
    let text = "the nodes do not all sign callbacks with the same key: mark one with `tandem key update ID --sign`";
    (!is_shared).then(|| text.to_owned())
}
