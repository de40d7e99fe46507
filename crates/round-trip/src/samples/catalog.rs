//! Samples of the events in the log.

use std::sync::Arc;

use tandem_catalog::joining::*;
use tandem_catalog::trust::{Authorities, Authority, Fingerprint, Pin, TrustEvent};
use tandem_catalog::*;
use tandem_model::*;
use tandem_settings as settings;
use tandem_wire::livekit::{self, sip_dispatch_rule::Rule};

use super::status;
use crate::{Sampler, full, samples};

samples! { s,
    struct Envelope { event_id, actor, recorded_at, comment, expected_revision, events }
    struct Actor { key, origin, project }
    type Origin = Self::new(s.any(), &s.any::<String>(), &s.any::<String>());
    enum Event {
        InboundTrunkCreated(s.any()), InboundTrunkUpdated(s.any()), InboundTrunkDeleted(s.any()),
        OutboundTrunkCreated(s.any()), OutboundTrunkUpdated(s.any()), OutboundTrunkDeleted(s.any()),
        RouteSetCreated(s.any()), RouteSetUpdated(s.any()), RouteSetDeleted(s.any()),
        DispatchRuleCreated(s.any()), DispatchRuleUpdated(s.any()), DispatchRuleDeleted(s.any()),
        AccountCreated(s.any()), AccountUpdated(s.any()), AccountDeleted(s.any()),
        WebhookCreated(s.any()), WebhookUpdated(s.any()), WebhookDeleted(s.any()), WebhookKeySet(s.any()),
        CountryRouteSet(s.any()), CountryRouteDeleted(s.any()), PolicyTestsSet(s.any()), Trust(s.any()),
        Joining(s.any()), Vault(s.any()), Audited(s.any()), ApiKey(s.any()), TokensRevoked(s.any()),
        Project(s.any()), HistoryCompacted(s.any()), Guard(s.any()),
        InProject(ProjectId::from_random(s.within(1..u128::MAX)), Box::new(Event::DispatchRuleCreated(s.any()))),
    }

    struct CountryRoute { destination, stamps, spec }
    enum Destination { Default, Country(s.any()) }
    struct CountryRouteSpec { regions, policy }
    enum RoutePolicy { FallBack, NeverLeave }
    struct Webhook { id, stamps, spec }
    struct WebhookSpec { url, sealed_url, events: s.list(|s| s.pick(WebhookEvent::ALL)) }
    struct WebhookKey { public, private, created_at }
    type Arc<[PolicyTest]> = s.list(PolicyTest::sample);
    struct PolicyTest { name, from, to, source, pin, is_authenticated, is_private, at, keys, region, expect }
    struct Expectation { verdict, status: status(s), trunk, rule, room, target }

    enum KeyEvent { Created(s.any()), Updated { key, before }, Revoked(s.any()) }
    struct ApiKey { id, stamps, spec, secret, ends_calls }
    struct ApiKeySpec { description, role, limits, expires_at, signs, all_projects }
    struct TokensRevoked { revocation, expired }
    struct TokenRevocation { participant, cutoff, key }
    struct AuditEntry { action, at, node_id }
    enum AuditedAction {
        RecordingDownloaded(s.any()), RecordingDownloadedByLink(s.any()), RecordingDeleted(s.any()),
        BackupDownloaded(s.any()), CallsErased(s.any()),
    }
    struct Compaction { cut, revision_time, export_heads: s.list(<(ProjectId, Box<str>)>::sample) }
    enum GuardEvent { Started(s.any()), Ended(s.any(), s.any()), Restored(s.any()) }
    struct Guard { revision, project, author, started_at, terms, conclusion }
    struct GuardTerms { duration, role }
    struct GuardConclusion { revision, at, verdict }
    struct GuardVerdict { outcome, after, before, explanation }
    struct GuardCalls { total, failed }
    enum GuardOutcome { Passed, Undone, Inconclusive, Superseded, Blocked }
    struct Cut { revision, keeps_envelope }
    struct DailyWrites { day, change_bytes, bookkeeping_bytes }

    enum ProjectEvent { Set(s.any()), ReservationsRequired(s.any()) }
    struct Project { id: ProjectId::from_random(s.within(1..u128::MAX)), stamps, first_key, spec }
    struct ProjectSpec { name, state, domain, numbers, carriers, own_trunks, residency, limits }
    enum ProjectState { Active, Suspended, Closed }
    enum OwnTrunks { Allowed, Forbidden, OperatorCarriers }
    type ProjectLimits = project_limits(s);
    struct SpeechLimits { transcription, transcription_minutes_per_day, speech_server, speech_characters_per_day }
    enum ServerAccess { Allowed, Forbidden }
}

