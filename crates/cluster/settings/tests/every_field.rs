//! Fills every field of the messages by reflection, so that a new field cannot be lost on its way to the log and back.

use tandem_round_trip::full;
use tandem_settings::{
    OwnFields as _, add_rule_options, add_trunk_options, read_account, read_inbound_trunk,
    read_outbound_trunk, read_route_set, read_rule, write_account, write_inbound_trunk,
    write_outbound_trunk, write_route_set, write_rule, write_rule_options, write_trunk_options,
};
use tandem_wire::{admin, livekit};

#[test]
fn inbound_trunk() {
    let info: livekit::SipInboundTrunkInfo = full("livekit.SIPInboundTrunkInfo");
    let options: admin::TrunkOptions = full("tandem.admin.v1.TrunkOptions");
    let mut spec = read_inbound_trunk(info.clone()).expect("valid");
    add_trunk_options(&mut spec.options, options.clone()).expect("valid");
    assert_eq!(write_inbound_trunk(&spec), info);
    assert_eq!(write_trunk_options(spec.options.as_deref()), Some(options));
}

#[test]
fn outbound_trunk() {
    let info: livekit::SipOutboundTrunkInfo = full("livekit.SIPOutboundTrunkInfo");
    let update: livekit::SipOutboundTrunkUpdate = full("livekit.SIPOutboundTrunkUpdate");
    assert_eq!(update.own_fields(), info.own_fields());
    assert_eq!(
        write_outbound_trunk(&read_outbound_trunk(info.clone()).expect("valid")),
        info
    );
}

#[test]
fn rule() {
    let mut info: livekit::SipDispatchRuleInfo = full("livekit.SIPDispatchRuleInfo");
    let spec = read_rule(info.clone()).expect("valid");
    // The log has the priority among the options, where release 0.2.0 reads it.
    assert_eq!(
        write_rule_options(&spec).map(|options| options.priority),
        info.priority.take()
    );
    assert_eq!(write_rule(&spec), info);

    let individual = livekit::sip_dispatch_rule::Rule::DispatchRuleIndividual(
        livekit::SipDispatchRuleIndividual::default(),
    );
    info.rule = Some(livekit::SipDispatchRule {
        rule: Some(individual),
    });
    let options: admin::RuleOptions = full("tandem.admin.v1.RuleOptions");
    let mut spec = read_rule(info.clone()).expect("valid");
    add_rule_options(&mut spec, options.clone()).expect("valid");
    assert_eq!(write_rule(&spec), info);
    assert_eq!(write_rule_options(&spec), Some(options));
}

#[test]
fn account() {
    let info: admin::SipAccountInfo = full("tandem.admin.v1.SIPAccountInfo");
    assert_eq!(
        write_account(&read_account(info.clone()).expect("valid")),
        info
    );
}

#[test]
fn route_set() {
    let message: admin::RouteSet = full("tandem.admin.v1.RouteSet");
    assert_eq!(
        write_route_set(&read_route_set(message.clone()).expect("valid")),
        message
    );
}
