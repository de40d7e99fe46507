//! Finds the servers to which the requests of a call may go, and the names that their certificates must have.
//!
//! The *next hop* of a dialog is its first route, or else the peer's Contact (RFC 3261 §12.2.1.1). The *source* is the
//! host that the peer's messages come from. A peer must not be able to aim our requests at a third party, so a server of
//! the next hop is only used if its address is
//!
//! - that of the source,
//! - listed by the call's trunk, or
//! - one of an outbound trunk: the call's own, or for an inbound call one that also leads to the source.
//!
//! A project writes its own trunks, so the last two must also pass the check of destinations.
//!
//! A peer that has connected over TLS has shown no certificate. A new connection to it must prove the `tls_name` of its
//! trunk. Without that setting it must prove the host of the next hop, or the name of such an outbound trunk.

use std::net::IpAddr;

use tandem_sip_io::{Locals, LookupResult, Resolver};
use tandem_sip_proto::locate::{Destination, Target};
use tandem_sip_proto::{Dialog, Flow, PeerServers, Transport};

use super::node::LocalNode;
use super::options::CallProfile;
use super::{CallContext, Inbound, Side, SipSession, authority};
use crate::command::{CallCommand, LocatedHop};
use crate::services::Services;
use crate::sip::next_hop::first_hop;

/// The most host names of outbound trunks that are looked up for one call.
const MAX_TRUNK_HOSTS: usize = 16;

/// Looks up the next hop of an answered call, unless that has been done, or the source is all that the call needs.
pub(super) fn look_up(call: &mut SipSession<'_>, node: LocalNode<'_>) {
    let (Some(resolver), Some(dialog)) = (node.resolver, call.side.dialog()) else {
        return;
    };
    let source = dialog.flow();
    let Some(hop) = dialog.poll_lookup() else {
        return;
    };
    let is_source =
        hop.transport == Some(source.transport) && hop.host.parse() == Ok(source.peer.ip());
    if is_source && !hop.is_secure {
        return;
    }
    let trunks = trunk_hosts(call.profile(), &hop, is_source, node.services);
    let destinations = [&hop].into_iter().chain(&trunks).cloned().collect();
    let command_sender = node.command_sender.clone();
    let slot = call.slot;
    // These count for the peer, so that its calls cannot use up the share of a trunk's name.
    let owner = source.peer.ip().to_string();
    let resolver =
        resolver.with_source(fixed_source(call.side, call.peer.flow(), resolver.locals()));
    resolver.look_up_all(call.id.project(), &owner, destinations, move |found| {
        let mut found = found.into_iter().map(LookupResult::unwrap_or_default);
        let located = LocatedHop {
            hop,
            servers: found.next().unwrap_or_default(),
            trunks: trunks.into_iter().zip(found).collect(),
        };
        CallCommand::NextHop(Box::new(located)).post(slot, &command_sender);
    });
}

/// The address from which all requests of a call must leave, to whichever server: a floating one, or its trunk's `source_ip`.
fn fixed_source(side: &Side, flow: Flow, locals: &Locals) -> Option<IpAddr> {
    let local = flow.local.ip();
    match side {
        // After a failover by re-INVITE, this is no longer the address that the trunk names.
        Side::Outbound(outbound) if outbound.request().source_ip().is_some() => Some(local),
        Side::Inbound(_) | Side::Outbound(_) => locals.floating_ip(local),
    }
}

/// The hosts of the outbound trunks that may be those of a call's carrier. Empty if they could not tell anything new.
fn trunk_hosts(
    call: CallProfile<'_>,
    hop: &Destination,
    is_source: bool,
    services: &Services,
) -> Vec<Destination> {
    let is_listed = |ip| authority::is_listed(call, ip, services);
    let lacks_address = !is_source && !hop.host.parse().is_ok_and(is_listed);
    let lacks_name = |inbound| hop.is_secure && named_by_trunk(inbound, services).is_none();
    match call.side {
        _ if call.info.account.is_some() => Vec::new(),
        Side::Outbound(outbound) if lacks_address => {
            vec![first_hop(&outbound.request().dial.trunk)]
        }
        Side::Inbound(inbound) if lacks_address || lacks_name(inbound) => {
            named_trunks(call, services)
        }
        Side::Inbound(_) | Side::Outbound(_) => Vec::new(),
    }
}

/// The first hosts of the outbound trunks in a call's project that are names and not addresses.
fn named_trunks(call: CallProfile<'_>, services: &Services) -> Vec<Destination> {
    let mut hosts = Vec::new();
    let catalog = services.plane.catalog_of(call.id.project());
    for trunk in catalog.outbound_trunks() {
        let host = first_hop(&trunk.spec);
        if host.host.parse::<IpAddr>().is_err() && !hosts.contains(&host) {
            hosts.push(host);
        }
        if hosts.len() == MAX_TRUNK_HOSTS {
            break;
        }
    }
    hosts
}

