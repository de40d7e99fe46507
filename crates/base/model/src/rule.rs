use crate::{
    AgentDispatch, DispatchRuleId, MediaConfig, MediaEncryption, PhoneNumber, Residency,
    RoomConfig, RoomName, RuleAttributes, RuleDirection, RuleOptions, SealedPin, Stamps, TrunkId,
    VoicePolicy, attribute,
};

/// Selects the room that a call enters.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DispatchRule {
    /// The id in the API.
    pub id: DispatchRuleId,
    /// When the rule was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: DispatchRuleSpec,
}

impl DispatchRule {
    /// The direction of the calls that the rule applies to.
    #[must_use]
    pub fn direction(&self) -> RuleDirection {
        let options = self.spec.options.as_ref();
        options.map_or(RuleDirection::Inbound, |options| options.direction)
    }

    /// The regions that the rule's calls never leave.
    #[must_use]
    pub fn residency(&self) -> Residency {
        let options = self.spec.options.as_ref();
        options.map_or(Residency::ANYWHERE, |options| options.residency.clone())
    }
}

/// The settings of a dispatch rule that clients write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DispatchRuleSpec {
    /// A label for people.
    pub name: Box<str>,
    /// Copied to the participant's metadata.
    pub metadata: Box<str>,
    /// How the room's name is built.
    pub kind: RuleKind,
    /// The PIN that the caller must dial, if any.
    pub pin: Option<SealedPin>,
    /// The calls that the rule matches.
    pub scope: RuleScope,
    /// Hides the caller's number from the room.
    pub hide_phone_number: bool,
    /// Copied to the participant's attributes. They may set a wait policy and a ring policy.
    pub attributes: RuleAttributes,
    /// Settings of a room that the rule creates.
    pub room: RoomOptions,
    /// Requests noise suppression.
    pub krisp_enabled: bool,
    /// The deprecated field for `media.encryption`; both have the same value.
    pub media_encryption: MediaEncryption,
    /// Codecs, encryption and media timeout.
    pub media: Option<MediaConfig>,
    /// Settings that LiveKit's API does not have.
    pub options: Option<Box<RuleOptions>>,
}

impl DispatchRuleSpec {
    /// Among equally specific rules, the one with the highest priority wins; 0 by default.
    #[must_use]
    pub fn priority(&self) -> u16 {
        self.options.as_ref().map_or(0, |options| options.priority)
    }

    /// Whether the rule matches only some callers or source addresses.
    #[must_use]
    pub fn selects_callers(&self) -> bool {
        !self.scope.inbound_numbers.is_empty()
            || self
                .options
                .as_deref()
                .is_some_and(RuleOptions::is_restricted)
    }

    /// Whether the rule rejects the callers that it lists. Such a blocklist comes before every rule with a PIN.
    #[must_use]
    pub fn rejects_listed_callers(&self) -> bool {
        let has_patterns = self
            .options
            .as_ref()
            .is_some_and(|options| !options.allowed_callers.is_empty());
        let routing = self.attributes.routing_policy();
        (has_patterns || !self.scope.inbound_numbers.is_empty())
            && self.pin.is_none()
            && routing.is_some_and(|routing| routing.refuses_all().is_some())
    }

    /// The URL of the routing callback, as the attributes show it.
    #[must_use]
    pub fn callback_url(&self) -> Option<&str> {
        self.attributes
            .get(attribute::ROUTE_URL)
            .map(|url| &**url)
            .filter(|url| !url.is_empty())
    }

    /// Whether each call requests an agent: a fixed one, or one of several.
    #[must_use]
    pub fn names_agent(&self) -> bool {
        let has_fixed = self
            .room
            .config
            .as_ref()
            .is_some_and(|config| !config.agents.is_empty());
        has_fixed || self.chooses_agent()
    }

