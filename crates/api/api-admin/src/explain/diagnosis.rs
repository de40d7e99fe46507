//! Explains failures outside routing, with the values of the call's record and trace.
//!
//! Each reason code has a general cause and remedy. A *diagnosis* adds the values of this call, such as the codecs that
//! the peer offered, and names the trunk or rule to change. `amend` is the entry point, and `of_reason` selects the
//! function for the call's reason.

use tandem_call_log::{CallRecord, Direction};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::explain::{label, list, quoted};
use tandem_dispatch::merged_media;
use tandem_model::{
    DialledNumber, DispatchRule, InboundTrunk, MediaConfig, MediaEncryption, OutboundTrunk,
    ReasonCode, normalize,
};
use tandem_rtp_proto::Codec;
use tandem_wire::admin as wire;

use super::evidence::Evidence;
use super::offer::allows;
use super::poor_audio::PoorAudio;

/// A call, with the objects that it used as they were then.
pub(super) struct Diagnosis<'a> {
    record: &'a CallRecord,
    inbound: Option<&'a InboundTrunk>,
    outbound: Option<&'a OutboundTrunk>,
    rule: Option<&'a DispatchRule>,
    evidence: Evidence,
}

/// Sentences that follow the general cause, and a remedy that replaces the general one.
type Finding = (String, Option<String>);

impl<'a> Diagnosis<'a> {
    pub(super) fn new(
        record: &'a CallRecord,
        catalog: &'a ProjectCatalog,
        evidence: Evidence,
    ) -> Self {
        let verdict = record.verdict.as_ref();
        let trunk = verdict.and_then(|verdict| verdict.trunk.as_ref());
        let rule = verdict.and_then(|verdict| verdict.rule.as_ref());
        Self {
            record,
            inbound: trunk
                .and_then(|id| catalog.inbound_trunk(id))
                .map(AsRef::as_ref),
            outbound: trunk
                .and_then(|id| catalog.outbound_trunk(id))
                .map(AsRef::as_ref),
            rule: rule
                .and_then(|id| catalog.dispatch_rule(id))
                .map(AsRef::as_ref),
            evidence,
        }
    }

    /// Makes cause and remedy specific, as far as record and trace allow.
    pub(super) fn amend(&self, answer: &mut wire::ExplainResponse) {
        let is_outbound = self.record.direction == Direction::Outbound;
        let findings = [
            is_outbound.then(|| self.destination()),
            self.of_reason(),
            self.warning(),
            self.silent_agent(),
        ];
        for (cause, remedy) in findings.into_iter().flatten() {
            answer.cause = format!("{} {cause}", answer.cause).trim_start().to_owned();
            if let Some(remedy) = remedy {
                answer.remedy = remedy;
            }
        }
        PoorAudio::of(self.record).amend(answer);
    }

    fn of_reason(&self) -> Option<Finding> {
        use ReasonCode as Reason;
        // A call without a reason is still live, but its record may already note that no media arrives.
        let Some(reason) = self.record.reason else {
            return self
                .record
                .notices
                .contains(&Reason::NoMedia)
                .then(|| self.missing_media())?;
        };
        match (self.record.direction, reason) {
            (Direction::Inbound, Reason::NoTrunk) => self.request_uri(),
            (Direction::Inbound, Reason::AuthFailed) => self.wrong_credentials(),
            (Direction::Inbound, Reason::NoCommonCodec) => self.codecs(),
            (Direction::Inbound, Reason::NoCommonCrypto) => self.encryption(),
            (Direction::Inbound, Reason::NoAck) => self.missing_ack(),
            (
                Direction::Inbound,
                Reason::RingingTimeout | Reason::WaitTimeout | Reason::AgentUnavailable,
            ) => self.empty_room(),
            (Direction::Outbound, Reason::TrunkAuthFailed) => self.own_credentials(),
            (Direction::Outbound, Reason::NoCommonCodec) => self.own_offer(),
            (_, Reason::MediaTimeout) => self.missing_media(),
            (
                _,
                Reason::PremiumDestination
                | Reason::DestinationNotAllowed
                | Reason::CallsPerDay
                | Reason::MinutesPerDay
                | Reason::CallsAtOnce
                | Reason::CallsPerSecond,
            ) => Some(self.limit(reason)),
            (_, _) => None,
        }
    }

