//! Dispatch rules. Their options, which LiveKit does not have, are in a message of the admin API.

use tandem_catalog::texts;
use tandem_model::{
    AgentDispatch, AgentSplitTarget, AllowedAddress, CallerPattern, DispatchRuleSpec, HeaderRules,
    PhoneNumber, RoomConfig, RoomOptions, RuleDirection, RuleKind, RuleOptions, RuleScope, TrunkId,
};
use tandem_wire::livekit::sip_dispatch_rule::Rule;
use tandem_wire::{admin, livekit as wire};

use crate::media::{read_encryption, read_media, write_encryption, write_media};
use crate::values::{
    parse_each, read_all, read_callers, read_include, read_map, read_numbers, read_residency,
    read_room_name, read_tags, write_include, write_map, write_texts,
};
use crate::{FieldError, Result};

/// Reads all settings of a rule, except for its PIN and the recordings of its room, which have secrets.
///
/// # Errors
/// [`FieldError`].
pub fn read_rule(info: wire::SipDispatchRuleInfo) -> Result<DispatchRuleSpec> {
    let kind = read_rule_kind(
        info.rule
            .ok_or_else(|| FieldError::without_field(texts::MISSING_RULE))?,
    )?;
    let options = RuleOptions {
        residency: read_residency(&info.regions)?,
        priority: read_priority("priority", info.priority.unwrap_or_default())?,
        ..RuleOptions::default()
    };
    Ok(DispatchRuleSpec {
        name: info.name.into(),
        metadata: info.metadata.into(),
        kind,
        pin: None,
        scope: RuleScope {
            trunk_ids: read_all(&info.trunk_ids, |id| read_trunk_id(id))?,
            inbound_numbers: read_numbers(&info.inbound_numbers),
            numbers: read_numbers(&info.numbers),
        },
        hide_phone_number: info.hide_phone_number,
        attributes: read_map(info.attributes).into(),
        room: RoomOptions {
            preset: info.room_preset.into(),
            config: info.room_config.map(read_room_config).map(Box::new),
            agent_split: info
                .agent_split
                .map(read_agent_split)
                .transpose()?
                .unwrap_or_default(),
        },
        krisp_enabled: info.krisp_enabled,
        media_encryption: read_encryption(info.media_encryption),
        media: info.media.as_ref().map(read_media).transpose()?,
        options: options.boxed(),
    })
}

/// The settings of a rule, without its PIN and the recordings of its room. The priority is among its options.
#[must_use]
pub fn write_rule(spec: &DispatchRuleSpec) -> wire::SipDispatchRuleInfo {
    wire::SipDispatchRuleInfo {
        name: spec.name.to_string(),
        metadata: spec.metadata.to_string(),
        rule: Some(wire::SipDispatchRule {
            rule: Some(write_rule_kind(&spec.kind)),
        }),
        trunk_ids: write_texts(&spec.scope.trunk_ids, TrunkId::as_str),
        inbound_numbers: write_texts(&spec.scope.inbound_numbers, PhoneNumber::as_str),
        numbers: write_texts(&spec.scope.numbers, PhoneNumber::as_str),
        hide_phone_number: spec.hide_phone_number,
        attributes: write_map(&spec.attributes),
        room_preset: spec.room.preset.to_string(),
        room_config: spec.room.config.as_deref().map(write_room_config),
        agent_split: write_agent_split(&spec.room.agent_split),
        krisp_enabled: spec.krisp_enabled,
        media_encryption: write_encryption(spec.media_encryption),
        media: spec.media.as_ref().map(write_media),
        regions: spec
            .options
            .as_ref()
            .map(|options| options.residency.names())
            .unwrap_or_default(),
        ..wire::SipDispatchRuleInfo::default()
    }
}

