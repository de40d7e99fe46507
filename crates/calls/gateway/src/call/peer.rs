//! Where the peer of a call is: the flow that reaches it, and the addresses that it may send from.
//!
//! The dialog with the phone of an account stays on the flow over which the phone has last registered (RFC 5626 §7).
//!
//! A *flow* is a transport with its local and remote address. It may lead through another node, the *relay*, if that
//! node has the peer's connection.

use std::net::IpAddr;

use tandem_model::ProjectId;
use tandem_registrar::SavedPhone;
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Dialog, Flow};

use super::node::LocalNode;
use super::{NewCall, Side, next_hop};
use crate::call_info::CallInfo;
use crate::command::CallCommand;
use crate::phone_route::PhoneRoute;
use crate::saved_call::SavedPeer;
use crate::services::Services;
use crate::slot::Slot;

/// The most host names in a dialog that are looked up.
const MAX_HOSTS: usize = 4;

/// The location of a call's peer. Methods that take a dialog get `None` while the call has none.
pub(super) struct CallPeer {
    flow: Flow,
    /// Present after the answer, if the peer is the phone of an account.
    phone: Option<Box<PhoneRoute>>,
    /// The canonical addresses of the host names in the dialog.
    addresses: Vec<IpAddr>,
    has_looked_up: bool,
}

impl CallPeer {
    pub(super) fn new(flow: Flow) -> Self {
        Self {
            flow,
            phone: None,
            addresses: Vec::new(),
            has_looked_up: false,
        }
    }

    /// The peer of a call that another process had. Its dialog gets back the servers and the flow that it had there.
    pub(super) fn restore(saved: &SavedPeer, call: &mut NewCall, node: LocalNode<'_>) -> Self {
        let NewCall { id, side, info, .. } = call;
        let flow = call.flow;
        let mut peer = Self::new(flow);
        peer.add_addresses(&saved.addresses);
        peer.begin_dialog(side.dialog(), info, id.project());
        next_hop::restore(side, flow, &saved.servers, &saved.tls_names, node);
        let phone = saved.phone.clone().unwrap_or_default();
        peer.identify_phone(side.dialog(), info, Some(phone), node.services);
        // A peer whose connection is at a third node has not noticed the failure, and so would not reconnect.
        if let Some(relay) = saved.relay
            && node.services.phones.can_reach(relay)
            && let Some(dialog) = side.dialog()
        {
            dialog.set_flow(flow.through(relay));
        }
        peer
    }

    /// `None` without a dialog.
    pub(super) fn save(&self, side: &mut Side, node: LocalNode<'_>) -> Option<SavedPeer> {
        let mut addresses = match side {
            Side::Inbound(_) => self.addresses.clone(),
            Side::Outbound(outbound) => [outbound.addresses(), &self.addresses].concat(),
        };
        addresses.sort_unstable();
        addresses.dedup();
        let dialog = side.dialog()?;
        let (servers, tls_names) = next_hop::save(dialog, node);
        Some(SavedPeer {
            servers,
            tls_names,
            addresses,
            phone: self.phone().map(PhoneRoute::save),
            relay: dialog.flow().relay(),
        })
    }

    pub(super) fn flow(&self) -> Flow {
        self.flow
    }

    pub(super) fn set_flow(&mut self, flow: Flow) {
        self.flow = flow;
    }

    pub(super) fn phone(&self) -> Option<&PhoneRoute> {
        self.phone.as_deref()
    }

    pub(super) fn forget_phone(&mut self) {
        self.phone = None;
    }

    /// Keeps our requests to the phone of an account at that phone's host, as for its registered contact.
    pub(super) fn begin_dialog(
        &mut self,
        dialog: Option<&mut Dialog>,
        info: &CallInfo,
        project: ProjectId,
    ) {
        // A new dialog may have another phone of the account.
        self.forget_phone();
        if info.account.is_some()
            && let Some(dialog) = dialog
        {
            dialog.pin_to_peer();
            if !project.is_default() {
                dialog.distrust_source();
            }
        }
    }

    /// Notes which phone of its account an answered call has, once. `saved` is for a call that another process had.
    pub(super) fn identify_phone(
        &mut self,
        dialog: Option<&mut Dialog>,
        info: &CallInfo,
        saved: Option<SavedPhone>,
        services: &Services,
    ) {
        if self.phone.is_none()
            && let Some(account) = info.account_id()
            && let Some(dialog) = dialog
        {
            self.phone = Some(Box::new(PhoneRoute::new(
                services,
                account.clone(),
                info.residency.clone(),
                dialog.flow(),
                saved,
            )));
        }
    }

    /// Moves the dialog to a new binding of its phone, if there is one. Returns whether it has. `is_lost` says that the
    /// present flow is known not to reach the phone.
    ///
    /// Bindings are examined only when a flow is needed, so that a REGISTER need not find the calls of its account.
    pub(super) fn follow_phone(&mut self, dialog: Option<&mut Dialog>, is_lost: bool) -> bool {
        let (Some(route), Some(dialog)) = (&mut self.phone, dialog) else {
            return false;
        };
        let has_moved = route.follow(dialog, is_lost);
        if has_moved {
            self.flow = dialog.flow();
        }
        has_moved
    }

    /// Gives up a flow through another node, on which a request has failed.
    pub(super) fn leave_relay(&mut self, dialog: Option<&mut Dialog>) {
        let Some(dialog) = dialog else {
            return;
        };
        if let Some(route) = &mut self.phone {
            if route.fall_back(dialog) {
                self.flow = dialog.flow();
            }
        } else if dialog.flow().relay().is_some() {
            // A peer without an account has no bindings, so only the call's own flow is left.
            dialog.set_flow(self.flow);
        }
    }

    /// The canonical addresses of the host names in the dialog, as far as they were found.
    pub(super) fn addresses(&self) -> &[IpAddr] {
        &self.addresses
    }

    pub(super) fn add_addresses(&mut self, addresses: &[IpAddr]) {
        self.addresses
            .extend(addresses.iter().map(IpAddr::to_canonical));
    }

    /// Whether this is the address of the flow, or of a host name in the dialog.
    pub(super) fn has_address(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.flow.peer.ip().to_canonical() == address || self.addresses.contains(&address)
    }

    /// Looks up the host names in the dialog of an answered call, once. The peer may send requests from all of their
    /// addresses, as Microsoft Teams does.
    pub(super) fn find_addresses(
        &mut self,
        project: ProjectId,
        dialog: Option<&mut Dialog>,
        slot: Slot,
        node: LocalNode<'_>,
    ) {
        let Some(resolver) = node.resolver else {
            return;
        };
        // The host name of a WebSocket client is made up (RFC 7118 appendix B.1).
        if self.has_looked_up || self.flow.transport.is_websocket() {
            return;
        }
        self.has_looked_up = true;
        let hosts = dialog.map(|dialog| dialog.host_names());
        for (host, port) in hosts.into_iter().flatten().take(MAX_HOSTS) {
            let destination = Destination {
                host,
                port,
                transport: Some(self.flow.transport),
                is_secure: false,
            };
            let command_sender = node.command_sender.clone();
            resolver.look_up(project, destination, move |found| {
                let flows = found.unwrap_or_default();
                let addresses = flows.iter().map(|flow| flow.peer.ip()).collect();
                CallCommand::PeerAddresses(addresses).post(slot, &command_sender);
            });
        }
    }
}