    /// The trunk's part in a refusal by a limit. The record does not have the limits of keys and tokens.
    fn limit(&self, reason: ReasonCode) -> Finding {
        let inbound = self.inbound.map(|trunk| &trunk.spec.options);
        let options = inbound
            .or(self.outbound.map(|trunk| &trunk.spec.options))
            .and_then(Option::as_ref);
        let limits = options
            .map(|options| options.limits.clone())
            .unwrap_or_default();
        let trunk = self.trunk_label();
        let quota = limits.quota;
        let quotas = [
            (ReasonCode::CallsPerDay, quota.calls_per_day),
            (ReasonCode::MinutesPerDay, quota.minutes_per_day),
            (ReasonCode::CallsAtOnce, quota.concurrent_calls),
            (ReasonCode::CallsPerSecond, quota.calls_per_second),
        ];
        let cause = match quotas.iter().find(|quota| quota.0 == reason) {
            // A quota of 0 means that the trunk has no such limit, so it was not the trunk that refused.
            Some((_, 0)) => {
                "The limit is that of the API key, in [api.key_limits] or `tandem key list`."
                    .to_owned()
            }
            Some((_, limit)) => format!("The limit of {trunk} is {limit}."),
            None => {
                // The reason is not a quota, so it is one of the two about destinations.
                let parties = &self.record.parties;
                let home = self.outbound.and_then(|trunk| trunk.spec.home_country());
                let dialled =
                    DialledNumber::new(parties.to.as_str(), home.or(parties.from.country()));
                let destination = dialled
                    .destination()
                    .unwrap_or_else(|| "extensions".to_owned());
                let finding = match limits.destinations.check(&dialled) {
                    Ok(()) => "allows it: check key, token and account, and the Request-URI and To of the request".to_owned(),
                    Err(_) => format!("has allowed_destinations = {:?}", limits.destinations.to_texts()),
                };
                format!("The number counts as {destination:?}, and {trunk} {finding}.")
            }
        };
        (cause, None)
    }

    fn trunk_label(&self) -> String {
        let inbound = self.inbound.map(|trunk| (&trunk.id, &trunk.spec.name));
        match inbound.or(self.outbound.map(|trunk| (&trunk.id, &trunk.spec.name))) {
            Some((id, name)) => format!("trunk {}", label(id.as_str(), name)),
            None => "the trunk of the request".to_owned(),
        }
    }

    /// The object to change for a media option: the rule if it overrides the trunk's option.
    fn media_owner(&self, rule: &DispatchRule, is_set: impl Fn(&MediaConfig) -> bool) -> String {
        if self.inbound.is_none() || is_set(&merged_media(None, rule)) {
            format!("rule {}", label(rule.id.as_str(), &rule.spec.name))
        } else {
            self.trunk_label()
        }
    }

    fn warning(&self) -> Option<Finding> {
        let warning = self.evidence.response_field("Warning")?;
        // The text follows a code and the agent's name (RFC 3261 §20.43).
        let text = warning.splitn(3, ' ').last()?.trim_matches('"');
        Some((
            format!("The response has the warning {}.", quoted(text)),
            None,
        ))
    }

    /// The caller of a silent agent hangs up, which alone would need no remedy.
    fn silent_agent(&self) -> Option<Finding> {
        let reason =
            Some(ReasonCode::AgentSilent).filter(|reason| self.record.notices.contains(reason))?;
        let wait = self
            .record
            .details
            .conversation
            .as_ref()?
            .longest_wait
            .as_secs();
        let cause = format!("{} The caller waited {wait} s for a reply.", reason.cause());
        Some((cause, Some(reason.remedy().to_owned())))
    }

