//! Finds the project whose trunk has an inbound call. The first of these that applies decides:
//!
//! 1. The call names a project, by its domain or by the Contact that its trunk has registered.
//! 2. A phone of the default project calls.
//! 3. A project owns the called number: the one in a header field that the operator's trunk names, in the Request-URI, or in To.
//! 4. A trunk lists the called extension, and admits the source and the credentials.
//! 5. The default project takes the call.
//! 6. A project owns the number in a header field that its own trunk names.
//!
//! The default project rejects all other calls. A source address alone never chooses a project, because a project can list any.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use tandem_catalog::{ProjectCatalog, Projects};
use tandem_model::{InboundTrunk, PhoneNumber, ProjectId, Timestamp, normalize};

use super::ClusterRouting;
use crate::formats::{NumberHeaders, read_in_format, reads_header};
use crate::{Attempt, Invite, Matcher, Refusal, Verdict};

/// The result of a search; see [`Recipient`](super::Recipient).
#[derive(Default)]
pub(super) struct Choice {
    pub(super) project: ProjectId,
    pub(super) is_provisional: bool,
}

impl From<ProjectId> for Choice {
    fn from(project: ProjectId) -> Self {
        Self {
            project,
            is_provisional: false,
        }
    }
}

/// The answer of one project's matcher for one called number.
struct Claim<'a> {
    project: ProjectId,
    /// The called number as the project reads it.
    number: PhoneNumber,
    admission: Result<Option<&'a InboundTrunk>, Refusal>,
}

impl<'a> Claim<'a> {
    fn trunk(&self) -> Option<&'a InboundTrunk> {
        self.admission.ok().flatten()
    }

    /// Whether the trunk that admits the call lists its number.
    fn is_listed(&self) -> bool {
        self.trunk()
            .is_some_and(|trunk| !trunk.spec.numbers.is_empty())
    }

    /// The user whose password the trunk requires.
    fn digest_user(&self) -> Option<&'a [u8]> {
        let auth = &self.trunk()?.spec.auth;
        auth.password.is_some().then_some(auth.username.as_bytes())
    }
}

/// Orders projects that read the same digits as different numbers of their own. The greatest wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// A trunk admits the call, and its number is assigned or fits its numbering plan. Most national numbers do not fit if a
    /// project lists them as international ones.
    admits_real_number: bool,
    is_assigned_by_operator: bool,
    admits_call: bool,
    /// So a project cannot take calls from its equal by changing a trunk.
    unchanged_since: Reverse<Option<Timestamp>>,
}

/// The search for one call.
pub(super) struct ProjectSearch<'a> {
    routing: &'a ClusterRouting,
    projects: &'a Projects,
    default: &'a Matcher,
    invite: &'a Invite<'a>,
}

impl<'a> ProjectSearch<'a> {
    pub(super) fn new(routing: &'a ClusterRouting, invite: &'a Invite<'a>) -> Self {
        Self {
            routing,
            projects: routing.catalog().projects(),
            default: routing.default.matcher(),
            invite,
        }
    }

    pub(super) fn choose(&self) -> Choice {
        if self.projects.is_empty() || self.invite.call.account.is_some() {
            return Choice::default();
        }
        self.by_name()
            .or_else(|| self.is_from_default_phone().then_some(ProjectId::DEFAULT))
            .or_else(|| self.by_operators_header())
            .or_else(|| self.by_number())
            .map(Choice::from)
            .or_else(|| self.by_extension(self.new_target()?))
            .or_else(|| self.by_extension(self.invite.call.called))
            .or_else(|| self.by_own_header().map(Choice::from))
            .unwrap_or_default()
    }