macro_rules! limit_samples {
    ($($name:ident ($($path:ident).+) $details:tt)+) => {
        fn project_limits(sampler: &mut Sampler) -> ProjectLimits {
            let mut limits = ProjectLimits { speech: sampler.any(), ..ProjectLimits::default() };
            $(limits.$($path).+ = sampler.any();)+
            limits
        }
    };
}

with_project_limits!(limit_samples);

// Members and their keys.
samples! { s,
    enum JoinEvent {
        TokenCreated(s.any()), TokenUpdated(s.any()), TokenDeleted(s.any()), EnrolmentSet(s.any()),
        EnrolmentDeleted(s.any()), NodeIdsTaken(s.any()),
    }
    struct JoinToken { id, spec, created_at, used, is_revoked }
    struct TokenSpec { role, ttl, uses, description, secret, authority, regions, created_by }
    struct Enrolment { node, secret, token, role, stage, schema_level, region }
    enum JoinRole { Gateway, Voter }
    enum JoinStage { Admitted, AwaitsVote, Joined, Absent }
    type SecretHash, Fingerprint = Self(s.any());
    enum TrustEvent { AuthoritiesSet(s.any()), KeyPinned(s.any(), s.any()), KeyUnpinned(s.any()) }
    struct Authorities { epoch, active, next, former, replaces_files }
    struct Authority { id, certificate, lineage }
    struct Pin { key, former_key, may_vote, authority }
    enum VaultEvent { KeyRotated { rotation, rule_tags, test_tags }, SecretsResealed { secrets, is_last } }
    struct Rotation { key, former, sealed_former, at }
    struct SecretId { kind: s.pick(&SecretKind::ALL), owner }
}

// The log stores the API's own messages of these objects, so a setting that they lack cannot be made. Only the secrets
// come another way.
samples! { s,
    struct InboundTrunk { id, stamps, spec }
    struct OutboundTrunk { id, stamps, spec, is_guarded }
    struct DispatchRule { id, stamps, spec: rule_spec(s) }
    struct Account { id, stamps, spec }
    struct RouteSet { id, stamps, spec: settings::read_route_set(full("tandem.admin.v1.RouteSet")).expect("valid") }
    struct SealedPin { tag, sealed }
    type InboundTrunkSpec = {
        let mut spec = settings::read_inbound_trunk(full("livekit.SIPInboundTrunkInfo")).expect("valid");
        add_trunk_options(s, &mut spec.options);
        spec.auth.password = s.any();
        Self { name: s.any(), numbers: s.any(), ..spec }
    };
    type OutboundTrunkSpec = {
        let mut spec = settings::read_outbound_trunk(full("livekit.SIPOutboundTrunkInfo")).expect("valid");
        add_trunk_options(s, &mut spec.options);
        spec.auth.password = s.any();
        Self { name: s.any(), numbers: s.any(), ..spec }
    };
    type AccountSpec = Self {
        name: s.any(),
        password: s.any(),
        ..settings::read_account(full("tandem.admin.v1.SIPAccountInfo")).expect("valid")
    };
}

fn add_trunk_options(s: &mut Sampler, options: &mut Option<Box<TrunkOptions>>) {
    if s.any() {
        settings::add_trunk_options(options, full("tandem.admin.v1.TrunkOptions")).expect("valid");
    }
}

fn rule_spec(s: &mut Sampler) -> DispatchRuleSpec {
    let mut info: livekit::SipDispatchRuleInfo = full("livekit.SIPDispatchRuleInfo");
    // Only an individual rule has all options.
    let has_options = s.any();
    if has_options {
        let rule = Some(Rule::DispatchRuleIndividual(Default::default()));
        info.rule = Some(livekit::SipDispatchRule { rule });
    }
    let mut spec = settings::read_rule(info).expect("valid");
    if has_options {
        settings::add_rule_options(&mut spec, full("tandem.admin.v1.RuleOptions")).expect("valid");
    }
    spec.pin = s.any();
    spec.room.config.as_mut().expect("it is set").egress = s.any();
    let urls = s.list(|s| (s.pick(&UrlAttribute::ALL), s.any::<Sealed>()));
    spec.attributes = spec.attributes.with_sealed_urls(urls);
    spec
}