/// Sets the options of a rule.
///
/// # Errors
/// [`FieldError`].
pub fn add_rule_options(spec: &mut DispatchRuleSpec, message: admin::RuleOptions) -> Result<()> {
    if message.random_room {
        let RuleKind::Individual {
            room_prefix,
            no_randomness: false,
        } = spec.kind.clone()
        else {
            let text = "this kind of rule has no random room: use dispatch_rule_individual without no_randomness";
            return Err(FieldError::new("options.random_room", text));
        };
        spec.kind = RuleKind::Random { room_prefix };
    }
    let priority = match message.priority {
        // The rule's own message may have set one.
        0 => spec.priority(),
        priority => read_priority("options.priority", priority)?,
    };
    let options = RuleOptions {
        direction: if message.outbound {
            RuleDirection::Outbound
        } else {
            RuleDirection::Inbound
        },
        is_idle: message.idle,
        allowed_callers: read_callers(&message.allowed_callers)?,
        allowed_addresses: parse_each(
            "options.allowed_addresses",
            &message.allowed_addresses,
            AllowedAddress::try_entry,
        )?,
        priority,
        headers: HeaderRules {
            literal: read_map(message.headers),
            to_attributes: read_map(message.headers_to_attributes),
            from_attributes: read_map(message.attributes_to_headers),
            include: read_include(message.include_headers),
        },
        tags: read_tags(&message.tags),
        recording: message.recording,
        dtmf: message.dtmf,
        api_key: message.api_key.into(),
        // The regions are a field of the rule's own message.
        ..*spec.options.take().unwrap_or_default()
    };
    spec.options = options.boxed();
    Ok(())
}

/// Reads the priority of a rule from this field.
///
/// # Errors
/// It is above 65,535.
pub fn read_priority(field: &str, priority: u32) -> Result<u16> {
    u16::try_from(priority).map_err(|_| {
        FieldError::new(
            field,
            format!("{priority} is too high: write 0 to {}", u16::MAX),
        )
    })
}

/// The options of a rule; `None` if none is set.
#[must_use]
pub fn write_rule_options(spec: &DispatchRuleSpec) -> Option<admin::RuleOptions> {
    let unset = RuleOptions::default();
    let options = spec.options.as_deref().unwrap_or(&unset);
    let message = admin::RuleOptions {
        idle: options.is_idle,
        outbound: options.direction == RuleDirection::Outbound,
        random_room: matches!(spec.kind, RuleKind::Random { .. }),
        allowed_callers: write_texts(&options.allowed_callers, CallerPattern::as_str),
        allowed_addresses: write_texts(&options.allowed_addresses, AllowedAddress::as_str),
        priority: options.priority.into(),
        headers: write_map(&options.headers.literal),
        headers_to_attributes: write_map(&options.headers.to_attributes),
        attributes_to_headers: write_map(&options.headers.from_attributes),
        include_headers: write_include(options.headers.include),
        tags: write_texts(&options.tags, AsRef::as_ref),
        recording: options.recording,
        dtmf: options.dtmf,
        api_key: options.api_key.to_string(),
    };
    (message != admin::RuleOptions::default()).then_some(message)
}

/// Reads how a rule names its room.
///
/// # Errors
/// The message has no kind that Tandem knows, or an invalid name.
pub fn read_rule_kind(message: wire::SipDispatchRule) -> Result<RuleKind> {
    let unsupported =
        || FieldError::without_field(format!("twirp error unknown: {}", texts::UNSUPPORTED_RULE));
    Ok(match message.rule.ok_or_else(unsupported)? {
        Rule::DispatchRuleDirect(direct) => RuleKind::Direct {
            room_name: read_room_name("rule.dispatch_rule_direct.room_name", &direct.room_name)?,
        },
        Rule::DispatchRuleIndividual(individual) => RuleKind::Individual {
            room_prefix: individual.room_prefix.into(),
            no_randomness: individual.no_randomness,
        },
        Rule::DispatchRuleCallee(callee) => RuleKind::Callee {
            room_prefix: callee.room_prefix.into(),
            randomize: callee.randomize,
        },
    })
}

fn write_rule_kind(kind: &RuleKind) -> Rule {
    let individual = |room_prefix: &str, no_randomness| {
        Rule::DispatchRuleIndividual(wire::SipDispatchRuleIndividual {
            room_prefix: room_prefix.to_owned(),
            pin: String::new(),
            no_randomness,
        })
    };
    match kind {
        RuleKind::Direct { room_name } => Rule::DispatchRuleDirect(wire::SipDispatchRuleDirect {
            room_name: room_name.as_str().to_owned(),
            pin: String::new(),
        }),
        RuleKind::Individual {
            room_prefix,
            no_randomness,
        } => individual(room_prefix, *no_randomness),
        // No other kind of LiveKit gives each call a room of its own. The option `random_room` tells the two apart.
        RuleKind::Random { room_prefix } => individual(room_prefix, false),
        RuleKind::Callee {
            room_prefix,
            randomize,
        } => Rule::DispatchRuleCallee(wire::SipDispatchRuleCallee {
            room_prefix: room_prefix.to_string(),
            pin: String::new(),
            randomize: *randomize,
        }),
    }
}

