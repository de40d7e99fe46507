//! Leads the requests of a dialog to the newest binding of its phone, at this node or at another one.
//!
//! A *binding* is one registration of a phone, and a *flow* is the transport and the addresses over which the phone is
//! reached. A phone that changes its network during a call registers again over a new flow, perhaps at another node. If
//! that flow is a connection, the requests are relayed through that node.

use std::sync::Arc;

use tandem_model::{AccountId, Residency};
use tandem_registrar::{CallPhone, SavedPhone};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_registrar_io::phones::{Binding, Lookup};
use tandem_registrar_io::sip_relay::SipRelay;
use tandem_sip_proto::{Dialog, Flow};

use crate::services::Services;

/// The way from a call to the phone of its account.
#[derive(Clone)]
pub(crate) struct PhoneRoute {
    own_node: u64,
    phones: Arc<PhoneRegistry>,
    sip_relay: Arc<SipRelay>,
    account: AccountId,
    phone: CallPhone,
    residency: Residency,
    /// The dialog's first flow at this process. A phone that accepts connections is reached by it without any binding.
    direct: Flow,
}

impl PhoneRoute {
    /// The route to the phone at the other end of `flow`. `saved` is for a call that another process had.
    pub(crate) fn new(
        services: &Services,
        account: AccountId,
        residency: Residency,
        flow: Flow,
        saved: Option<SavedPhone>,
    ) -> Self {
        let phone = match saved {
            Some(saved) => CallPhone::restore(saved),
            None => CallPhone::at(flow, &services.phones.bindings(&account)),
        };
        Self {
            own_node: services.plane.node_id(),
            phones: Arc::clone(&services.phones),
            sip_relay: Arc::clone(&services.sip_relay),
            account,
            phone,
            residency,
            direct: flow,
        }
    }

    pub(crate) fn save(&self) -> SavedPhone {
        self.phone.save()
    }

    /// Whether this node still waits for the account's bindings.
    pub(crate) fn is_looking_up(&self) -> bool {
        self.phones.poll_lookup(&self.account) == Lookup::Waiting
    }

    /// Moves the dialog to the phone's newest binding, if it does not use that already. Returns whether the dialog's
    /// flow has changed. `is_lost` says that the dialog's flow is known not to reach the phone.
    pub(crate) fn follow(&mut self, dialog: &mut Dialog, is_lost: bool) -> bool {
        // A proxy keeps the phone's flow itself.
        if !dialog.is_direct() {
            return false;
        }
        let registry = &self.phones;
        let own_node = self.own_node;
        let bindings = registry.bindings(&self.account);
        let is_lost = is_lost || self.phone.has_lost_flow(own_node, &bindings);
        let is_usable = |binding: &Binding| {
            if !binding.flow.transport.is_reliable() {
                true
            } else if binding.node == own_node {
                binding.flow.connection != 0
            } else {
                registry.can_reach(binding.node)
                    && self.sip_relay.may_carry(binding.node, &self.residency)
            }
        };
        let former = dialog.flow();
        let Some(binding) = self.phone.follow(former, is_lost, &bindings, is_usable) else {
            return false;
        };
        let registered = binding.flow.to_flow();
        let flow = if binding.node == own_node {
            registered
        } else if registered.transport.is_reliable() {
            registered.through(binding.node)
        } else {
            // Datagrams need no connection, so they leave from this node.
            Flow {
                peer: registered.peer,
                ..former
            }
        };
        if (flow.peer, flow.connection) == (former.peer, former.connection) {
            return false;
        }
        tracing::debug!(account = %self.account, node = binding.node, "a dialog follows a new binding of its phone");
        dialog.set_flow(flow);
        dialog.set_target(binding.uri());
        true
    }

    /// Handles a request that got no response. If it was relayed through another node, the dialog returns to its
    /// `direct` flow. Returns whether it has.
    pub(crate) fn fall_back(&mut self, dialog: &mut Dialog) -> bool {
        let is_relayed = dialog.flow().relay().is_some() && self.direct.relay().is_none();
        if is_relayed {
            dialog.set_flow(self.direct);
        } else {
            // The other node may have failed only for a moment, so the next request tries the binding again.
            self.phone.unfollow();
        }
        is_relayed
    }
}