    fn request_uri(&self) -> Option<Finding> {
        let user = self.evidence.request_user()?;
        let differs = !user.is_empty() && normalize(&user) != self.record.parties.to.normalized();
        let cause = format!(
            "The Request-URI has {}, but the called number is taken from To.",
            quoted(&user)
        );
        differs.then_some((cause, None))
    }

    fn wrong_credentials(&self) -> Option<Finding> {
        let wanted = &*self.inbound?.spec.auth.username;
        let trunk = self.trunk_label();
        let (cause, remedy) = match self.evidence.username() {
            Some(sent) if sent != wanted => (
                format!(
                    "The peer sent the username {}, but auth_username of {trunk} is {wanted:?}.",
                    quoted(&sent)
                ),
                format!(
                    "Set the peer's username to {wanted:?}, or auth_username of {trunk} to {}.",
                    quoted(&sent)
                ),
            ),
            Some(_) => (
                format!(
                    "The username {wanted:?} is that of {trunk}, so the peer used another password or realm."
                ),
                format!("Set the same password at the peer and in auth_password of {trunk}."),
            ),
            None => (
                format!("The call needs the credentials of {trunk}."),
                format!("Give the peer the username {wanted:?} and the password of {trunk}."),
            ),
        };
        Some((cause, Some(remedy)))
    }

    fn codecs(&self) -> Option<Finding> {
        let offer = self.evidence.offer()?;
        let rule = self.rule?;
        let media = merged_media(self.inbound, rule);
        let allowed = Codec::ALL
            .into_iter()
            .filter(|codec| allows(&media, *codec));
        let allowed = list(&allowed.map(Codec::name).collect::<Vec<_>>());
        let owner = self.media_owner(rule, |media| !media.codecs.is_empty());
        let cause = format!(
            "The peer offered {}, and {owner} allows {allowed}.",
            list(&offer.codecs)
        );
        // Changing the settings only helps if the peer has offered a codec that Tandem implements.
        let remedy = match offer.supported().find(|codec| !allows(&media, *codec)) {
            Some(codec) => format!(
                "Add {:?} to media.codecs of {owner}. Or enable one of {allowed} at the peer.",
                codec.name()
            ),
            None => format!("Enable one of {allowed} at the peer."),
        };
        Some((cause, Some(remedy)))
    }

    fn encryption(&self) -> Option<Finding> {
        let offer = self.evidence.offer()?;
        let rule = self.rule?;
        let owner = self.media_owner(rule, |media| media.encryption.is_some());
        let allow = format!("Set media.encryption of {owner} to SIP_MEDIA_ENCRYPT_ALLOW.");
        let media = merged_media(self.inbound, rule);
        if offer.has_dtls && !media.accepts_dtls() {
            let owner = self.media_owner(rule, |media| media.dtls_srtp.is_some());
            let cause = format!("The peer offered DTLS-SRTP, which {owner} does not accept.");
            return Some((
                cause,
                Some(format!("Set media.dtls_srtp of {owner} to true.")),
            ));
        }
        let (cause, remedy) = match media.encryption.unwrap_or_default() {
            MediaEncryption::Disable if offer.has_keys => (
                format!("The peer offered only SRTP, and {owner} has encryption disabled."),
                format!("{allow} Or turn off SRTP at the peer."),
            ),
            MediaEncryption::Require if offer.has_plain_profile => (
                format!("The peer offered no usable SRTP key, and {owner} requires encryption."),
                format!("{allow} Or turn on SRTP with SDES at the peer."),
            ),
            setting @ (MediaEncryption::Disable
            | MediaEncryption::Allow
            | MediaEncryption::Require) => (
                "The peer offered only encrypted media, without a supported SDES key.".to_owned(),
                if setting == MediaEncryption::Disable {
                    "Let the peer offer plain RTP/AVP.".to_owned()
                } else {
                    "Let the peer offer RTP/SAVP with SDES and AES_CM_128_HMAC_SHA1_80.".to_owned()
                },
            ),
        };
        Some((cause, Some(remedy)))
    }

