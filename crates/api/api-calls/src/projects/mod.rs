//! The methods with which the operator manages projects, and with which a project reads its own limits and usage.

pub(crate) mod from_wire;
pub(crate) mod to_wire;
mod usage;

use std::ops::Range;
use std::sync::Arc;

use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::Offset;
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::projects::check_default;
use tandem_api_base::rooms::check_own_rooms;
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome, project_name};
use tandem_call_store::{CallStore, Period};
use tandem_catalog::{Command, ProjectCommand};
use tandem_control_plane::{ControlPlane, Receipt, StoredKeys};
use tandem_model::{ApiKeyForm, Project, ProjectId, Role};
use tandem_rooms::Cluster;
use tandem_wire::admin as wire;

use self::usage::UsageReader;

const MONTH_FORMAT: &str = "%Y-%m";
const NANOS_PER_SECOND: u64 = 1_000_000_000;

/// Serves the methods for projects, also for Twilio's subaccounts.
pub struct ProjectService {
    plane: ControlPlane,
    commands: Commands,
    rooms: Cluster,
    usage: UsageReader,
}

impl ProjectService {
    /// `store` has this node's statistics.
    #[must_use]
    pub fn new(handles: &Handles, store: CallStore) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            rooms: handles.rooms.clone(),
            usage: UsageReader::new(handles, store),
        }
    }

    /// Creates a project with its first key.
    ///
    /// # Errors
    /// `already_exists` for the repeat of a recorded request, unless its idempotency key is secret.
    pub async fn create_project(
        &self,
        context: &Context,
        request: wire::CreateProjectRequest,
    ) -> Outcome<wire::CreateProjectResponse> {
        self.check_operator(context)?;
        // An external server has one namespace of rooms.
        check_own_rooms(&self.rooms)?;
        let form = if request.twilio_form {
            ApiKeyForm::Twilio
        } else {
            ApiKeyForm::LiveKit
        };
        let operator = self.commands.catalog_before(context).await?;
        let settings = from_wire::update(request.settings.unwrap_or_default(), &operator)?;
        let drawn = StoredKeys::new_secret(form);
        let sealed = self.plane.vault().seal_api_secret(&drawn, Role::Editor);
        let receipt = self
            .execute(
                context,
                ProjectCommand::Create(Box::new(settings), sealed, form),
            )
            .await?;
        let project = recorded(&receipt).ok_or_else(ApiError::unknown_project)?;
        let keys = self.plane.stored_keys();
        let key = keys
            .get(project.first_key.as_str())
            .and_then(|key| keys.open(&key));
        // A retry between nodes is recorded once too, and gets the secret of its first attempt.
        let key = key.filter(|key| !context.may_be_replayed() || key.secret() == drawn);
        let message = wire::CreateProjectResponse {
            secret: key
                .ok_or_else(|| secret_not_shown(project.id))?
                .secret()
                .to_owned(),
            project: Some(to_wire::project(project)),
        };
        Ok(Answer::at(receipt.revision, message))
    }

    /// Changes a project's settings or its state.
    ///
    /// # Errors
    /// `permission_denied` unless the operator asks, so that no project raises its own limits.
    pub async fn update_project(
        &self,
        context: &Context,
        request: wire::UpdateProjectRequest,
    ) -> Outcome<wire::Project> {
        self.check_operator(context)?;
        let id = self.id_to_change(context, &request.id).await?;
        let operator = self.commands.catalog_before(context).await?;
        let update = from_wire::update(request.settings.unwrap_or_default(), &operator)?;
        let receipt = self
            .execute(context, ProjectCommand::Update(id, Box::new(update)))
            .await?;
        let project = recorded(&receipt).cloned().or_else(|| self.visible(id));
        Ok(Answer::at(
            receipt.revision,
            to_wire::project(&*project.ok_or_else(ApiError::unknown_project)?),
        ))
    }

    /// Adds and removes reserved numbers.
    ///
    /// # Errors
    /// As [`Self::update_project`].
    pub async fn update_project_numbers(
        &self,
        context: &Context,
        request: wire::ProjectNumbers,
    ) -> Outcome<wire::UpdateProjectNumbersResponse> {
        self.check_operator(context)?;
        let id = self.id_to_change(context, &request.project).await?;
        let update = from_wire::numbers_update(&request)?;
        let receipt = self
            .execute(context, ProjectCommand::Update(id, Box::new(update)))
            .await?;
        let project = recorded(&receipt).cloned().or_else(|| self.visible(id));
        let count = project
            .ok_or_else(ApiError::unknown_project)?
            .spec
            .numbers
            .len();
        let message = wire::UpdateProjectNumbersResponse {
            id: id.to_string(),
            number_count: u32::try_from(count).unwrap_or(u32::MAX),
        };
        Ok(Answer::at(receipt.revision, message))
    }

    /// `RequireReservations`: sets whether projects may list only the numbers that are reserved for them.
    pub async fn require_reservations(
        &self,
        context: &Context,
        request: wire::RequireReservationsRequest,
    ) -> Outcome<wire::RequireReservationsResponse> {
        check_default(&context.caller)?;
        self.commands.check_operator(&context.caller)?;
        let receipt = self
            .execute(
                context,
                ProjectCommand::RequireReservations(request.required),
            )
            .await?;
        Ok(Answer::at(
            receipt.revision,
            wire::RequireReservationsResponse {},
        ))
    }

    /// Returns a project.
    ///
    /// # Errors
    /// `not_found` also for another project than that of the request, unless that is the default one.
    pub async fn get_project(
        &self,
        context: &Context,
        request: wire::GetProjectRequest,
    ) -> Outcome<wire::Project> {
        context.caller.check(Grant::SipRead)?;
        let project = self
            .visible(self.id_of(&request.id)?)
            .ok_or_else(ApiError::unknown_project)?;
        Ok(Answer::at(
            self.plane.revision(),
            to_wire::project(&project),
        ))
    }

    /// Lists all projects in the default one, and only the own one in any other.
    ///
    /// # Errors
    /// `invalid_argument` for an unknown page token.
    pub async fn list_projects(
        &self,
        context: &Context,
        request: wire::ListProjectsRequest,
    ) -> Outcome<wire::ListProjectsResponse> {
        context.caller.check(Grant::SipRead)?;
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        let catalog = self.plane.catalog();
        let customers = self.plane.customers();
        let text = request.search.trim().to_lowercase();
        // The text may be a name, so it need not be a valid number.
        let number = tandem_model::PhoneNumber::new(&text);
        let is_found = tandem_model::NumberSearch(number.as_str()).matcher();
        let projects = catalog.project().into_iter().chain(customers.iter());
        let projects = projects.filter(|project| {
            project.spec.name.to_lowercase().contains(&text)
                || project.id.to_string().contains(&text)
                || project.spec.numbers.iter().any(&is_found)
        });
        let page = paging.select(
            projects.map(|project| to_wire::project(project)),
            |project| project.id.clone(),
        );
        let message = wire::ListProjectsResponse {
            items: page.items,
            next_page_token: page.next_token,
            reservations_required: self
                .plane
                .cluster_catalog()
                .projects()
                .requires_reservations(),
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    /// `GetProjectUsage`: the usage of one month in UTC, by default the present one.
    pub async fn get_project_usage(
        &self,
        context: &Context,
        request: wire::GetProjectUsageRequest,
    ) -> Outcome<wire::ProjectUsage> {
        let first = from_wire::month(&request.month, today())?;
        let mut usage = self
            .usage(context, &request.id, first..first.saturating_add(1.month()))
            .await?;
        usage.month = first.strftime(MONTH_FORMAT).to_string();
        usage
            .problems
            .extend(self.usage.expiry(unix_seconds(first)));
        Ok(usage.into())
    }

    /// The ended calls of a project that began on these days, in UTC. An empty `id` names the project of the request.
    ///
    /// # Errors
    /// As [`Self::get_project`], and `invalid_argument` for an empty range.
    pub async fn usage(
        &self,
        context: &Context,
        id: &str,
        days: Range<Date>,
    ) -> Result<wire::ProjectUsage, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let id = self.id_of(id)?;
        if id != self.plane.project() && self.visible(id).is_none() {
            return Err(ApiError::unknown_project());
        }
        let now = tandem_telemetry::now().unix_nanos / NANOS_PER_SECOND;
        let period = Period::new(unix_seconds(days.start)..unix_seconds(days.end), 0, now);
        let period = period.map_err(|error| ApiError::invalid(error.to_string()))?;
        let created_at = self.visible(id).map(|project| project.stamps.created_at);
        // Boxed, because it has four requests to all nodes in flight.
        Ok(Box::pin(self.usage.read(id, created_at, period)).await)
    }

    fn check_operator(&self, context: &Context) -> Result<(), ApiError> {
        check_default(&context.caller)?;
        self.commands.check_manages_projects(&context.caller)
    }

    async fn execute(
        &self,
        context: &Context,
        command: ProjectCommand,
    ) -> Result<Receipt, ApiError> {
        self.commands
            .execute(context, Command::Project(command))
            .await
    }

    fn id_of(&self, text: &str) -> Result<ProjectId, ApiError> {
        if text.is_empty() {
            return Ok(self.plane.project());
        }
        let own = self.plane.project();
        let cluster = self.plane.cluster_catalog();
        project_name::resolve(cluster.projects(), text, |id| own.is_default() || id == own)
    }

    /// Like [`Self::id_of`], but the repeat of a write finds the project of its first attempt.
    async fn id_to_change(&self, context: &Context, text: &str) -> Result<ProjectId, ApiError> {
        match self.commands.project_before(context).await? {
            Some(project) if &*project.spec.name == text => Ok(project.id),
            Some(_) | None => self.id_of(text),
        }
    }

    fn visible(&self, id: ProjectId) -> Option<Arc<Project>> {
        let catalog = self.plane.catalog();
        let own = catalog.project().filter(|own| own.id == id);
        own.or(self.plane.customers().get(id)).cloned()
    }
}

fn recorded(receipt: &Receipt) -> Option<&Arc<Project>> {
    receipt.envelope.events.first()?.project()
}

fn secret_not_shown(id: ProjectId) -> ApiError {
    let text = format!(
        "an earlier attempt of this request has created the project {id}, whose secret is not shown again: if you lack it, \
         run `tandem --project {id} key create`"
    );
    ApiError::new(Code::AlreadyExists, text).with("project", id.to_string())
}

/// The date in UTC.
#[must_use]
pub fn today() -> Date {
    Offset::UTC
        .to_datetime(tandem_telemetry::now().instant())
        .date()
}

/// The beginning of a day; 0 before 1970.
fn unix_seconds(day: Date) -> u64 {
    tandem_model::start_of_day(day)
        .as_second()
        .try_into()
        .unwrap_or(0)
}
