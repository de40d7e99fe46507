//! The calls that a changed object affects, and the failures that its change can cause.
//!
//! Only these failures are compared. A busy callee, a lost node or a used-up quota is never among them, and the outage of a
//! carrier is not held against a rule whose targets have stayed the same.

use tandem_catalog::{Change, Object, ObjectId, ProjectCatalog, rule_targets, written_targets};
use tandem_model::{
    Blame, DispatchRuleSpec, Fallback, InboundTrunkSpec, ObjectKey, OutboundTrunkSpec, ProjectId,
    ReasonCode, Region, RouteSetSpec, RoutingKey, RuleDirection, attribute,
};

/// The failures of [`Cause::Media`].
pub(crate) const MEDIA: [ReasonCode; 2] = [ReasonCode::NoCommonCodec, ReasonCode::NoCommonCrypto];

/// The kind of setting that can make a call fail for a reason.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Cause {
    /// The agent, bot, voice URL, routing callback or room.
    Application,
    /// Codecs and encryption.
    Media,
    /// The choice of an outbound trunk, and its address and credentials.
    Carrier,
    /// The form in which a number is dialled.
    Numbering,
    /// The regions of a country route.
    Regions,
}

impl Cause {
    const OF_RULE: [Self; 3] = [Self::Application, Self::Media, Self::Carrier];

    fn from_reason(reason: ReasonCode) -> Option<Self> {
        use ReasonCode as R;
        const CARRIER: [R; 14] = [
            R::AddressRefused,
            R::CarrierRestricted,
            // Gateways count it only with a status that no callee chooses.
            R::Declined,
            R::FallbackFailed,
            R::NoOutboundTrunk,
            R::Redirected,
            R::SourceIpUnavailable,
            R::TrunkAuthFailed,
            R::TrunkFailed,
            R::TrunkRefused,
            R::TrunkSilent,
            R::TrunkTlsFailed,
            R::TrunkUnresolved,
            R::TrunkUntrusted,
        ];
        // Full workers are like a busy callee, and any flood of calls can fill them.
        let is_of_application = (reason.blame() == Blame::Application
            && reason != R::AgentWorkersFull)
            || [R::BadRoomName, R::TranscriptionNotConfigured].contains(&reason);
        [
            (is_of_application, Self::Application),
            (MEDIA.contains(&reason), Self::Media),
            (
                CARRIER.contains(&reason) || reason.is_tls_cause(),
                Self::Carrier,
            ),
            (reason == R::CalleeUnknown, Self::Numbering),
            (
                [R::NoGateway, R::GatewaysAway, R::OutsideRegions].contains(&reason),
                Self::Regions,
            ),
        ]
        .into_iter()
        .find_map(|(applies, cause)| applies.then_some(cause))
    }
}

/// A changed object.
pub(crate) struct Subject {
    pub(crate) id: ObjectId,
    pub(crate) project: ProjectId,
    pub(crate) key: ObjectKey,
    /// Whether the object is new, or may now match other calls.
    pub(crate) has_new_scope: bool,
    /// The rules to which a rule did not lead before.
    pub(crate) new_targets: Vec<ObjectKey>,
    /// The new targets that are shares of a split. The change is meant for their callers, so they must get some.
    pub(crate) new_shares: Vec<ObjectKey>,
    /// For failures at the object itself.
    own_causes: Vec<Cause>,
    /// For failures at the objects to which it passes calls.
    later_causes: Vec<Cause>,
    /// The trunks of a route set whose routes have stayed the same.
    unchanged_targets: Vec<ObjectKey>,
}

