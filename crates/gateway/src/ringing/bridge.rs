//! Lets two calls end together: see [`BRIDGE_ATTRIBUTE`].

use tandem_model::BRIDGE_ATTRIBUTE;

use crate::Services;
use crate::gateway::Gateway;
use crate::live::{LiveCall, Slot};

impl Gateway {
    /// Puts a call into a bridge of its own, which its callees will join.
    pub(super) fn open_bridge(&mut self, slot: Slot) {
        if let Some(call) = self.calls.get_mut(slot) {
            let bridge = call.id.clone();
            self.services.join_bridge(call, bridge.as_str());
        }
    }
}

impl Services {
    /// The call leaves its former bridge.
    pub(super) fn join_bridge(&self, call: &mut LiveCall, bridge: &str) {
        self.set_attributes(call, &[(BRIDGE_ATTRIBUTE, bridge)]);
        call.facts.bridge = Some(bridge.into());
    }

    pub(super) fn leave_bridge(&self, call: &mut LiveCall) {
        // In a blind transfer, phones hang up before the target is in the room. The target takes their place.
        if call.facts.bridge.take().is_some() && !call.is_referring() {
            self.set_attributes(call, &[(BRIDGE_ATTRIBUTE, "")]);
        }
    }
}
