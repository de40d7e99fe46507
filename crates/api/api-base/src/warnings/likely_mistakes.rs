//! Values that LiveKit's API accepts, and that people rarely mean.

use tandem_catalog::{ClusterCatalog, Event, ProjectCatalog, ProjectEvent};
use tandem_model::{Account, OutboundTrunk, ProjectState, SipTransport};

use super::references::quoted;

/// The most objects whose names one write compares.
const MAX_COMPARED_NAMES: usize = 256;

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
    if let Event::InboundTrunkCreated(trunk) = event {
        repeated(
            &trunk.spec.name,
            catalog.inbound_trunks().map(|one| &*one.spec.name),
            "inbound trunk",
        )
    } else if let Event::OutboundTrunkCreated(trunk) = event {
        repeated(
            &trunk.spec.name,
            catalog.outbound_trunks().map(|one| &*one.spec.name),
            "outbound trunk",
        )
    } else if let Event::DispatchRuleCreated(rule) = event {
        repeated(
            &rule.spec.name,
            catalog.dispatch_rules().map(|one| &*one.spec.name),
            "rule",
        )
    } else if let Event::Project(ProjectEvent::Set(project)) = event {
        let names = cluster
            .projects()
            .iter()
            .filter(|one| one.spec.state != ProjectState::Closed)
            .map(|one| &*one.spec.name);
        repeated(&project.spec.name, names, "project")
    } else {
        None
    }
}

fn repeated<'a>(name: &str, all: impl Iterator<Item = &'a str>, noun: &str) -> Option<String> {
    let is_repeated = !name.is_empty()
        && all
            .take(MAX_COMPARED_NAMES)
            .filter(|one| *one == name)
            .count()
            > 1;
    is_repeated.then(|| {
        format!(
            "another {noun} has the name {} too: rename one, or use their ids in commands",
            quoted(name)
        )
    })
}