impl Subject {
    /// `None` for an object that routes no calls. `catalog` is the present one of the project.
    pub(crate) fn new(
        project: ProjectId,
        change: &Change,
        catalog: Option<&ProjectCatalog>,
    ) -> Option<Self> {
        let mut subject = Self {
            id: change.id.clone(),
            project,
            key: ObjectKey::new(change.id.as_str()),
            has_new_scope: false,
            new_targets: Vec::new(),
            new_shares: Vec::new(),
            own_causes: Vec::new(),
            later_causes: Vec::new(),
            unchanged_targets: Vec::new(),
        };
        match (&change.before, &change.after) {
            _ if matches!(change.id, ObjectId::Webhook(_)) => return None,
            _ if matches!(change.id, ObjectId::CountryRoute(_)) => {
                subject.later_causes = vec![Cause::Regions]
            }
            (Some(Object::DispatchRule(before)), Some(Object::DispatchRule(after))) => {
                subject.compare_rules(&before.spec, &after.spec, catalog);
                // The route of an outbound call always ends with its trunk.
                if after.direction() == RuleDirection::Outbound {
                    subject.later_causes.extend(&subject.own_causes);
                }
            }
            (Some(Object::InboundTrunk(before)), Some(Object::InboundTrunk(after))) => {
                subject.compare_inbound_trunks(&before.spec, &after.spec);
            }
            (Some(Object::OutboundTrunk(before)), Some(Object::OutboundTrunk(after))) => {
                subject.compare_outbound_trunks(&before.spec, &after.spec);
            }
            (Some(Object::RouteSet(before)), Some(Object::RouteSet(after))) => {
                subject.compare_route_sets(&before.spec, &after.spec);
            }
            (Some(Object::Account(before)), Some(Object::Account(after))) => {
                let [former, present] = [before, after].map(|account| account.spec.options());
                let has_new_carrier = former.outbound_trunk != present.outbound_trunk
                    || before.spec.number != after.spec.number;
                subject.later_causes = causes([
                    (has_new_carrier, Cause::Carrier),
                    (former.media != present.media, Cause::Media),
                ]);
            }
            // The object is created or deleted.
            (_, _) => {
                subject.has_new_scope = true;
                subject.own_causes = Cause::OF_RULE.into();
                subject.later_causes = Cause::OF_RULE.into();
            }
        }
        Some(subject)
    }

    /// Whether the change can make a call on this route fail for this reason.
    pub(crate) fn may_cause(&self, reason: ReasonCode, key: &RoutingKey) -> bool {
        let last = key.route.last();
        let causes = if last == Some(&self.key) {
            &self.own_causes
        } else {
            &self.later_causes
        };
        Cause::from_reason(reason).is_some_and(|cause| causes.contains(&cause))
            && !last.is_some_and(|last| self.unchanged_targets.contains(last))
    }

    pub(crate) fn may_break_media(&self) -> bool {
        self.own_causes.contains(&Cause::Media) || self.later_causes.contains(&Cause::Media)
    }

    fn compare_rules(
        &mut self,
        before: &DispatchRuleSpec,
        after: &DispatchRuleSpec,
        catalog: Option<&ProjectCatalog>,
    ) {
        let has_new_media =
            before.media != after.media || before.media_encryption != after.media_encryption;
        let has_new_exits = !exit_settings(before).eq(exit_settings(after));
        self.has_new_scope = before.scope != after.scope
            || before.options != after.options
            || before.is_target_only() != after.is_target_only();
        let takes_other_calls = before.scope != after.scope;
        self.own_causes = causes([
            (true, Cause::Application),
            // A target that requires encryption refuses a call before it has left this rule.
            (
                has_new_media || takes_other_calls || has_new_exits,
                Cause::Media,
            ),
            (has_new_exits, Cause::Carrier),
        ]);
        if has_new_exits {
            self.later_causes = Cause::OF_RULE.into();
        } else if [attribute::ROUTE_URL, attribute::VOICE_URL]
            .into_iter()
            .any(|name| before.attributes.get(name) != after.attributes.get(name))
        {
            // Another application may send calls to other rules.
            self.later_causes = vec![Cause::Application];
        }
        let targets = |spec| {
            let rules = rule_targets(spec).into_iter().filter_map(|(_, name)| {
                Some(ObjectKey::new(
                    catalog?.target_rule(&name).ok()?.id.as_str(),
                ))
            });
            Vec::from_iter(rules)
        };
        let former = targets(before);
        self.new_targets = targets(after);
        self.new_targets.retain(|target| !former.contains(target));
        self.new_shares =
            catalog.map_or_else(Vec::new, |catalog| new_shares(before, after, catalog));
        self.new_targets.extend_from_slice(&self.new_shares);
        self.new_targets.sort();
        self.new_targets.dedup();
    }

