//! Explains an inbound call that has not been made.
//!
//! Such a *dry run* sends the request's numbers and source through the matcher of live calls. It may use a past
//! revision, and a *draft*: changes of trunks and rules that are not stored. A request with a `call_id` is about a real
//! call, and goes to `recorded.rs`.

use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Outcome};
use tandem_api_calls::call_to_wire::time;
use tandem_api_calls::hidden_numbers::hides_numbers;
use tandem_dispatch::{
    Attempt, CallNumbers, CallPath, CallPathInput, CallTime, HiddenParty, Invite, PseudonymKey,
    RequestUris, Routed, Routing, RuleLinks, asks_for_privacy, asserted_attributes, entry,
    header_attributes, header_rules, residency, room_name,
};
use tandem_model::{Account, CallId, IdSuffix, PhoneNumber, ReasonCode, Residency, Revision};
use tandem_wire::admin as wire;

use super::numbers::{reading_text, requested_user};
use super::second_leg::FirstLeg;
use super::{ExplainService, from_wire, to_wire};
use crate::call_paths_to_wire::first_links;

/// The project that gets the call of a dry run.
pub(super) struct Target {
    routing: Routing,
    /// `None` if the numbers are still to be read with `routing`.
    numbers: Option<CallNumbers<'static>>,
    /// Whether the trunks of other projects admit the call too, with other credentials.
    is_provisional: bool,
    /// Whether the call would be made now. Only then do today's gateways and quotas apply to it.
    is_present: bool,
}

impl Target {
    fn new(routing: Routing) -> Self {
        Self {
            routing,
            numbers: None,
            is_provisional: false,
            is_present: false,
        }
    }
}

impl ExplainService {
    pub(crate) async fn explain(
        &self,
        context: &Context,
        mut request: wire::ExplainRequest,
    ) -> Outcome<wire::ExplainResponse> {
        // With a PIN or a draft, a reader could guess secrets.
        let tests_secrets = request.pin.is_some() || request.draft.is_some();
        context.caller.check(if tests_secrets {
            Grant::SipAdmin
        } else {
            Grant::SipRead
        })?;
        if !request.call_id.is_empty() {
            return Ok(self.explain_call(context, &request).await?.into());
        }
        let revision = request.revision.map(Revision);
        let routing = self.routing_at(revision).await?;
        let caller = context.caller.clone();
        let draft = request.draft.take();
        let is_present = draft.is_none() && revision.is_none();
        let described = request.clone();
        let mut target = on_blocking_thread(self, move |this| {
            this.target(this.drafted(&routing, draft)?, &described, &caller)
        })
        .await??;
        if let Some(revision) = revision {
            target = self.rewound(target, revision).await?;
        }
        target.is_present = is_present;
        let caller = context.caller.clone();
        on_blocking_thread(self, move |this| {
            Ok(this.dry_run(&target, &request, &caller)?.into())
        })
        .await?
    }

    /// Finds the project as a live call does, if the caller may see all. Other callers stay in `own`, the routing of their
    /// project, so that they learn nothing about the numbers of others.
    pub(super) fn target(
        &self,
        own: Routing,
        request: &wire::ExplainRequest,
        caller: &Caller,
    ) -> Result<Target, ApiError> {
        if !self.covers_all_projects(caller) {
            return Ok(Target::new(own));
        }
        let cluster = self.plane.cluster_routing().with_default_project(&own);
        let uris = RequestUris::from_request_uri(&request.request_uri);
        if !request.account.is_empty() {
            let projects = cluster.catalog().projects();
            let project = uris
                .project(projects)
                .unwrap_or_else(|| projects.of_object(&request.account));
            return Ok(Target::new(cluster.of_project(project)));
        }
        let call = self.described_call(request, None)?;
        let recipient = with_invite(request, &call, |invite| cluster.recipient(invite));
        Ok(Target {
            routing: cluster.of_project(recipient.project),
            numbers: Some(recipient.numbers),
            is_provisional: recipient.is_provisional,
            is_present: false,
        })
    }

    /// Gives another project its trunks and rules of a past revision. Each project has its own history, so the
    /// default project's past leaves the objects of the others as they are now.
    async fn rewound(&self, target: Target, revision: Revision) -> Result<Target, ApiError> {
        let project = target.routing.catalog().project_id();
        if project == self.plane.project() {
            return Ok(target);
        }
        let past = self.plane.of_project(project).catalog_at(revision).await?;
        on_blocking_thread(self, move |_| {
            let present = target.routing.catalog();
            Target::new(
                target
                    .routing
                    .with_catalog(present.assuming(&present.inbound_changes_to(&past))),
            )
        })
        .await
    }

