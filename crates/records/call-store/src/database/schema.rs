//! Creates and updates the tables.

use crate::StoreError;
use crate::sql::{Dialect, Sql};

/// A migration only adds tables, indexes, triggers and columns with a default, because older nodes go on using the database.
const SQLITE: &[&str] = &[
    include_str!("../../migrations/sqlite/1.sql"),
    include_str!("../../migrations/sqlite/2.sql"),
    include_str!("../../migrations/sqlite/3.sql"),
    include_str!("../../migrations/sqlite/4.sql"),
    include_str!("../../migrations/sqlite/5.sql"),
    include_str!("../../migrations/sqlite/6.sql"),
    include_str!("../../migrations/sqlite/7.sql"),
    include_str!("../../migrations/sqlite/8.sql"),
    include_str!("../../migrations/sqlite/9.sql"),
    include_str!("../../migrations/sqlite/10.sql"),
    include_str!("../../migrations/sqlite/11.sql"),
    include_str!("../../migrations/sqlite/12.sql"),
    include_str!("../../migrations/sqlite/13.sql"),
    include_str!("../../migrations/sqlite/14.sql"),
    include_str!("../../migrations/sqlite/15.sql"),
];
const POSTGRES: &[&str] = &[
    include_str!("../../migrations/postgres/1.sql"),
    include_str!("../../migrations/postgres/2.sql"),
    include_str!("../../migrations/postgres/3.sql"),
    include_str!("../../migrations/postgres/4.sql"),
    include_str!("../../migrations/postgres/5.sql"),
    include_str!("../../migrations/postgres/6.sql"),
    include_str!("../../migrations/postgres/7.sql"),
    include_str!("../../migrations/postgres/8.sql"),
    include_str!("../../migrations/postgres/9.sql"),
    include_str!("../../migrations/postgres/10.sql"),
    include_str!("../../migrations/postgres/11.sql"),
    include_str!("../../migrations/postgres/12.sql"),
    include_str!("../../migrations/postgres/13.sql"),
    include_str!("../../migrations/postgres/14.sql"),
    include_str!("../../migrations/postgres/15.sql"),
];

/// The key of the advisory lock under which nodes migrate one at a time: "tandem" in ASCII.
const MIGRATION_LOCK: u64 = 0x7461_6e64_656d;

/// Runs the migrations that the database lacks.
pub(crate) fn migrate(sql: &mut dyn Sql) -> Result<(), StoreError> {
    sql.begin()?;
    let migrations = match sql.dialect() {
        Dialect::Sqlite => SQLITE,
        Dialect::Postgres => {
            sql.script(&format!("SELECT pg_advisory_xact_lock({MIGRATION_LOCK})"))?;
            POSTGRES
        }
    };
    sql.script("CREATE TABLE IF NOT EXISTS migrations (version BIGINT PRIMARY KEY)")?;
    let current = sql.number("SELECT max(version) FROM migrations", &[])?;
    for (version, migration) in (1..).zip(migrations) {
        if Some(version) > current {
            tracing::debug!(version, dialect = ?sql.dialect(), "the tables of call records are migrated");
            sql.script(migration)?;
            sql.execute("INSERT INTO migrations VALUES ($1)", vec![version.into()])?;
        }
    }
    sql.commit()
}
