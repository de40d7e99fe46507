//! Remembers how far records were deleted for lack of space, so that a search which reaches that far can say so.

use std::collections::BTreeMap;

use tandem_model::{CallId, ProjectScope, Timestamp};

use crate::StoreError;
use crate::sql::{Row, Sql, Value};

const PUT: &str = "INSERT INTO evictions VALUES ($1, $2) ON CONFLICT (project) DO UPDATE \
    SET started_ns = excluded.started_ns WHERE excluded.started_ns > evictions.started_ns";

/// Call it in the transaction that has deleted these rows of `calls`.
pub(super) fn note(sql: &mut dyn Sql, deleted: &[Row]) -> Result<(), StoreError> {
    let mut latest_by_project = BTreeMap::<_, u64>::new();
    for row in deleted {
        let project = CallId::project_of(row.text("call_id"));
        let latest = latest_by_project.entry(project).or_default();
        *latest = row.number("started_ns").max(*latest);
    }
    let lists: Vec<_> = latest_by_project
        .into_iter()
        .map(|(project, latest)| vec![Value::Text(project.to_field()), latest.into()])
        .collect();
    sql.execute_each(PUT, &lists).map(drop)
}

/// The latest start among the evicted records of these projects; `None` if they have lost none.
pub(crate) fn evicted_until(
    sql: &mut dyn Sql,
    projects: ProjectScope,
) -> Result<Option<Timestamp>, StoreError> {
    let select = "SELECT started_ns FROM evictions";
    let latest = match projects {
        ProjectScope::All => sql.number(&format!("{select} ORDER BY 1 DESC LIMIT 1"), &[]),
        ProjectScope::One(project) => sql.number(
            &format!("{select} WHERE project = $1"),
            &[Value::Text(project.to_field())],
        ),
    };
    Ok(latest?.map(|unix_nanos| Timestamp { unix_nanos }))
}