    /// Names all that serves the rule's calls, for metrics and findings: the hosts of its voice URL, bot and routing
    /// callback, and its agents. Paths are left out, because they may contain tokens. `None` if the rule has none of these.
    #[must_use]
    pub fn application_name(&self) -> Option<String> {
        let routing = self.attributes.routing_policy();
        let voice = self
            .attributes
            .voice_policy()
            .and_then(VoicePolicy::application_name);
        let bot = self
            .attributes
            .stream()
            .map(|stream| stream.url.handshake().authority());
        let callback = routing.and_then(|routing| Some(routing.url.as_ref()?.authority()));
        let agents = self
            .room
            .config
            .iter()
            .flat_map(|config| &config.agents)
            .chain(self.room.agent_split.iter().map(|target| &target.agent))
            .map(|agent| &*agent.agent_name)
            .filter(|name| !name.is_empty());
        let mut names: Vec<&str> = voice
            .into_iter()
            .chain(bot)
            .chain(callback)
            .chain(agents)
            .collect();
        names.dedup();
        (!names.is_empty()).then(|| names.join(", "))
    }

    /// Whether each call gets one of several agents.
    #[must_use]
    pub fn chooses_agent(&self) -> bool {
        let routing = self.attributes.routing_policy();
        !self.room.agent_split.is_empty()
            || routing.is_some_and(|routing| !routing.agents.shares().is_empty())
    }
}

/// How a rule builds the name of the room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RuleKind {
    /// All callers enter the same room.
    Direct {
        /// The room's name.
        room_name: RoomName,
    },
    /// One room for each caller: `[prefix_]<caller>[_<random>]`.
    Individual {
        /// May be empty.
        room_prefix: Box<str>,
        /// Omits the random suffix, so that a caller returns to the same room.
        no_randomness: bool,
    },
    /// One room for each called number: `[prefix_]<called>[_<random>]`.
    Callee {
        /// May be empty.
        room_prefix: Box<str>,
        /// Adds a random suffix, so that each call gets its own room.
        randomize: bool,
    },
    /// One room for each call, without a number in its name: `[prefix_]<random>`.
    Random {
        /// May be empty.
        room_prefix: Box<str>,
    },
}

impl RuleKind {
    /// Whether different callers meet in one room.
    #[must_use]
    pub fn is_shared(&self) -> bool {
        matches!(
            self,
            Self::Direct { .. }
                | Self::Callee {
                    randomize: false,
                    ..
                }
        )
    }
}

/// The calls that a rule matches; an empty list matches all.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RuleScope {
    /// Trunks that the call arrives through.
    pub trunk_ids: Vec<TrunkId>,
    /// Calling numbers.
    pub inbound_numbers: Vec<PhoneNumber>,
    /// Called numbers.
    pub numbers: Vec<PhoneNumber>,
}

/// Settings of a room that a rule creates.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RoomOptions {
    /// Name of a preset; only an external LiveKit server uses it.
    pub preset: Box<str>,
    /// The room's settings.
    pub config: Option<Box<RoomConfig>>,
    /// The agents of which each call gets one. `config` then has none.
    pub agent_split: Box<[AgentSplitTarget]>,
}

/// An agent with its share of a rule's calls: LiveKit's `SIPAgentSplitTarget`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AgentSplitTarget {
    /// The request for the agent.
    pub agent: AgentDispatch,
    /// The agent gets this many calls of the sum of all weights.
    pub weight: u32,
}

impl RoomOptions {
    /// The names of the agents that every call gets.
    #[must_use]
    pub fn agent_names(&self) -> Vec<String> {
        self.config
            .iter()
            .flat_map(|config| &config.agents)
            .map(|agent| agent.agent_name.to_string())
            .collect()
    }

    /// Gives every call these agents, and no others. An agent that stays keeps its metadata and its other settings, and so
    /// does one that replaces the only agent.
    pub fn set_agents(&mut self, names: &[String]) {
        self.agent_split = Box::default();
        if names.is_empty() && self.config.is_none() {
            return;
        }
        let agents = &mut self.config.get_or_insert_default().agents;
        let former = std::mem::take(agents);
        let is_replacement = former.len() == 1 && names.len() == 1;
        agents.extend(names.iter().map(|name| {
            let kept = former
                .iter()
                .find(|agent| is_replacement || *agent.agent_name == **name);
            AgentDispatch {
                agent_name: name.as_str().into(),
                ..kept.cloned().unwrap_or_default()
            }
        }));
    }
}
