//! Sends the request of a call to its *routing callback*: the HTTP server that the call's rule names, and that may
//! refuse the call or change its rule.

use std::sync::Arc;
use std::time::Duration;

use tandem_model::WebhookUrl;
use tandem_telemetry::spans;

use super::failure::Failure;
use crate::call::Inbound;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::room::entry::first_entry;
use crate::callbacks::PendingCallback;
use crate::command::{CallCommand, RouteResponse};
use crate::routing::reply::{MAX_BODY_LEN, Outcome};
use crate::routing::request::{self, CallToRoute};
use crate::services::Services;

/// The outcome reaches the call's thread as [`CallCommand::Routed`].
pub(super) fn ask(
    call: CallProfile<'_>,
    inbound: &Inbound,
    url: &WebhookUrl,
    timeout: Duration,
    node: LocalNode<'_>,
) -> Result<PendingCallback, Failure> {
    let callbacks = &node.services.callbacks;
    let identity = first_entry(call, node).map(|entry| entry.identity);
    let to_route = call_to_route(call, inbound, identity.as_deref(), node.services);
    let signer = callbacks.keys().signer(call.id.project(), None);
    let request = request::unsigned(url, &to_route, tandem_telemetry::now())?;
    tracing::debug!(call = %call.id, ?timeout, "the routing callback is asked");
    let slot = call.slot;
    let sender = node.command_sender.clone();
    let rule = Arc::clone(&inbound.rule);
    let on_done = move |result: Result<_, _>, received: &[u8]| {
        let outcome = Outcome::new(result, received, &rule);
        CallCommand::Routed(Box::new(RouteResponse(outcome))).post(slot, &sender);
    };
    let span = spans::routing_callback(call.span);
    Ok(callbacks.send(request, signer, timeout, MAX_BODY_LEN, span, on_done))
}

/// The contents of the request. The callback learns no more of a hidden caller than the room does.
fn call_to_route<'a>(
    call: CallProfile<'a>,
    inbound: &'a Inbound,
    identity: Option<&'a str>,
    services: &Services,
) -> CallToRoute<'a> {
    let is_hidden = call.hides_number();
    let filter = call.header_filter(services);
    let fields = call.info.remote_headers.to_map(is_hidden).into_iter();
    let shown = fields.filter_map(|(name, value)| {
        let value = filter.shown(&name, &value)?;
        Some((name.to_ascii_lowercase(), value))
    });
    let account = call.info.account_id().filter(|_| !is_hidden);
    CallToRoute {
        call_id: call.id.as_str(),
        from: if is_hidden { "" } else { &call.info.caller },
        to: &call.info.called,
        number_is_hidden: is_hidden,
        participant_identity: identity.unwrap_or_default(),
        source_ip: (!is_hidden).then(|| call.flow.peer.ip().to_canonical()),
        transport: call.flow.transport.as_str(),
        trunk_id: inbound.trunk.as_ref().map_or("", |trunk| trunk.id.as_str()),
        rule_id: inbound.rule.id.as_str(),
        sip_account_id: account.map_or("", |id| id.as_str()),
        headers: shown.collect(),
    }
}
