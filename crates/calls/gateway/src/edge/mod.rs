//! Keeps one peer from using up the gateway. `docs/security/security.md` describes the effect.
//!
//! A source is *listed* if the operator has named its address, and *verified* once it has confirmed a call, sent a valid
//! digest, or answered a request of ours. Both are *known*. All others are *strangers*, whose address may be forged.
//!
//! The `allowed_addresses` of a customer's trunk list nobody. A customer could name the whole internet there, and so lift the
//! limits that protect all projects.

pub(crate) mod call_shares;
mod rejected_sources;
mod shed;
pub(crate) mod unconfirmed;

use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_control_plane::ControlPlane;
use tandem_limits::{Rate, RecentMap, Source, TokenBucket};
use tandem_model::{AllowedAddress, InboundTrunk, ProjectId, ReasonCode};
use tandem_sip_io::CommandSender;
use tandem_sip_proto::Flow;

use self::call_shares::{CallShares, TrustLevel};
use self::rejected_sources::RejectedSources;
use crate::command::GatewayCommand;
use crate::config::EdgeConfig;

/// The most verified sources. The latest half is always kept: enough for 100,000 phones at different addresses.
const MAX_VERIFIED: usize = 220_000;
/// The other threads learn of a verified source at most this often.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(60);
/// The rate of refusals that keep their transaction. Each takes 700 octets and up to ten retransmissions for 32 s.
const KEPT: Rate = Rate::per_second(100, 1000);
/// Refusals with a log line and webhooks, for each known source in each project, and for all strangers together.
const REPORTED: Rate = Rate::per_second(10, 500);
/// The most known sources whose reports are counted.
const MAX_SOURCES: usize = 4096;
/// Reasons that show which numbers and users exist.
const REVEALING: [ReasonCode; 7] = [
    ReasonCode::NoTrunk,
    ReasonCode::NoRule,
    ReasonCode::SourceNotAllowed,
    ReasonCode::CallerNotAllowed,
    ReasonCode::WrongPin,
    ReasonCode::AuthFailed,
    ReasonCode::OpenRelay,
];

/// The trust level of one thread's peers, and their shares of calls and refusals.
pub(crate) struct Edge {
    config: EdgeConfig,
    plane: ControlPlane,
    command_sender: CommandSender<GatewayCommand>,
    /// The verified sources, each with the time at which it was last announced among the SIP threads.
    verified: RecentMap<Source, Option<Instant>>,
    calls: CallShares,
    kept_refusals: TokenBucket,
    /// `None` stands for all strangers.
    reported_refusals: RecentMap<Option<(ProjectId, Source)>, TokenBucket>,
    rejected: RejectedSources,
}

impl Edge {
    pub(crate) fn new(
        config: EdgeConfig,
        plane: ControlPlane,
        command_sender: CommandSender<GatewayCommand>,
    ) -> Self {
        Self {
            calls: CallShares::new(&config),
            config,
            plane,
            command_sender,
            verified: RecentMap::new(MAX_VERIFIED),
            kept_refusals: TokenBucket::default(),
            reported_refusals: RecentMap::new(MAX_SOURCES),
            rejected: RejectedSources::new(),
        }
    }

    pub(crate) fn is_known(&self, peer: IpAddr) -> bool {
        self.verified.get(&peer.into()).is_some() || self.is_listed(peer)
    }

    pub(crate) fn is_listed(&self, peer: IpAddr) -> bool {
        self.is_trusted(peer) || self.plane.matcher_of(ProjectId::DEFAULT).lists_source(peer)
    }

    fn is_trusted(&self, peer: IpAddr) -> bool {
        self.config
            .trusted_networks
            .iter()
            .any(|network| network.contains(peer))
    }

    /// Makes a source known on all threads.
    pub(crate) fn verify_source(&mut self, peer: IpAddr, now: Instant) {
        let announced_at = self.verified.entry(peer.into());
        if announced_at.is_some_and(|at| now - at < ANNOUNCE_INTERVAL) {
            return;
        }
        *announced_at = Some(now);
        let own = self.command_sender.thread();
        for other in self
            .command_sender
            .to_each()
            .filter(|other| other.thread() != own)
        {
            if other.post(GatewayCommand::Verified(peer)).is_err() {
                // That thread's queue is full, so the next verification announces the source again.
                *announced_at = None;
            }
        }
    }

    /// Takes the announcement of another thread.
    pub(crate) fn add_verified(&mut self, peer: IpAddr, now: Instant) {
        *self.verified.entry(peer.into()) = Some(now);
    }

    /// Whether responses may be larger or more numerous than the requests. A stranger may have forged the address of a
    /// victim.
    pub(crate) fn may_amplify(&self, flow: Flow) -> bool {
        self.config.has_detailed_refusals
            || flow.transport.is_reliable()
            || self.is_known(flow.peer.ip())
    }

    /// Whether a refusal must hide this reason, because it shows which numbers and users exist. Only a peer with a
    /// listed address or with the trunk's password learns such a reason, unless `has_detailed_refusals` is set.
    pub(crate) fn hides_reason(
        &self,
        project: ProjectId,
        reason: ReasonCode,
        peer: IpAddr,
        trunk: Option<&InboundTrunk>,
    ) -> bool {
        let has_authenticated = reason != ReasonCode::AuthFailed
            && trunk.is_some_and(|trunk| trunk.spec.auth.password.is_some());
        // A customer that lists its own address learns nothing about other projects.
        let is_listed =
            || self.is_trusted(peer) || self.plane.matcher_of(project).lists_source(peer);
        REVEALING.contains(&reason)
            && !(self.config.has_detailed_refusals || has_authenticated || is_listed())
    }

    /// Counts an attempt. Returns whether it belongs to a flood, which must not fill the log, the journal of webhooks or
    /// the records of other calls.
    pub(crate) fn is_flood(&mut self, project: ProjectId, peer: IpAddr, now: Instant) -> bool {
        let source = self.is_known(peer).then(|| (project, peer.into()));
        !self.reported_refusals.entry(source).take(REPORTED, now)
    }

    /// Whether a refused request keeps its transaction. That of a stranger is forgotten (RFC 3261 §26.3.2.4).
    pub(crate) fn keeps_refusal(&mut self, flow: Flow, now: Instant) -> bool {
        self.may_amplify(flow) && self.kept_refusals.take(KEPT, now)
    }

    /// How far a caller over this trunk is trusted.
    pub(crate) fn trust_level(&self, peer: IpAddr, trunk: Option<&InboundTrunk>) -> TrustLevel {
        // A right password has verified its source already.
        let is_verified = self.verified.get(&peer.into()).is_some();
        let is_identified = trunk.is_some_and(|trunk| trunk.identifies(peer));
        if (is_verified && is_identified) || self.is_listed(peer) {
            TrustLevel::Admitted
        } else if is_verified {
            TrustLevel::Verified
        } else {
            TrustLevel::Stranger
        }
    }

    pub(crate) fn rejected_sources(&mut self) -> &mut RejectedSources {
        &mut self.rejected
    }

    /// The inbound calls by their source.
    pub(crate) fn shares(&mut self) -> &mut CallShares {
        &mut self.calls
    }
}

/// Whether an address is listed. A list that admits every address identifies nobody.
pub(crate) fn lists(addresses: &[AllowedAddress], source: IpAddr) -> bool {
    addresses
        .iter()
        .any(|address| address.network().prefix_len() > 0 && address.contains(source))
}
