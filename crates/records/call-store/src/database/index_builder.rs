//! Builds the index of rooms in PostgreSQL, while all nodes go on writing.
//!
//! A migration cannot do that: it runs in a transaction, where `CREATE INDEX` locks out every writer until it is done.

use std::time::Duration;

use super::Table;
use crate::StoreError;
use crate::sql::{Postgres, Server, Sql};

/// The least and the greatest pause before an attempt. Each is up to twice as long at random, so that nodes which start
/// together do not meet.
const MIN_PAUSE: Duration = Duration::from_millis(250);
const MAX_PAUSE: Duration = Duration::from_secs(120);
/// The time limit of a look at the server's catalogs.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the node waits for one build. The server goes on after that.
const BUILD_TIMEOUT: Duration = Duration::from_secs(6 * 3_600);

/// Returns when the index is complete, whichever node has built it, or when the node stops.
pub(crate) fn build_room_index(server: &Server) {
    let mut pause = MIN_PAUSE;
    while server.sleep(pause.mul_f64(1.0 + rand::random::<f64>())) {
        match attempt(server) {
            Ok(true) => return,
            Ok(false) => {}
            Err(error) => tracing::debug!(%error, "the index of rooms has to wait"),
        }
        pause = MAX_PAUSE.min(2 * pause);
    }
}

/// Whether searches can use the index of a table.
pub(super) fn has_room_index(sql: &mut dyn Sql, table: Table) -> Result<bool, StoreError> {
    Ok(is_valid(sql, table)? == Some(true))
}

/// `None` if the index does not exist.
fn is_valid(sql: &mut dyn Sql, table: Table) -> Result<Option<bool>, StoreError> {
    let select = "SELECT CAST(CAST(indisvalid AS INTEGER) AS BIGINT) FROM pg_index WHERE indexrelid = to_regclass($1)";
    let index = format!("{}_room", table.name());
    let flag = sql.number(select, &[index.as_str().into()])?;
    Ok(flag.map(|flag| flag == 1))
}

/// Returns whether both tables have their index.
fn attempt(server: &Server) -> Result<bool, StoreError> {
    let mut postgres = server.connect(QUERY_TIMEOUT)?;
    for table in Table::ALL {
        // Asked first, so that an index that another node completes meanwhile is not taken for an interrupted one.
        if is_being_indexed(&mut postgres, table)? {
            return Ok(false);
        }
        let built = match is_valid(&mut postgres, table)? {
            Some(true) => continue,
            // An interrupted build leaves an invalid index.
            Some(false) => remove(&mut postgres, table).and_then(|()| create(&mut postgres, table)),
            None => create(&mut postgres, table),
        };
        if let Err(error) = built
            && server.is_running()
        {
            tracing::warn!(%error, "PostgreSQL has not built the index of rooms, so searches by room are slow until a later attempt succeeds");
        }
        if !has_room_index(&mut postgres, table)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Fails until the tables are created.
fn is_being_indexed(sql: &mut dyn Sql, table: Table) -> Result<bool, StoreError> {
    let select = format!(
        "SELECT count(*) FROM pg_stat_progress_create_index \
         WHERE datname = current_database() AND relid = CAST('{}' AS regclass)",
        table.name()
    );
    Ok(sql.number(&select, &[])? > Some(0))
}

fn remove(postgres: &mut Postgres, table: Table) -> Result<(), StoreError> {
    let remove = format!("DROP INDEX CONCURRENTLY IF EXISTS {}_room", table.name());
    postgres.run_without_transaction(&remove, BUILD_TIMEOUT)
}

fn create(postgres: &mut Postgres, table: Table) -> Result<(), StoreError> {
    let name = table.name();
    tracing::info!(table = name, "PostgreSQL builds the index of rooms");
    // The hash keeps entries short, however long the name is.
    let create = format!(
        "CREATE INDEX CONCURRENTLY IF NOT EXISTS {name}_room ON {name} (hashtext(room), started_ns) WHERE room IS NOT NULL"
    );
    postgres.run_without_transaction(&create, BUILD_TIMEOUT)
}