    fn compare_inbound_trunks(&mut self, before: &InboundTrunkSpec, after: &InboundTrunkSpec) {
        self.has_new_scope = before.numbers != after.numbers
            || before.allowed_addresses != after.allowed_addresses
            || before.auth != after.auth
            || before.options != after.options;
        let has_new_media =
            before.media != after.media || before.media_encryption != after.media_encryption;
        self.later_causes = causes([
            (
                before.headers != after.headers || before.limits != after.limits,
                Cause::Application,
            ),
            (has_new_media, Cause::Media),
        ]);
    }

    fn compare_outbound_trunks(&mut self, before: &OutboundTrunkSpec, after: &OutboundTrunkSpec) {
        let has_new_media =
            before.media != after.media || before.media_encryption != after.media_encryption;
        // Otherwise a dialler that begins a list of stale numbers would undo any change.
        let has_new_numbering = before.address != after.address
            || before.profile() != after.profile()
            || before.home_country() != after.home_country();
        self.own_causes = causes([
            (true, Cause::Carrier),
            (
                has_new_media || before.address != after.address,
                Cause::Media,
            ),
            (has_new_numbering, Cause::Numbering),
        ]);
    }

    fn compare_route_sets(&mut self, before: &RouteSetSpec, after: &RouteSetSpec) {
        self.later_causes = vec![Cause::Carrier, Cause::Media];
        let has_lost_route = before.routes.iter().any(|former| {
            after
                .routes
                .iter()
                .all(|route| route.prefix != former.prefix)
        });
        // Then any trunk may get calls that it did not get before.
        if has_lost_route
            || before.failover != after.failover
            || before.attempt_timeout != after.attempt_timeout
        {
            return;
        }
        let changed = Vec::from_iter(
            after
                .routes
                .iter()
                .filter(|route| !before.routes.contains(route)),
        );
        self.unchanged_targets = after
            .target_ids()
            .filter(|id| {
                !changed
                    .iter()
                    .flat_map(|route| &route.targets)
                    .any(|target| target.id == **id)
            })
            .map(|id| ObjectKey::new(id.as_str()))
            .collect();
    }
}

/// The rules to which a split now gives callers, in a region in which they got none.
fn new_shares(
    before: &DispatchRuleSpec,
    after: &DispatchRuleSpec,
    catalog: &ProjectCatalog,
) -> Vec<ObjectKey> {
    let key = |name: &str| Some(ObjectKey::new(catalog.target_rule(name).ok()?.id.as_str()));
    let reached = |text: &str, region: Option<&Region>| match catalog.target_split(text) {
        Some(split) => {
            let shares = split.weights_in(region).into_iter();
            Vec::from_iter(shares.filter_map(|(name, weight)| key(name).filter(|_| weight > 0)))
        }
        None => Vec::from_iter(key(text)),
    };
    let former = written_targets(before);
    let mut shares = Vec::new();
    for (exit, text) in written_targets(after) {
        let Some(split) = catalog.target_split(&text) else {
            continue;
        };
        let regions = split.regions();
        for region in regions.iter().map(Some).chain([None]) {
            let of_exit = former.iter().filter(|(other, _)| *other == exit);
            let known = Vec::from_iter(of_exit.flat_map(|(_, text)| reached(text, region)));
            let now = reached(&text, region).into_iter();
            shares.extend(now.filter(|target| !known.contains(target)));
        }
    }
    shares
}

/// Whether a setting of a rule can make a call fail for this reason.
pub(crate) fn is_failure_of_rule(reason: ReasonCode) -> bool {
    Cause::from_reason(reason).is_some_and(|cause| Cause::OF_RULE.contains(&cause))
}

fn causes<const N: usize>(candidates: [(bool, Cause); N]) -> Vec<Cause> {
    candidates
        .into_iter()
        .filter_map(|(applies, cause)| applies.then_some(cause))
        .collect()
}

/// The attributes that decide at which other rule, and over which outbound trunk, the calls of a rule go on.
fn exit_settings(spec: &DispatchRuleSpec) -> impl Iterator<Item = (&str, &str)> {
    let attributes = spec
        .attributes
        .iter()
        .map(|(name, value)| (&**name, &**value));
    attributes.filter(|(name, value)| {
        attribute::names_trunk(name)
            || name.starts_with(attribute::HOURS_PREFIX)
            || value.contains(Fallback::RULE_PREFIX)
            || value.starts_with("number:")
    })
}