    fn missing_ack(&self) -> Option<Finding> {
        let contact = quoted(&self.evidence.response_field("Contact")?);
        let peer = self.record.parties.source;
        let remedy = format!(
            "Check that {peer} can reach {contact}. Behind NAT, set sip.advertised_ip to the public address."
        );
        Some((format!("The 200 had the Contact {contact}."), Some(remedy)))
    }

    fn missing_media(&self) -> Option<Finding> {
        let (local, remote) = self.evidence.rtp?;
        let mut cause =
            format!("The peer announced {remote} for RTP, and was asked to send to {local}.");
        if let Some(media) = self.record.media {
            cause += &format!(" Packets received: {}.", media.packets_received);
            // Then the path was open, and the general remedy fits better.
            if media.packets_received > 0 {
                return Some((cause, None));
            }
        }
        let remedy = format!(
            "Let UDP from the peer through to {local} and the rest of rtp.ports. Behind NAT, set rtp.advertised_ip \
             to the public address."
        );
        Some((cause, Some(remedy)))
    }

    fn empty_room(&self) -> Option<Finding> {
        let config = self.rule?.spec.room.config.as_ref();
        let mut agents: Vec<_> = config
            .into_iter()
            .flat_map(|config| &config.agents)
            .map(|agent| &*agent.agent_name)
            .collect();
        // A callback, a weight or a later rule may have chosen another agent, or none.
        let spec = &self.rule?.spec;
        let has_continued = !self.record.details.path.is_empty();
        if spec.attributes.routing_policy().is_some() || spec.chooses_agent() || has_continued {
            agents = vec![self.record.details.agent.as_deref()?];
        }
        if agents.is_empty() {
            return Some((
                "The rule names no agent in room_config.agents.".to_owned(),
                None,
            ));
        }
        let agents = list(&agents);
        let remedy = format!(
            "Run a worker with the agent name {agents}; tandem agent list shows the workers."
        );
        Some((
            format!("The rule requests the agent {agents}."),
            Some(remedy),
        ))
    }

    fn destination(&self) -> Finding {
        let parties = &self.record.parties;
        let mut cause = format!(
            "The call from {} to {} used {}",
            quoted(parties.from.as_str()),
            quoted(parties.to.as_str()),
            self.trunk_label(),
        );
        if let Some(trunk) = self.outbound {
            cause += &format!(" with the address {:?}", trunk.spec.address);
        }
        // The address is unspecified if the call failed before it had a target.
        if !parties.source.ip().is_unspecified() {
            cause += &format!(
                ", and went to {} over {}",
                parties.source, parties.transport
            );
        }
        if let Some(response) = &self.evidence.response {
            let phrase = quoted(&String::from_utf8_lossy(response.reason()));
            cause += &format!(". The answer was {} {phrase}", response.status());
        }
        if let Some(reason) = &self.record.peer_reason {
            cause += &format!(". The peer gave the reason {}", quoted(reason));
        }
        (cause + ".", None)
    }

    fn own_credentials(&self) -> Option<Finding> {
        let cause = match &*self.outbound?.spec.auth.username {
            "" => "The trunk has no credentials.".to_owned(),
            name => format!("The trunk has the username {name:?}."),
        };
        let remedy = format!(
            "Set auth_username and auth_password of {} to the provider's values.",
            self.trunk_label()
        );
        Some((cause, Some(remedy)))
    }

    fn own_offer(&self) -> Option<Finding> {
        let offered = list(&self.evidence.offer()?.codecs);
        let remedy = format!(
            "Enable one of {offered} at the provider, or change media.codecs of {}.",
            self.trunk_label()
        );
        Some((format!("Tandem offered {offered}."), Some(remedy)))
    }
}
