//! Counts the INVITEs of a carrier that are not admitted against its trunk. Their records look like those of a scanner, which
//! must raise no health check.

use tandem_call_log::CarrierCheck;
use tandem_dispatch::{Decision, Outcome};
use tandem_model::{InboundTrunk, ProjectId, ReasonCode, TrunkId};
use tandem_sip_proto::HeaderName;
use tandem_sip_proto::digest::Credentials;

use super::Intake;
use crate::auth::CredentialCheck;
use crate::edge::{Edge, lists};
use crate::services::Services;

/// The most trunks that are searched for an address, because the SIP thread waits for that.
const MAX_SEARCHED_TRUNKS: usize = 256;

impl Intake<'_> {
    /// Counts a refusal, if its source is a carrier.
    pub(super) fn judge_refusal(&self, reason: ReasonCode, services: &Services, edge: &mut Edge) {
        let is_unmatched = matches!(reason, ReasonCode::NoTrunk | ReasonCode::SourceNotAllowed);
        if !is_unmatched || self.info.account.is_some() {
            return;
        }
        let source = self.flow.peer.ip();
        let plane = &services.plane;
        if let Some(trunk) = self.trunk_of_number(reason, services) {
            if edge.rejected_sources().note_hit(source.into()) {
                let project = self.project_of(&trunk, services);
                let text = format!(
                    "calls to its numbers come from {source}, and have failed with {reason}"
                );
                CarrierCheck::new(project, trunk.as_str()).count(
                    reason,
                    "Ask your carrier whether that is a new address of its own. Only then add it to the trunk's allowed_addresses.",
                    &text,
                );
                edge.rejected_sources()
                    .note_warning(source.into(), (project, trunk, text));
            }
        } else if plane.matcher_of(self.project()).lists_source(source) {
            let carrier = self.carrier_name(services);
            CarrierCheck::new(self.project(), &carrier).count_call(
                ReasonCode::NoTrunk,
                "The carrier calls numbers that no inbound trunk has",
            );
        } else {
            let sources = edge.rejected_sources();
            sources.note_miss(source.into());
            if let Some((project, trunk, text)) = sources.take_mistaken_warning(source.into()) {
                CarrierCheck::new(project, trunk.as_str()).withdraw(&text);
            }
        }
    }

    /// Counts a wrong password or an ignored challenge, if its source is the trunk's carrier.
    pub(super) fn judge_credentials(
        &self,
        decision: Option<&Decision>,
        check: &CredentialCheck,
        services: &Services,
        edge: &mut Edge,
    ) {
        let Some(trunk) = decision.and_then(|decision| decision.trunk.as_deref()) else {
            return;
        };
        let source = self.flow.peer.ip();
        let is_listed = lists(&trunk.spec.allowed_addresses, source);
        let sources = edge.rejected_sources();
        if matches!(check, CredentialCheck::Missing) {
            if is_listed && sources.note_challenge(source.into(), self.began) {
                self.check_of(&trunk.id, services).count(
                    ReasonCode::AuthFailed,
                    "Give the carrier the trunk's auth_username and auth_password, or remove them from the trunk.",
                    "its carrier is asked for the password, and sends none",
                );
            }
            return;
        }
        sources.note_credentials(source.into());
        if !matches!(check, CredentialCheck::Wrong) {
            return;
        }
        if !is_listed && !self.has_username_of(trunk) {
            sources.note_miss(source.into());
        } else if is_listed || sources.note_hit(source.into()) {
            let cause = format_args!("The username or password from {source} is wrong");
            self.check_of(&trunk.id, services)
                .count_call(ReasonCode::AuthFailed, cause);
        }
    }

    fn check_of<'a>(&self, trunk: &'a TrunkId, services: &Services) -> CarrierCheck<'a> {
        CarrierCheck::new(self.project_of(trunk, services), trunk.as_str())
    }

    /// Only the operator can change a lent trunk.
    fn project_of(&self, trunk: &TrunkId, services: &Services) -> ProjectId {
        if services.plane.catalog_of(self.project()).is_lent(trunk) {
            ProjectId::DEFAULT
        } else {
            self.project()
        }
    }

    /// The trunk that has the called number, but not the source. A trunk for all numbers refuses every scanner in that way.
    fn trunk_of_number(&self, reason: ReasonCode, services: &Services) -> Option<TrunkId> {
        if reason != ReasonCode::SourceNotAllowed {
            return None;
        }
        let catalog = services.plane.catalog_of(self.project());
        let has_numbers = |id: &TrunkId| {
            catalog.is_lent(id)
                || catalog
                    .inbound_trunk(id)
                    .is_some_and(|trunk| !trunk.spec.numbers.is_empty())
        };
        let matcher = services.plane.matcher_of(self.project());
        let (_, considered) = matcher.explain(&self.attempt(None));
        considered
            .trunks
            .into_iter()
            .find(|(id, outcome)| *outcome == Outcome::SourceNotAllowed && has_numbers(id))
            .map(|(id, _)| id)
    }

    /// The id of the only trunk that lists the source, or else its address.
    fn carrier_name(&self, services: &Services) -> String {
        let source = self.flow.peer.ip();
        let catalog = services.plane.catalog_of(self.project());
        let mut trunks = catalog.inbound_trunks();
        let listing: Vec<_> = trunks
            .by_ref()
            .take(MAX_SEARCHED_TRUNKS)
            .filter(|trunk| lists(&trunk.spec.allowed_addresses, source))
            .collect();
        match listing[..] {
            [trunk] if trunks.next().is_none() => trunk.id.to_string(),
            _ => source.to_string(),
        }
    }

    fn has_username_of(&self, trunk: &InboundTrunk) -> bool {
        [HeaderName::ProxyAuthorization, HeaderName::Authorization]
            .into_iter()
            .flat_map(|name| self.invite.headers(name))
            .filter_map(|value| Credentials::parse(value).ok())
            .any(|credentials| credentials.username() == trunk.spec.auth.username.as_bytes())
    }
}