    /// The user of the Request-URI, if it differs from that of To.
    fn new_target(&self) -> Option<&'a str> {
        let requested = self.invite.requested;
        (!requested.is_empty() && requested != self.invite.call.called).then_some(requested)
    }

    fn by_name(&self) -> Option<ProjectId> {
        let uris = &self.invite.uris;
        let named = uris.project(self.projects)?;
        // A forwarded call still has the domain of its first target in To.
        let forwarded_to = self
            .new_target()
            .filter(|_| uris.only_to_names_project(self.projects))
            .and_then(|target| self.owner(target));
        Some(forwarded_to.map_or(named, |owner| owner.project))
    }

    /// Such a phone may dial the number of another project, which is a call to the outside. If its user is a public number, a
    /// lent carrier sends that call back with the same From.
    fn is_from_default_phone(&self) -> bool {
        let call = self.invite.call;
        let is_from_lent_carrier = || {
            let trunk = self.owner(call.called).and_then(|owner| owner.trunk());
            trunk.is_some_and(|trunk| {
                self.is_operators(trunk) && !trunk.spec.allowed_addresses.is_empty()
            })
        };
        self.default.accounts().by_user(call.caller).is_some()
            && (PhoneNumber::new(call.caller).is_extension() || !is_from_lent_carrier())
    }

    fn is_operators(&self, trunk: &InboundTrunk) -> bool {
        self.routing
            .default
            .catalog()
            .inbound_trunk(&trunk.id)
            .is_some()
    }

    fn by_number(&self) -> Option<ProjectId> {
        let of_to = self.owner(self.invite.call.called);
        let Some(target) = self.new_target() else {
            return of_to.map(|owner| owner.project);
        };
        // A carrier at which the operator registers has the same Request-URI for the numbers of all projects.
        if self.routing.default.catalog().registers_as(target) {
            return Some(of_to.map_or(ProjectId::DEFAULT, |owner| owner.project));
        }
        // Some registrars drop the parameter that names the project, and another project may have listed the registered user.
        let is_contact = of_to
            .as_ref()
            .is_some_and(|owner| self.catalog(owner).registers_as(target));
        self.owner(target)
            .filter(|owner| !is_contact || self.is_assigned_by_operator(owner))
            .or(of_to)
            .map(|owner| owner.project)
    }

    fn by_operators_header(&self) -> Option<ProjectId> {
        self.by_header(self.default.number_headers(), |trunk| {
            self.is_operators(trunk)
        })
    }

    /// This comes last, or a project could name `From` or `Diversion`, and take the calls that its numbers make to others.
    fn by_own_header(&self) -> Option<ProjectId> {
        let project = self.by_header(&self.routing.number_headers, |_| true)?;
        let numbers = self.default.read_invite(self.invite);
        let verdict = self
            .default
            .evaluate(&numbers.of(&self.invite.call))
            .verdict;
        matches!(verdict, Verdict::Refuse(_)).then_some(project)
    }

    fn by_header(
        &self,
        names: &NumberHeaders,
        counts: impl Fn(&InboundTrunk) -> bool,
    ) -> Option<ProjectId> {
        let claims =
            names
                .numbers_in(self.invite.fields)
                .into_iter()
                .filter_map(|(name, called)| {
                    let owner = self.owner(&called)?;
                    let trunk = owner.trunk()?;
                    (reads_header(trunk, &name) && counts(trunk)).then_some(owner)
                });
        self.best(claims).map(|owner| owner.project)
    }

    /// The catalog ensures that several trunks admit a source only if they require different users.
    fn by_extension(&self, called: &str) -> Option<Choice> {
        let (mut admitting, others): (Vec<_>, Vec<_>) = self
            .projects
            .with_extension(called)
            .into_iter()
            .chain([ProjectId::DEFAULT])
            .map(|project| self.claim(project, called))
            // The catalog compares extensions as they are listed, so a trunk that reads another number has no claim.
            .filter(|claim| claim.number.normalized() == normalize(called))
            .partition(Claim::is_listed);
        let users = self.invite.digest_users();
        if admitting.len() > 1 && !users.is_empty() {
            admitting.retain(|claim| {
                users
                    .iter()
                    .any(|user| claim.digest_user() == Some(user.as_slice()))
            });
        }
        let Some(first) = admitting.first() else {
            return others
                .iter()
                .find(|claim| self.bars_caller(claim))
                .map(|claim| Choice::from(claim.project));
        };
        Some(Choice {
            project: first.project,
            is_provisional: admitting.len() > 1 && users.is_empty(),
        })
    }

    /// Whether a project has a trunk for the source and the number of a call, but rejects its caller. A call from any other
    /// source may be meant for another project's extension, so only the operator may see its record.
    fn bars_caller(&self, claim: &Claim<'_>) -> bool {
        matches!(claim.admission, Err(Refusal::CallerNotAllowed))
            && self
                .catalog(claim)
                .inbound_trunks_of_number(&claim.number)
                .flat_map(|trunk| &trunk.spec.allowed_addresses)
                .any(|address| address.contains(self.invite.call.source))
    }

    /// The project that owns a called number, as its own trunks read that number.
    fn owner(&self, called: &str) -> Option<Claim<'a>> {
        let plain = normalize(called);
        let readings: BTreeSet<_> = [&self.routing.formats, self.default.formats()]
            .into_iter()
            .flat_map(|formats| formats.applicable_to(&[called]))
            .map(|format| read_in_format(called, format))
            // Otherwise a project could take an extension by calling its first digit an international prefix.
            .filter(|reading| !PhoneNumber::new(reading).is_extension())
            .chain([plain.clone()])
            .collect();
        let claims = readings.into_iter().filter_map(|reading| {
            let claim = self.claim(self.projects.of_number(&reading)?, called);
            // The format of another project must not bring a call to this one.
            (reading == plain || reading == claim.number.as_str()).then_some(claim)
        });
        self.best(claims.chain(self.default_as_owner(called)))
    }

    fn default_as_owner(&self, called: &str) -> Option<Claim<'a>> {
        let claim = self.claim(ProjectId::DEFAULT, called);
        let is_listed = claim.is_listed()
            || self
                .routing
                .default
                .catalog()
                .inbound_trunks_of_number(&claim.number)
                .next()
                .is_some();
        // A lent trunk may list the numbers of the projects that borrow it.
        let is_owner = is_listed
            && !claim.number.is_extension()
            && self.projects.of_number(claim.number.as_str()).is_none();
        is_owner.then_some(claim)
    }

    fn claim(&self, project: ProjectId, called: &str) -> Claim<'a> {
        let matcher = self.routing.matcher(project);
        let call = Attempt {
            called,
            ..self.invite.call
        };
        let numbers = matcher.compared_numbers(&call);
        Claim {
            project,
            number: PhoneNumber::new(&numbers.called),
            admission: matcher.trunk_of(&numbers, call.source),
        }
    }

    /// Nearly all calls have one claim, and so need no rank.
    fn best(&self, claims: impl Iterator<Item = Claim<'a>>) -> Option<Claim<'a>> {
        claims.max_by(|one, other| self.rank(one).cmp(&self.rank(other)))
    }

    fn is_assigned_by_operator(&self, claim: &Claim<'_>) -> bool {
        claim.project.is_default() || self.catalog(claim).has_reserved(&claim.number)
    }

    fn catalog(&self, claim: &Claim<'_>) -> &'a ProjectCatalog {
        self.routing.matcher(claim.project).catalog()
    }

    fn rank(&self, claim: &Claim<'_>) -> Rank {
        let admits_call = claim.trunk().is_some();
        let is_assigned_by_operator = self.is_assigned_by_operator(claim);
        Rank {
            admits_real_number: admits_call
                && (is_assigned_by_operator || claim.number.fits_numbering_plan()),
            is_assigned_by_operator,
            admits_call,
            unchanged_since: Reverse(claim.trunk().map(|trunk| trunk.stamps.updated_at)),
        }
    }
}