    fn described_call<'a>(
        &self,
        request: &'a wire::ExplainRequest,
        account: Option<&'a Account>,
    ) -> Result<Attempt<'a>, ApiError> {
        let call = Attempt {
            called: &request.to,
            caller: account.map_or(&request.from, |account| account.spec.caller_id()),
            source: from_wire::source("source", &request.source)?,
            pin: from_wire::pin(self.plane.vault(), request.pin.as_deref()),
            authenticated: None,
            is_private: asks_for_privacy(fields(request)),
            account: account.map(|account| &account.id),
        };
        from_wire::number("to", call.called)?;
        from_wire::number("from", call.caller)?;
        Ok(call)
    }

    pub(super) fn dry_run(
        &self,
        target: &Target,
        request: &wire::ExplainRequest,
        caller: &Caller,
    ) -> Result<wire::ExplainResponse, ApiError> {
        let routing = &target.routing;
        let account = account(routing, &request.account)?;
        let call = self.described_call(request, account)?;
        let numbers = target.numbers.clone().unwrap_or_else(|| {
            with_invite(request, &call, |invite| {
                routing.matcher().read_invite(invite).into_owned()
            })
        });
        let reading = reading_text(&call, &numbers);
        let call = numbers.of(&call);
        let at = request.at.map_or_else(tandem_telemetry::now, time);
        let keys = from_wire::keys("keys", &request.keys)?;
        let region = from_wire::region("region", &request.region)?;
        let input = CallPathInput::from_keys(CallTime::At(at), keys)
            .in_region(region.or_else(|| self.nodes.here().region));
        let routed = routing.route(&call, &input, |_| request.authenticated);
        let mut answer = to_wire::explanation(&routed, routing.explain(&call, &routed));
        answer.cause.insert_str(0, &reading);
        answer.cause += project_text(target, &call, &routed);
        if let Some(path) = routed.path().filter(|_| routed.reason().is_none()) {
            answer.links = first_links(&mut RuleLinks::from_path(routing.catalog(), path), at);
        }
        answer.project = self.project_field(routing.catalog().project_id());
        answer.sip_account_id = call.account.map(ToString::to_string).unwrap_or_default();
        // The real pseudonym of a number would confirm a guess at a hidden caller.
        let key = &if hides_numbers(caller) {
            PseudonymKey::new(&[0; 32])
        } else {
            self.plane.vault().pseudonym_key()
        };
        add_participant(&mut answer, routing, &routed, &call, account, request, key);
        let rule = routed.last_rule().filter(|_| routed.room.is_some());
        let unspoken = rule.and_then(|rule| self.warnings.speech_notice(rule));
        let unheard = rule
            .is_some_and(|rule| self.warnings.lacks_recogniser(rule))
            .then_some(ReasonCode::TranscriptionNotConfigured);
        for reason in unspoken.into_iter().chain(unheard) {
            answer.cause += &format!(" {}", reason.cause());
            reason.remedy().clone_into(&mut answer.remedy);
        }
        let residency = residency::of_decision(&routed.decision, account, routing.catalog())
            .and_then(|first| residency_at_end(first, &routed));
        if let Some(residency) = residency.clone().filter(|_| target.is_present) {
            let first = FirstLeg {
                catalog: routing.catalog(),
                call: &call,
                routed: &routed,
                account,
                residency,
            };
            self.add_admission(&mut answer, &first);
        }
        add_residency(&mut answer, residency);
        Ok(answer)
    }
}

