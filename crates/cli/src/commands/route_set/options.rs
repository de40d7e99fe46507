//! The options that describe a route set, and their effect on one.

use std::time::Duration;

use clap::Args;
use tandem_wire::admin::{PrefixRoute, RouteSet, RouteTarget};
use tandem_wire::well_known;

use crate::CliError;
use crate::age::parse_duration;
use crate::client::Connection;
use crate::input::joined_or_empty;
use crate::names::Named;

/// Options of `route-set create` and `route-set update`.
#[derive(Debug, Args)]
pub struct RouteSetOptions {
    /// An outbound trunk or route set, by name or id; without a prefix it joins the default route. The lowest priority is tried first. Repeatable
    #[arg(long = "target", value_name = "TRUNK[,prefix=+49][,priority=0][,weight=1]", value_parser = TargetOption::parse)]
    targets: Vec<TargetOption>,
    /// How long a trunk may stay silent before the next one is tried, such as 4s
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    attempt_timeout: Option<Duration>,
    /// Statuses after which the next trunk is tried, separated by commas; "" restores 402,403,408,5xx
    #[arg(long, value_name = "STATUSES", value_parser = joined_or_empty)]
    failover_statuses: Option<String>,
    /// Whether the next trunk is also tried after early media
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    failover_after_early_media: Option<bool>,
    /// Free text for programs
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
}

/// The value of `--target` or `--remove`.
#[derive(Clone, Default, Debug)]
pub(super) struct TargetOption {
    trunk: String,
    prefix: Option<String>,
    priority: Option<u32>,
    weight: Option<u32>,
}

impl RouteSetOptions {
    /// Changes the settings that the options name.
    pub(super) fn apply_to(
        &self,
        set: &mut RouteSet,
        connection: &Connection,
    ) -> Result<(), CliError> {
        for target in &self.targets {
            target.resolved(connection)?.put_into(set);
        }
        if let Some(timeout) = self.attempt_timeout {
            set.attempt_timeout = Some(well_known::Duration {
                seconds: i64::try_from(timeout.as_secs()).unwrap_or(i64::MAX),
                nanos: timeout.subsec_nanos().cast_signed(),
            });
        }
        if let Some(statuses) = &self.failover_statuses {
            let statuses = statuses.split_terminator(',');
            set.failover_statuses = statuses.map(|one| one.trim().to_owned()).collect();
        }
        if let Some(is_allowed) = self.failover_after_early_media {
            set.failover_after_early_media = is_allowed;
        }
        if let Some(metadata) = &self.metadata {
            set.metadata.clone_from(metadata);
        }
        Ok(())
    }
}

impl TargetOption {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let mut parts = text.split(',');
        let mut target = Self {
            trunk: parts.next().unwrap_or_default().to_owned(),
            ..Self::default()
        };
        for part in parts {
            let number = |value: &str| {
                value
                    .parse()
                    .map_err(|_| format!("write a whole number in {part:?}"))
            };
            match part.split_once('=') {
                Some(("prefix", "default")) => target.prefix = Some(String::new()),
                Some(("prefix", value)) => target.prefix = Some(value.to_owned()),
                Some(("priority", value)) => target.priority = Some(number(value)?),
                Some(("weight", value)) => target.weight = Some(number(value)?),
                Some(_) | None => {
                    return Err(format!(
                        "{part:?} is unknown: write prefix=, priority= or weight=, and one option for each trunk"
                    ));
                }
            }
        }
        Ok(target)
    }

    /// A copy with the trunk's id in place of its name.
    pub(super) fn resolved(&self, connection: &Connection) -> Result<Self, CliError> {
        Ok(Self {
            trunk: Named::OUTBOUND_TARGET.id(connection, &self.trunk.clone().into())?,
            ..self.clone()
        })
    }

    /// Adds the target to its route. A target that is already there keeps the values that the option leaves out.
    fn put_into(self, set: &mut RouteSet) {
        let prefix = self.prefix.unwrap_or_default();
        let route = find_or_add(&mut set.routes, |route| route.prefix == prefix);
        route.prefix = prefix;
        let target: &mut RouteTarget =
            find_or_add(&mut route.targets, |target| target.trunk_id == self.trunk);
        target.trunk_id = self.trunk;
        target.priority = self.priority.unwrap_or(target.priority);
        target.weight = self.weight.or(target.weight);
    }

    /// Removes the target, and the routes that have no other.
    pub(super) fn remove_from(&self, set: &mut RouteSet) -> Result<(), CliError> {
        let before = set.routes.clone();
        let is_meant =
            |route: &&mut PrefixRoute| self.prefix.as_ref().is_none_or(|own| *own == route.prefix);
        for route in set.routes.iter_mut().filter(is_meant) {
            route.targets.retain(|target| target.trunk_id != self.trunk);
        }
        if set.routes == before {
            let cause = format!("the set has no such target: {}", self.trunk);
            return Err(CliError::new(
                cause,
                "see its targets with `tandem route-set get`",
            ));
        }
        set.routes.retain(|route| !route.targets.is_empty());
        Ok(())
    }
}

fn find_or_add<T: Default>(items: &mut Vec<T>, is_wanted: impl Fn(&T) -> bool) -> &mut T {
    let index = items.iter().position(is_wanted).unwrap_or(items.len());
    if index == items.len() {
        items.push(T::default());
    }
    &mut items[index]
}
