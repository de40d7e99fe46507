//! Twilio's subaccounts and their usage records. A subaccount is a project, and its SID is the project's first key.

use jiff::ToSpan as _;
use jiff::civil::Date;
use serde_json::{Value, json};
use tandem_api_base::context::Context;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{ApiError, Code};
use tandem_api_calls::{ProjectService, today};
use tandem_model::{ApiKeyId, ProjectState, Timestamp, parse_day};
use tandem_twiml::rfc2822;
use tandem_wire::admin as wire;

use crate::form::{Form, wrong};
use crate::page::Paging;

/// The categories of usage, and whether each counts inbound and outbound calls.
const CATEGORIES: [(&str, bool, bool); 3] = [
    ("calls", true, true),
    ("calls-inbound", true, false),
    ("calls-outbound", false, true),
];
const DATE_REMEDY: &str = "write a day, such as 2026-11-30";
/// Twilio's default period is all time.
const FIRST_DAY: Date = Date::constant(1970, 1, 1);

pub(crate) struct Accounts {
    projects: ProjectService,
}

impl Accounts {
    pub(crate) fn new(projects: ProjectService) -> Self {
        Self { projects }
    }

    pub(crate) async fn create(
        &self,
        context: &Context,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        let settings = wire::ProjectSettings {
            name: form.take("FriendlyName"),
            ..wire::ProjectSettings::default()
        };
        let request = wire::CreateProjectRequest {
            settings: Some(settings),
            twilio_form: true,
        };
        let created = self
            .projects
            .create_project(context, request)
            .await?
            .message;
        let mut account = account(context, &created.project.unwrap_or_default());
        account["auth_token"] = created.secret.into();
        Ok(account)
    }

    /// Every key is its own account. Integrations fetch that to test their credentials.
    pub(crate) async fn fetch(&self, context: &Context, sid: &str) -> Result<Value, ApiError> {
        let is_own = sid == context.caller.key();
        let mut project = if is_own && ApiKeyId::project_of(sid).is_default() {
            wire::Project {
                name: project_of(sid),
                state: ProjectState::Active.name().to_owned(),
                ..wire::Project::default()
            }
        } else {
            let request = wire::GetProjectRequest {
                id: project_of(sid),
            };
            self.projects.get_project(context, request).await?.message
        };
        if is_own {
            sid.clone_into(&mut project.first_key);
        }
        Ok(account(context, &project))
    }

    pub(crate) async fn update(
        &self,
        context: &Context,
        sid: &str,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        let settings = wire::ProjectSettings {
            name: form.take("FriendlyName"),
            state: take_status(form)?,
            ..wire::ProjectSettings::default()
        };
        let request = wire::UpdateProjectRequest {
            id: project_of(sid),
            settings: Some(settings),
        };
        Ok(account(
            context,
            &self
                .projects
                .update_project(context, request)
                .await?
                .message,
        ))
    }

    /// The subaccounts, without the main account.
    pub(crate) async fn list(
        &self,
        context: &Context,
        paging: &Paging,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        let name = form.take("FriendlyName");
        let state = take_status(form)?;
        let mut projects = Vec::new();
        let mut request = wire::ListProjectsRequest::default();
        loop {
            let page = self
                .projects
                .list_projects(context, request.clone())
                .await?
                .message;
            projects.extend(page.items);
            request.page_token = page.next_page_token;
            if request.page_token.is_empty() {
                break;
            }
        }
        projects.retain(|project| name.as_ref().is_none_or(|name| *name == project.name));
        projects.retain(|project| state.as_ref().is_none_or(|state| *state == project.state));
        paging.cut_sorted(
            "accounts",
            projects.iter(),
            |project| project.id.clone(),
            |project| account(context, project),
        )
    }

    /// The usage of the request's project alone: that of the default project does not include the others.
    pub(crate) async fn usage(
        &self,
        context: &Context,
        sid: &str,
        paging: &Paging,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        let date = |text: &str| parse_day(text).filter(|_| text.len() == "2026-11-30".len());
        let start = form
            .take_with("StartDate", date, DATE_REMEDY)?
            .unwrap_or(FIRST_DAY);
        let end = form
            .take_with("EndDate", date, DATE_REMEDY)?
            .unwrap_or_else(today);
        let is_known = |text: &str| {
            CATEGORIES
                .iter()
                .map(|category| category.0)
                .find(|name| *name == text)
        };
        let wanted = form.take_with(
            "Category",
            is_known,
            "write calls, calls-inbound or calls-outbound",
        )?;
        if form.take_flag("IncludeSubaccounts")? == Some(true) && context.project().is_default() {
            return Err(wrong(
                "IncludeSubaccounts",
                "true",
                "write false, and ask for the usage of each subaccount",
            ));
        }
        let usage = self
            .projects
            .usage(context, "", start..end.saturating_add(1.day()))
            .await?;
        // A record has no field for this, and nobody must bill by figures that are too low.
        if let Some(problem) = usage.problems.first() {
            return Err(ApiError::new(
                Code::Unavailable,
                format!("the usage is incomplete: {problem}"),
            ));
        }
        let record = |(category, has_inbound, has_outbound)| {
            let parts = [
                usage.inbound.filter(|_| has_inbound),
                usage.outbound.filter(|_| has_outbound),
            ];
            let sum = |field: fn(&wire::DirectionUsage) -> u64| {
                parts.iter().flatten().map(field).sum::<u64>().to_string()
            };
            json!({
                "account_sid": sid,
                "category": category,
                "count": sum(|part| part.calls),
                "count_unit": "calls",
                "usage": sum(|part| part.minutes),
                "usage_unit": "minutes",
                "price": null,
                "price_unit": null,
                "start_date": start.to_string(),
                "end_date": end.to_string(),
                "as_of": rfc3339(Some(tandem_telemetry::now())),
            })
        };
        let categories = CATEGORIES
            .into_iter()
            .filter(|category| wanted.is_none_or(|wanted| wanted == category.0));
        paging.cut_sorted(
            "usage_records",
            categories,
            |category| category.0.to_owned(),
            |category| record(*category),
        )
    }
}

fn project_of(sid: &str) -> String {
    ApiKeyId::project_of(sid).to_string()
}

fn take_status(form: &mut Form) -> Result<Option<String>, ApiError> {
    let state = form.take_with(
        "Status",
        ProjectState::of_name,
        "write active, suspended or closed",
    )?;
    Ok(state.map(|state| state.name().to_owned()))
}

fn account(context: &Context, project: &wire::Project) -> Value {
    let date = |seconds: i64| {
        rfc2822(Timestamp {
            unix_nanos: seconds.unsigned_abs().saturating_mul(1_000_000_000),
        })
    };
    let sid = &project.first_key;
    json!({
        "sid": sid,
        "auth_token": null,
        "friendly_name": project.name,
        "owner_account_sid": context.project().is_default().then(|| context.caller.key()),
        "status": project.state,
        "type": "Full",
        "date_created": project.created_at.map(|at| date(at.seconds)),
        "date_updated": project.updated_at.map(|at| date(at.seconds)),
        "uri": format!("/2010-04-01/Accounts/{sid}.json"),
        "subresource_uris": {},
    })
}
