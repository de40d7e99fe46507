//! Converts objects to messages that keep every setting.

use tandem_api_base::messages::to_wire::{ShownSecrets, Writer};
use tandem_api_calls::project_message;
use tandem_catalog::Object;
use tandem_control_plane::Vault;
use tandem_model::Project;
use tandem_settings::{write_rule_options, write_trunk_options};
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;

use super::secrets;
use crate::changes_to_wire::webhook;
use crate::regions::country_route;
use crate::route_sets::to_wire::route_set;

/// An object with a placeholder for each secret.
pub(crate) fn object(vault: &Vault, object: &Object) -> wire::Object {
    let mut message = with_secrets(vault, object);
    secrets::hide(&mut message);
    message
}

/// A project without its first key, which is no setting.
pub(crate) fn project(project: &Project) -> wire::Object {
    let project = wire::Project {
        first_key: String::new(),
        ..project_message(project)
    };
    wire::Object {
        kind: Some(Kind::Project(project)),
        ..wire::Object::default()
    }
}

/// An object with its secrets in clear text, which must not leave the node. A webhook's tokens stay hidden.
pub(super) fn with_secrets(vault: &Vault, object: &Object) -> wire::Object {
    let shows = ShownSecrets::All;
    let writer = Writer { vault, shows };
    let mut message = wire::Object::default();
    let kind = match object {
        Object::InboundTrunk(trunk) => {
            message.trunk_options = write_trunk_options(trunk.spec.options.as_deref());
            Kind::InboundTrunk(writer.inbound_trunk(trunk))
        }
        Object::OutboundTrunk(trunk) => {
            message.trunk_options = write_trunk_options(trunk.spec.options.as_deref());
            Kind::OutboundTrunk(writer.outbound_trunk(trunk))
        }
        Object::DispatchRule(rule) => {
            message.rule_options = write_rule_options(&rule.spec);
            Kind::DispatchRule(writer.dispatch_rule(rule))
        }
        Object::RouteSet(set) => Kind::RouteSet(route_set(set)),
        Object::CountryRoute(route) => Kind::CountryRoute(country_route(route)),
        Object::Webhook(one) => Kind::Webhook(webhook(one)),
        Object::Account(account) => Kind::Account(writer.account(account)),
    };
    message.kind = Some(kind);
    message
}