/// Calls `read` with the INVITE that a request describes.
fn with_invite<T>(
    request: &wire::ExplainRequest,
    call: &Attempt<'_>,
    read: impl FnOnce(&Invite<'_>) -> T,
) -> T {
    let fields: Vec<_> = fields(request).collect();
    read(&Invite {
        call: *call,
        requested: &requested_user(&request.request_uri),
        uris: RequestUris::from_request_uri(&request.request_uri),
        fields: &fields,
    })
}

/// A sentence on what else a live call needs to reach the project; empty if its number is enough.
fn project_text(target: &Target, call: &Attempt<'_>, routed: &Routed) -> &'static str {
    let catalog = target.routing.catalog();
    let is_unowned = call.account.is_none()
        && routed
            .trunk()
            .is_some_and(|trunk| trunk.spec.numbers.is_empty())
        && !catalog.has_reserved(&PhoneNumber::new(call.called));
    if target.is_provisional {
        " Other projects list this extension too, so the user in the credentials chooses the project."
    } else if is_unowned && catalog.project().is_some() {
        " The number is not reserved for this project, so the peer must call the project's domain or a Contact that it has registered."
    } else {
        ""
    }
}

fn account<'a>(routing: &'a Routing, name: &str) -> Result<Option<&'a Account>, ApiError> {
    match routing.catalog().accounts().named(name) {
        Some(account) => Ok(Some(account)),
        None if name.is_empty() => Ok(None),
        None => {
            let text =
                format!("account is {name:?}: write the id, user or number of a SIP account");
            Err(ApiError::invalid(text).with("field", "account"))
        }
    }
}

fn fields(request: &wire::ExplainRequest) -> impl Iterator<Item = (&[u8], &[u8])> {
    request
        .headers
        .iter()
        .map(|(name, value)| (name.as_bytes(), value.as_bytes()))
}

/// Narrows the regions of a call to those of the rules at which it continues.
fn residency_at_end(first: Residency, routed: &Routed) -> Option<Residency> {
    match routed.last_rule() {
        Some(rule) => first.intersection(&rule.residency()),
        None => Some(first),
    }
}

/// Adds the regions of the call. A dry run has no gateway, so it only refuses a call that every gateway would refuse.
fn add_residency(answer: &mut wire::ExplainResponse, residency: Option<Residency>) {
    let Some(residency) = residency else {
        let reason = ReasonCode::OutsideRegions;
        reason.code().clone_into(&mut answer.verdict);
        reason.code().clone_into(&mut answer.reason);
        answer.status = 503;
        "The regions of the trunk and of the rule have none in common."
            .clone_into(&mut answer.cause);
        "Add a region of the trunk to the rule's regions.".clone_into(&mut answer.remedy);
        return;
    };
    if residency.is_restricted() {
        answer.cause += &format!(" Gateways outside {residency} refuse the call with 503.");
    }
    answer.residency = residency.names();
}

fn add_participant(
    answer: &mut wire::ExplainResponse,
    routing: &Routing,
    routed: &Routed,
    call: &Attempt<'_>,
    account: Option<&Account>,
    request: &wire::ExplainRequest,
    key: &PseudonymKey,
) {
    // A dry run has no call, so the id and the random part of names are only examples.
    let id = CallId::from_random(rand::random());
    let suffix = IdSuffix::from_random(rand::random());
    let Some(rule) = routed.last_rule().filter(|_| routed.room.is_some()) else {
        return;
    };
    let Ok(mut entry) = entry(rule, routed.trunk(), call, "", &id, suffix, key) else {
        return;
    };
    if let Some(account) = account {
        entry.present_account(account, rule, call);
    }
    let is_hidden = call.is_private || rule.spec.hide_phone_number;
    // Headers that reveal a hidden number must not become attributes, as in a live call.
    let hidden = is_hidden.then(|| HiddenParty::new(call.caller, fields(request)));
    let shown = || {
        fields(request).filter(|(name, value)| {
            !hidden
                .as_ref()
                .is_some_and(|party| party.is_shown_by(name, value))
        })
    };
    // A live call keeps the attributes that its earlier rules have mapped.
    let from_headers = routed
        .path()
        .into_iter()
        .flat_map(CallPath::rules)
        .flat_map(|rule| header_attributes(shown, header_rules(routed.trunk(), rule).as_deref()));
    let without_trunk = routing.matcher().calls_without_trunk();
    let asserted = asserted_attributes(
        fields(request),
        call,
        routed.trunk(),
        without_trunk,
        is_hidden,
    );
    let attributes = entry
        .attributes
        .into_iter()
        .chain(from_headers)
        .chain(asserted);
    answer.attributes = attributes
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    // The call may have kept the room of an earlier rule.
    let room = routed
        .path()
        .and_then(CallPath::room_rule)
        .and_then(|rule| room_name(rule, call, suffix).ok())
        .unwrap_or(entry.room);
    room.as_str().clone_into(&mut answer.room_name);
    answer.participant_identity = entry.identity.into();
}
