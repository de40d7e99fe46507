//! The sentences of an explanation that concern callbacks, refusals, weights, bots and menus.

use tandem_model::{
    DispatchRule, Fallback, MenuPolicy, MenuPrompt, Region, RoutingPolicy, StreamSpec, VoicePolicy,
};
use tandem_twiml::Verb;

use super::quoted;

/// The words between "rule NAME" and the rule's own decision, if it asks a callback first.
pub(super) fn callback(rule: &DispatchRule) -> Option<String> {
    let policy = rule.spec.attributes.routing_policy()?;
    let url = quoted(policy.url.as_ref()?.without_tokens().as_str());
    let timeout = policy.timeout.unwrap_or(RoutingPolicy::DEFAULT_TIMEOUT);
    Some(format!(
        " asks the callback {url}. Without an answer within {timeout:?}, the rule"
    ))
}

/// The status with which the rule itself refuses.
pub(super) fn refusal(rule: &DispatchRule) -> Option<u16> {
    rule.spec.attributes.routing_policy()?.refuse
}

/// Further sentences about the parties that the rule brings to the call.
pub(super) fn parties(rule: &DispatchRule, region: Option<&Region>) -> String {
    let attributes = &rule.spec.attributes;
    let routing = attributes.routing_policy();
    let sentences = [
        routing.and_then(forwarding),
        weights(rule, region),
        attributes.stream().map(stream),
        attributes.voice_policy().and_then(voice),
        attributes.menu_policy().map(menu),
    ];
    sentences.into_iter().flatten().collect()
}

fn forwarding(policy: &RoutingPolicy) -> Option<String> {
    match policy.forward.as_ref()? {
        Fallback::Account(name) => Some(format!(" The phones of {} ring.", quoted(name))),
        Fallback::Number(number, trunk) => Some(format!(
            " Trunk {trunk} calls {}, if its limits allow it.",
            quoted(number.as_str())
        )),
        Fallback::Dialled(trunk) => Some(format!(
            " Trunk {trunk} calls the dialled number, if its limits allow it or it is an emergency number."
        )),
        Fallback::Agent(_) | Fallback::Room(_) | Fallback::Rule(_) => None,
    }
}

fn weights(rule: &DispatchRule, region: Option<&Region>) -> Option<String> {
    let of_attribute = rule
        .spec
        .attributes
        .routing_policy()
        .map(|policy| policy.agents.weights_in(region));
    let agents: Vec<_> = rule
        .spec
        .room
        .agent_split
        .iter()
        .map(|target| (&*target.agent.agent_name, target.weight))
        .chain(of_attribute.unwrap_or_default())
        .collect();
    let sum: u64 = agents.iter().map(|(_, weight)| u64::from(*weight)).sum();
    let shares: Vec<_> = agents
        .iter()
        .map(|(name, weight)| format!("{} gets {weight}", quoted(name)))
        .collect();
    (sum > 0).then(|| format!(" Of {sum} calls, the agent {}.", shares.join(", and ")))
}

fn stream(stream: &StreamSpec) -> String {
    let url = quoted(&stream.url.without_tokens());
    match stream.listen {
        Some(_) => format!(" A stream to {url} listens to the call."),
        None => format!(" A stream to {url} talks to the caller."),
    }
}

fn menu(policy: &MenuPolicy) -> String {
    match policy.prompt() {
        MenuPrompt::Text(text) => format!(" Its menu says {}.", quoted(text)),
        MenuPrompt::File(url) => format!(
            " Its menu plays {}.",
            quoted(&url.without_tokens().to_string())
        ),
    }
}

fn voice(policy: &VoicePolicy) -> Option<String> {
    if let Some(twiml) = &policy.twiml {
        let document = tandem_twiml::parse(twiml, None).unwrap_or_default();
        let skipped = Vec::from_iter(document.skipped.iter().map(ToString::to_string)).join(", ");
        if skipped.is_empty() && matches!(&*document.verbs, [Verb::Play(_), Verb::Record(_)]) {
            return Some(
                " The caller reaches voicemail: a greeting, and then a recording.".to_owned(),
            );
        }
        let exception = Some(format!(", but skips {skipped}")).filter(|_| !skipped.is_empty());
        return Some(format!(
            " The call follows the TwiML of the rule{}.",
            exception.unwrap_or_default()
        ));
    }
    let url = quoted(&policy.url.as_ref()?.without_tokens().to_string());
    Some(format!(
        " The call follows the TwiML of the voice URL {url}."
    ))
}