/// The field `pin`, which each kind of rule has.
pub fn pin_of(message: &mut wire::SipDispatchRule) -> Option<&mut String> {
    Some(match message.rule.as_mut()? {
        Rule::DispatchRuleDirect(direct) => &mut direct.pin,
        Rule::DispatchRuleIndividual(individual) => &mut individual.pin,
        Rule::DispatchRuleCallee(callee) => &mut callee.pin,
    })
}

/// Reads an element of `trunk_ids`.
///
/// # Errors
/// It is empty or malformed.
pub fn read_trunk_id(text: &str) -> Result<TrunkId> {
    if text.is_empty() {
        return Err(FieldError::new("trunk_ids", texts::LIST_EMPTY_ELEMENT));
    }
    TrunkId::try_new(text)
        .map_err(|error| FieldError::about("trunk_ids", format!("{text:?}: {error}")))
}

/// Reads the settings of a new room, except for its recordings.
#[must_use]
pub fn read_room_config(config: wire::RoomConfiguration) -> RoomConfig {
    let mut agents: Vec<_> = config.agents.into_iter().map(read_agent).collect();
    // `collect` has reused the larger allocation of the messages.
    agents.shrink_to_fit();
    RoomConfig {
        name: config.name.into(),
        empty_timeout_s: config.empty_timeout,
        departure_timeout_s: config.departure_timeout,
        max_participants: config.max_participants,
        egress: None,
        min_playout_delay_ms: config.min_playout_delay,
        max_playout_delay_ms: config.max_playout_delay,
        sync_streams: config.sync_streams,
        agents,
        metadata: config.metadata.into(),
        tags: read_map(config.tags),
    }
}

fn write_room_config(config: &RoomConfig) -> wire::RoomConfiguration {
    wire::RoomConfiguration {
        name: config.name.to_string(),
        empty_timeout: config.empty_timeout_s,
        departure_timeout: config.departure_timeout_s,
        max_participants: config.max_participants,
        egress: None,
        min_playout_delay: config.min_playout_delay_ms,
        max_playout_delay: config.max_playout_delay_ms,
        sync_streams: config.sync_streams,
        agents: config.agents.iter().map(write_agent).collect(),
        metadata: config.metadata.to_string(),
        tags: write_map(&config.tags),
    }
}

fn read_agent_split(split: wire::SipAgentSplit) -> Result<Box<[AgentSplitTarget]>> {
    if split.targets.is_empty() {
        return Err(FieldError::new(
            "agent_split",
            "it has no targets: add one, or leave the field out",
        ));
    }
    let target = |target: wire::SipAgentSplitTarget| AgentSplitTarget {
        agent: read_agent(target.agent.unwrap_or_default()),
        weight: target.weight,
    };
    Ok(split.targets.into_iter().map(target).collect())
}

fn write_agent_split(targets: &[AgentSplitTarget]) -> Option<wire::SipAgentSplit> {
    let target = |target: &AgentSplitTarget| wire::SipAgentSplitTarget {
        agent: Some(write_agent(&target.agent)),
        weight: target.weight,
    };
    (!targets.is_empty()).then(|| wire::SipAgentSplit {
        targets: targets.iter().map(target).collect(),
    })
}

/// Reads the request for an agent.
#[must_use]
pub fn read_agent(agent: wire::RoomAgentDispatch) -> AgentDispatch {
    AgentDispatch {
        restart_policy: agent.restart_policy().into(),
        agent_name: agent.agent_name.into(),
        metadata: agent.metadata.into(),
        deployment: agent.deployment.into(),
        attributes: read_map(agent.attributes),
    }
}

fn write_agent(agent: &AgentDispatch) -> wire::RoomAgentDispatch {
    wire::RoomAgentDispatch {
        restart_policy: agent.restart_policy,
        agent_name: agent.agent_name.to_string(),
        metadata: agent.metadata.to_string(),
        deployment: agent.deployment.to_string(),
        attributes: write_map(&agent.attributes),
    }
}
