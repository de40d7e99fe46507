//! The connection string of PostgreSQL, as a URL or a list.

use tandem_call_store::PostgresConfig;

pub(super) fn run(input: &[u8]) {
    let _ = PostgresConfig::new(&String::from_utf8_lossy(input), None);
}
