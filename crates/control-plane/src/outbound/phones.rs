//! Turns a call to an account into calls to its registered phones.

use std::collections::{BTreeMap, HashSet};

use tandem_consensus::NodeId;
use tandem_dispatch::account_attributes;
use tandem_dispatch::placement::GatewayState;
use tandem_model::{Account, AccountId, BranchRole, CallId, MediaConfig, PhoneNumber};

use super::{OutboundRequest, Phones};
use crate::ControlPlane;

impl OutboundRequest {
    /// Sends the call to the phones of an account. The account fills in the settings that the request leaves open.
    #[must_use]
    pub fn to_account(mut self, account: &Account, has_own_identity: bool) -> Self {
        let (spec, options) = (&account.spec, account.spec.options());
        let dial = &mut self.dial;
        dial.number = PhoneNumber::new(spec.caller_id());
        dial.own.to_user = Some(spec.user.as_str().into());
        dial.phones = Some(Phones {
            account: account.id.clone(),
            bindings: Vec::new(),
        });
        let media: MediaConfig = options.media.as_deref().cloned().unwrap_or_default();
        dial.trunk.media = Some(media.overlaid(dial.trunk.media.take().unwrap_or_default()));
        let participant = &mut self.participant;
        if participant.hide_phone_number {
            return self;
        }
        if !has_own_identity {
            participant.identity = match &*options.identity {
                "" => format!("sip_{}", spec.caller_id()).into(),
                identity => identity.into(),
            };
        }
        for (field, value) in [
            (&mut participant.name, &spec.name),
            (&mut participant.metadata, &options.metadata),
        ] {
            if field.is_empty() {
                field.clone_from(value);
            }
        }
        let own = std::mem::replace(&mut participant.attributes, account_attributes(account));
        participant.attributes.extend(own);
        self
    }
}

impl ControlPlane {
    /// Splits a call into branches, each with the gateway that should place it. A call over a trunk is one branch.
    pub(super) fn branches(
        &self,
        mut request: OutboundRequest,
    ) -> Vec<(OutboundRequest, Option<NodeId>)> {
        request.wait_until_answered = true;
        request.role.get_or_insert(BranchRole::Standby);
        let Some(phones) = request.dial.phones.take() else {
            return vec![(request, None)];
        };
        let mut branches = Vec::new();
        for (holder, bindings) in self.binding_groups(&phones.account, &phones.bindings) {
            let mut branch = request.clone();
            branch.dial.phones = Some(Phones {
                account: phones.account.clone(),
                bindings,
            });
            if !branches.is_empty() {
                // Derived, so that a repeated request finds the same calls.
                let Ok(id) = CallId::try_new(format!("{}-{}", request.call, branches.len())) else {
                    break;
                };
                (branch.call, branch.role) = (id, Some(BranchRole::Standby));
            }
            branches.push((branch, holder));
        }
        branches
    }

    /// The keys of the bindings that can share one offer, with the gateway that holds their flows while it lives.
    fn binding_groups(&self, account: &AccountId, only: &[u64]) -> Vec<(Option<NodeId>, Vec<u64>)> {
        let gateways = self.gateways();
        let is_alive = |node: &NodeId| {
            gateways
                .iter()
                .any(|one| one.node == *node && one.state != GatewayState::Away)
        };
        let mut bindings = self.bindings(account);
        bindings.retain(|binding| only.is_empty() || only.contains(&binding.key()));
        bindings.sort_by_key(|binding| !is_alive(&binding.node));
        let mut instances = HashSet::new();
        let mut groups: BTreeMap<_, Vec<u64>> = BTreeMap::new();
        for binding in &bindings {
            // A phone with several flows rings once (RFC 5626 §7).
            if binding.instance().is_empty() || instances.insert(binding.instance()) {
                let (holder, flow) = (Some(binding.node).filter(is_alive), binding.flow.to_flow());
                // The offer depends on these, and keys that are sent over TLS must not also be sent in the clear.
                let offer = (
                    flow.transport.is_websocket(),
                    flow.transport.is_secure(),
                    flow.advertised.ip(),
                );
                groups
                    .entry((holder, offer))
                    .or_default()
                    .push(binding.key());
            }
        }
        groups
            .into_iter()
            .map(|((holder, _), keys)| (holder, keys))
            .collect()
    }
}