/// Gives the dialog those results of [`look_up`] that are the peer's. Returns `false` if they are out of date.
pub(super) fn handle_located(
    call: &mut SipSession<'_>,
    located: LocatedHop,
    cx: &mut CallContext<'_>,
) -> bool {
    let LocatedHop {
        hop,
        mut servers,
        mut trunks,
    } = located;
    let (Some(resolver), Some(dialog)) = (cx.resolver, call.side.dialog()) else {
        return false;
    };
    // The peer may have sent another Contact meanwhile.
    if dialog.next_hop().as_ref() != Some(&hop) {
        return false;
    }
    let source = dialog.flow();
    let present = dialog.servers().cloned().unwrap_or_default();
    // The name servers may be out of reach for a moment.
    if servers.is_empty() {
        servers.clone_from(&present.flows);
    }
    let has_address = |flows: &[Flow], ip| flows.iter().any(|flow| flow.peer.ip() == ip);
    if matches!(call.side, Side::Inbound(_)) {
        trunks.retain(|(_, flows)| has_address(flows, source.peer.ip()));
    }
    let profile = call.profile();
    let is_of_trunk = |ip| {
        authority::is_listed(profile, ip, cx.services)
            || trunks.iter().any(|(_, flows)| has_address(flows, ip))
    };
    servers.retain(|server| {
        let ip = server.peer.ip();
        ip == source.peer.ip()
            || has_address(&present.flows, ip)
            || matches!(profile.side, Side::Outbound(outbound) if outbound.addresses().contains(&ip))
            || (is_of_trunk(ip) && cx.services.guard.may_follow(profile.id.project(), source, *server))
    });
    let mut tls_names = Vec::new();
    if hop.is_secure {
        let locals = resolver.locals();
        let trunks = trunks.into_iter().map(|(trunk, _)| trunk.host).collect();
        let hosts = certificate_names(profile, hop.host, trunks, locals, cx.services);
        for name in hosts.iter().filter_map(|host| locals.peer_name(host)) {
            if !tls_names.contains(&name) {
                tls_names.push(name);
            }
        }
    }
    tracing::debug!(call = %call.id, servers = servers.len(), names = tls_names.len(), "the next hop of a dialog is located");
    let servers = PeerServers {
        flows: servers,
        tls_names,
    };
    if let Some(dialog) = call.side.dialog() {
        call.requests
            .set_servers(dialog, servers, cx.endpoint, cx.now);
    }
    true
}

/// The names that the peer's certificate may have, the likeliest first. `trunks` are the hosts of the outbound trunks
/// that lead to the source.
fn certificate_names(
    call: CallProfile<'_>,
    hop: String,
    mut trunks: Vec<String>,
    locals: &Locals,
    services: &Services,
) -> Vec<String> {
    match call.side {
        Side::Outbound(outbound) => {
            let called = locals.tls_name(call.flow.name);
            let trunk = first_hop(&outbound.request().dial.trunk).host;
            vec![called.unwrap_or(trunk), hop]
        }
        Side::Inbound(inbound) => {
            if let Some(name) = named_by_trunk(inbound, services) {
                return vec![name];
            }
            // Public CAs seldom issue a certificate for an address.
            let is_address = hop.parse::<IpAddr>().is_ok();
            trunks.insert(if is_address { trunks.len() } else { 0 }, hop);
            trunks
        }
    }
}

/// The `tls_name` that the trunk of a call has now.
pub(super) fn named_by_trunk(inbound: &Inbound, services: &Services) -> Option<String> {
    let trunk = authority::current_trunk(inbound, services)?;
    let name = &trunk.spec.options.as_ref()?.tls_name;
    (!name.is_empty()).then(|| name.to_string())
}

/// Lets the dialog of an inbound call use the `tls_name` that its trunk has now. The operator may have corrected it since
/// the look-up, and that may not have been made yet.
pub(super) fn apply_tls_name(side: &mut Side, node: LocalNode<'_>) {
    if let Side::Inbound(inbound) = side
        && inbound.dialog.flow().transport == Transport::Tls
        && let Some(host) = named_by_trunk(inbound, node.services)
        && let Some(name) = node.resolver.and_then(|one| one.locals().peer_name(&host))
    {
        let servers = inbound.dialog.servers().cloned().unwrap_or_default();
        inbound.dialog.set_servers(PeerServers {
            tls_names: vec![name],
            ..servers
        });
    }
}

/// The servers of a dialog and the names for their certificates, for the copy of its call.
pub(super) fn save(dialog: &Dialog, node: LocalNode<'_>) -> (Vec<Target>, Vec<String>) {
    let PeerServers {
        flows,
        mut tls_names,
    } = dialog.servers().cloned().unwrap_or_default();
    if tls_names.is_empty() && dialog.flow().transport == Transport::Tls {
        tls_names.push(dialog.flow().name);
    }
    let target = |flow: Flow| Target {
        transport: flow.transport,
        address: flow.peer,
    };
    let host = |name| node.resolver?.locals().tls_name(name);
    let servers = flows.into_iter().map(target).collect();
    (servers, tls_names.into_iter().filter_map(host).collect())
}

/// Gives a restored call the servers that [`save`] has returned, so that its first request waits for no look-up.
pub(super) fn restore(
    side: &mut Side,
    flow: Flow,
    servers: &[Target],
    tls_names: &[String],
    node: LocalNode<'_>,
) {
    let Some(locals) = node.resolver.map(Resolver::locals) else {
        return;
    };
    let source = fixed_source(side, flow, locals);
    let Some(dialog) = side.dialog() else {
        return;
    };
    let name = tls_names.first().map_or("", String::as_str);
    let flow = |server: &Target| locals.flow_from(source, server.transport, server.address, name);
    let tls_names = tls_names.iter().filter_map(|name| locals.peer_name(name));
    dialog.set_servers(PeerServers {
        flows: servers.iter().filter_map(flow).collect(),
        tls_names: tls_names.collect(),
    });
    apply_tls_name(side, node);
}
