//! The usage of trunks, API keys and accounts: their calls and talk time today and their live calls, beside their
//! quotas.

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::keys::LimitsByKey;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::projects::read_scope;
use tandem_api_base::{Answer, Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_model::{Account, ProjectScope, ProjectState, Quota, UsageLimits};
use tandem_settings::write_limits;
use tandem_usage::{Budget, QuotaOwner, Totals, Usage};
use tandem_wire::admin as wire;

/// The order of the list.
const KINDS: [&str; 4] = ["project", "key", "trunk", "account"];

/// The method `ListUsage`.
#[derive(Clone)]
pub(crate) struct UsageService {
    plane: ControlPlane,
    usage: Arc<Usage>,
    key_limits: LimitsByKey,
}

impl UsageService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            usage: handles.usage.clone(),
            key_limits: handles.key_limits.clone(),
        }
    }

    pub(crate) async fn list_usage(
        &self,
        context: &Context,
        request: wire::ListUsageRequest,
    ) -> Outcome<wire::ListUsageResponse> {
        context.caller.check(Grant::SipRead)?;
        let scope = read_scope(&context.caller, request.all_projects)?;
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        let missing = self.usage.refresh().await;
        context.missing_nodes.add(missing);
        let catalog = self.plane.catalog();
        let inbound = catalog
            .inbound_trunks()
            .map(|trunk| (&trunk.id, &trunk.spec.options));
        let outbound = catalog
            .outbound_trunks()
            .map(|trunk| (&trunk.id, &trunk.spec.options));
        let trunks = inbound.chain(outbound).filter_map(|(id, options)| {
            let limits = options.as_ref()?.limits.if_set()?;
            Some(self.usage_of(&QuotaOwner::Trunk(id.clone()), limits))
        });
        let keys = self
            .key_limits
            .all(self.plane.project())
            .into_iter()
            .map(|(key, limits)| {
                self.usage_of(&QuotaOwner::Key(key.as_str().into()), &limits.usage)
            });
        let accounts = catalog
            .accounts()
            .iter()
            .filter_map(|account| self.usage_of_account(account));
        let customers = self.plane.customers();
        let open = customers.iter().filter(|project| {
            scope == ProjectScope::All && project.spec.state != ProjectState::Closed
        });
        let projects = catalog
            .project()
            .into_iter()
            .chain(open)
            .map(|project| Budget::of_project(project))
            .map(|budget| {
                self.usage_of(
                    &budget.owner,
                    &UsageLimits {
                        quota: budget.quota,
                        ..UsageLimits::default()
                    },
                )
            });
        let page = paging.select(
            projects.chain(keys).chain(trunks).chain(accounts),
            |usage| {
                let rank = KINDS.iter().position(|kind| *kind == usage.kind);
                (rank, usage.id.clone())
            },
        );
        let message = wire::ListUsageResponse {
            items: page.items,
            next_page_token: page.next_token,
            unreachable_nodes: context.missing_nodes.count(),
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    /// `None` for an account that has neither limits of its own nor outside calls today. There may be 100,000 such
    /// accounts, which would swamp the list.
    fn usage_of_account(&self, account: &Account) -> Option<wire::Usage> {
        let options = account.spec.options();
        let quota_owner = QuotaOwner::Account(account.id.clone());
        if options.quota == Quota::default() && self.usage.totals(&quota_owner) == Totals::default()
        {
            return None;
        }
        let limits = UsageLimits {
            destinations: options.allowed_destinations.clone(),
            quota: options.effective_quota(),
        };
        Some(self.usage_of(&quota_owner, &limits))
    }

    fn usage_of(&self, quota_owner: &QuotaOwner, limits: &UsageLimits) -> wire::Usage {
        let usage = &self.usage;
        let (kind, id, known_destinations) = match quota_owner {
            QuotaOwner::Project(id) => ("project", id.to_string(), Vec::new()),
            QuotaOwner::Trunk(id) => ("trunk", id.to_string(), Vec::new()),
            QuotaOwner::Key(key) => ("key", key.to_string(), usage.destinations_of(quota_owner)),
            QuotaOwner::Account(id) => (
                "account",
                id.to_string(),
                usage.destinations_of(quota_owner),
            ),
        };
        let totals = usage.totals(quota_owner);
        let capped = |count| u32::try_from(count).unwrap_or(u32::MAX);
        wire::Usage {
            kind: kind.to_owned(),
            id,
            limits: write_limits(limits),
            calls_today: capped(totals.calls),
            seconds_today: capped(totals.talk_ms / 1_000),
            calls_now: capped(totals.live),
            known_destinations,
        }
    }
}
