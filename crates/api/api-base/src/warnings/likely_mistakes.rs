//! Values that LiveKit's API accepts, and that people rarely mean.

use tandem_catalog::{ClusterCatalog, Event, NamedKind, ProjectCatalog, ProjectEvent};
use tandem_model::{Account, InboundTrunkSpec, OutboundTrunk, ProjectState, SipTransport};

use super::references::quoted;

/// The most projects whose names one write compares.
const MAX_COMPARED_NAMES: usize = 256;
/// No carrier has a wider network.
const MIN_PREFIX_LEN: u8 = 7;

/// Warns of a URL in place of a SIP server, and of the default port of another transport (RFC 3261 §19.1.2).
pub(super) fn wrong_address(trunk: &OutboundTrunk) -> Option<String> {
    let address = &trunk.spec.address;
    let is_tls = trunk.spec.transport == SipTransport::Tls;
    let problem = if address.contains('/') {
        "which is not a SIP server: write only its host, such as sip.example.com, and perhaps a port"
    } else if address.ends_with(":5061") && trunk.spec.transport == SipTransport::Auto {
        "and that port usually needs TLS: set the transport"
    } else if address.ends_with(":5060") && is_tls {
        "but TLS usually has the port 5061: check the port and the transport"
    } else {
        return None;
    };
    Some(format!("address is {}, {problem}", quoted(address)))
}

/// Warns of an account that may call some outside numbers, but has no trunk for them.
pub(super) fn destinations_without_trunk(account: &Account) -> Option<String> {
    let options = account.spec.options();
    let has_outside_numbers = options
        .allowed_destinations
        .to_texts()
        .iter()
        .any(|text| text != "extensions");
    (has_outside_numbers && options.outbound_trunk.is_none()).then(|| {
        "the account has allowed_destinations, but no outbound trunk: set one, so that it can dial them".to_owned()
    })
}

/// Warns of a trunk, rule or project that an event gives the name of another one.
pub(super) fn repeated_name(
    event: &Event,
    catalog: &ProjectCatalog,
    cluster: &ClusterCatalog,
) -> Option<String> {
    let of_objects = |kind, name, noun| repeated(name, catalog.named(kind, name), noun);
    if let Event::InboundTrunkCreated(trunk) = event {
        of_objects(NamedKind::InboundTrunk, &trunk.spec.name, "inbound trunk")
    } else if let Event::OutboundTrunkCreated(trunk) = event {
        of_objects(NamedKind::OutboundTrunk, &trunk.spec.name, "outbound trunk")
    } else if let Event::DispatchRuleCreated(rule) = event {
        of_objects(NamedKind::DispatchRule, &rule.spec.name, "rule")
    } else if let Event::Project(ProjectEvent::Set(project)) = event {
        let name = &project.spec.name;
        let named = cluster
            .projects()
            .iter()
            .filter(|one| one.spec.state != ProjectState::Closed)
            .take(MAX_COMPARED_NAMES)
            .filter(|one| one.spec.name == *name);
        repeated(name, named, "project")
    } else {
        None
    }
}

/// `named` has all that have the name.
fn repeated(name: &str, mut named: impl Iterator, noun: &str) -> Option<String> {
    (!name.is_empty() && named.nth(1).is_some()).then(|| {
        format!(
            "another {noun} has the name {} too: rename one, or use their ids in commands",
            quoted(name)
        )
    })
}

/// Whether a trunk admits calls from every address without a password.
pub(super) fn is_open_to_all(trunk: &InboundTrunkSpec) -> bool {
    let addresses = &trunk.allowed_addresses;
    let is_open = addresses.is_empty()
        || addresses
            .iter()
            .any(|address| address.network().prefix_len() < MIN_PREFIX_LEN);
    // A trunk that registers takes calls only from its provider.
    let is_restricted = trunk
        .options
        .as_ref()
        .is_some_and(|options| options.is_idle || options.registration.is_some());
    is_open && trunk.auth.username.is_empty() && !is_restricted
}
