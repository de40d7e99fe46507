//! Reads the databases of a node for one request.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_model::{ProjectId, ProjectScope, Timestamp};
use tandem_sip_trace::Captured;
use tandem_tasks::lock;
use tandem_wire::internal as wire;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::local::LocalFile;
use crate::progress::{Progress, Storage};
use crate::sql::{Postgres, Server, Sql};
use crate::{
    CallName, Retention, Search, SearchPage, StoreError, StoredCall, Table, codec, database,
};

/// The most reads at once of each database. Further ones wait.
const MAX_READS: usize = 4;
/// The most reads at once of one customer, so that its slow searches leave turns for the others.
const MAX_READS_OF_CUSTOMER: usize = MAX_READS / 2;
/// The longest read, with its wait for the others.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// The rows of the outbox that a database may lack before an answer reports it as behind. A busy node writes about ten
/// rows a second, and still has the calls of those seconds in memory.
const MAX_ROWS_BEHIND: u64 = 50;

/// The databases and connections that all readers of a node share.
pub(crate) struct Databases {
    node_id: u64,
    retention: Retention,
    progress: Arc<Progress>,
    local: LocalFile,
    postgres: Option<Server>,
    /// Unused connections to PostgreSQL, at most [`MAX_READS`].
    idle: Mutex<Vec<Postgres>>,
    local_turns: Arc<Semaphore>,
    postgres_turns: Arc<Semaphore>,
    /// Bounded by the number of projects.
    customer_turns: Mutex<HashMap<ProjectId, Arc<Semaphore>>>,
}

impl Databases {
    pub(crate) fn new(
        node_id: u64,
        retention: Retention,
        progress: Arc<Progress>,
        local: LocalFile,
        postgres: Option<Server>,
    ) -> Self {
        Self {
            node_id,
            retention,
            progress,
            local,
            postgres,
            idle: Mutex::default(),
            customer_turns: Mutex::default(),
            local_turns: Arc::new(Semaphore::new(MAX_READS)),
            postgres_turns: Arc::new(Semaphore::new(MAX_READS)),
        }
    }

    /// The size of the node's own database, in bytes.
    pub(crate) fn local_size(&self) -> u64 {
        self.local.size()
    }

    pub(crate) fn retention(&self) -> Retention {
        self.retention
    }

    pub(crate) fn has_postgres(&self) -> bool {
        self.postgres.is_some()
    }

    /// Waits among the reads of the same customer. `None` for the default project, which has no such limit.
    async fn customer_turn(&self, project: ProjectId) -> Option<OwnedSemaphorePermit> {
        if project.is_default() {
            return None;
        }
        let new_turns = || Arc::new(Semaphore::new(MAX_READS_OF_CUSTOMER));
        let turns = Arc::clone(
            lock(&self.customer_turns)
                .entry(project)
                .or_insert_with(new_turns),
        );
        turns.acquire_owned().await.ok()
    }

    pub(crate) async fn read<T: Send + 'static>(
        self: Arc<Self>,
        project: ProjectId,
        place: Storage,
        read: impl Read<T>,
    ) -> Result<T, StoreError> {
        let deadline = Instant::now() + READ_TIMEOUT;
        let turns = match place {
            Storage::Postgres => &self.postgres_turns,
            Storage::Local | Storage::Outbox => &self.local_turns,
        };
        let both_turns = async {
            let own = self.customer_turn(project).await;
            (own, Arc::clone(turns).acquire_owned().await)
        };
        let turn = tokio::time::timeout(READ_TIMEOUT, both_turns).await;
        let turn = turn.map_err(|_| StoreError::TooSlow)?;
        let reading = tokio::task::spawn_blocking(move || {
            // Held by the thread, which goes on if the request is cancelled.
            let _turn = turn;
            match self
                .postgres
                .as_ref()
                .filter(|_| place == Storage::Postgres)
            {
                Some(server) => self.read_postgres(server, &read),
                None => self.read_local(deadline, &read),
            }
        });
        reading
            .await
            .map_err(|error| StoreError::Other(error.to_string()))?
    }

    fn read_local<T>(&self, deadline: Instant, read: &impl Read<T>) -> Result<T, StoreError> {
        let found = self.local.read(deadline, |sqlite| read(sqlite));
        if matches!(found, Err(StoreError::Damaged)) {
            self.progress.see_damage();
        }
        found
    }

    fn read_postgres<T>(&self, server: &Server, read: &impl Read<T>) -> Result<T, StoreError> {
        let idle = || lock(&self.idle);
        // The server may have restarted since a connection was last used.
        let open = std::iter::from_fn(|| idle().pop()).find(Postgres::is_open);
        let mut postgres = open.map_or_else(|| server.connect(READ_TIMEOUT), Ok)?;
        let found = read(&mut postgres)?;
        idle().push(postgres);
        Ok(found)
    }
}

/// Work on either database.
pub(crate) trait Read<T>:
    Fn(&mut dyn Sql) -> Result<T, StoreError> + Clone + Send + 'static
{
}

impl<T, F: Fn(&mut dyn Sql) -> Result<T, StoreError> + Clone + Send + 'static> Read<T> for F {}

/// Reads for one request. A database that fails gives nothing, and is named in [`Self::problems`].
pub struct Reader {
    databases: Arc<Databases>,
    project: ProjectId,
    /// The databases to read. One is removed when it has failed, so that a request waits for it only once.
    places: Vec<Storage>,
    problems: Vec<String>,
}

impl Reader {
    pub(crate) fn new(
        databases: Arc<Databases>,
        project: ProjectId,
        mut places: Vec<Storage>,
    ) -> Self {
        let state = databases.progress.state();
        let mut failures = state.failures.clone();
        failures.retain(|place, _| *place == Storage::Outbox || places.contains(place));
        // A server that takes no writes would most likely make this request wait in vain. A file answers at once.
        places.retain(|place| *place != Storage::Postgres || !failures.contains_key(place));
        for place in places
            .iter()
            .filter(|place| state.positions.head > state.position(**place) + MAX_ROWS_BEHIND)
        {
            failures.entry(*place).or_insert(StoreError::Behind);
        }
        let problems = failures
            .iter()
            .map(|(place, error)| place.describe(databases.node_id, error));
        Self {
            problems: problems.collect(),
            project,
            databases,
            places,
        }
    }

    /// Why records may be missing from the answers so far, in sentences for the operator.
    #[must_use]
    pub fn problems(&self) -> &[String] {
        &self.problems
    }

    /// One page from each database, so up to twice the limit, in no common order. It includes the copies of other nodes.
    pub async fn search(&mut self, search: Search) -> Vec<StoredCall> {
        self.search_in(ProjectScope::One(self.project), search)
            .await
    }

    /// Like [`Self::search`], among the calls of these projects.
    pub async fn search_in(&mut self, projects: ProjectScope, search: Search) -> Vec<StoredCall> {
        self.search_page(projects, search, None).await.calls
    }

    /// Like [`Self::search_in`], with a bound on the work. Each database reads at most `max_rows` rows in the order of
    /// time, and as many by each index that fits the search. A search for a `Call-ID` is never bounded.
    pub async fn search_page(
        &mut self,
        projects: ProjectScope,
        search: Search,
        max_rows: Option<u64>,
    ) -> SearchPage {
        // Expired records are hidden here, because they are deleted only once a minute.
        let search = search
            .in_projects(projects)
            .ended_since(tandem_telemetry::now().saturating_sub(self.databases.retention.calls));
        let read = move |sql: &mut dyn Sql| search.run(sql, max_rows).map(Some);
        let mut joined = SearchPage::default();
        for page in self.gather(read).await {
            joined.calls.extend(page.calls);
            joined.stop = joined.stop.max(page.stop);
        }
        joined
    }

    /// The latest start among the records that were deleted for lack of space, and would not have expired yet.
    pub async fn evicted_until(&mut self, projects: ProjectScope) -> Option<Timestamp> {
        let expired = tandem_telemetry::now().saturating_sub(self.databases.retention.calls);
        self.gather(move |sql: &mut dyn Sql| database::evicted_until(sql, projects))
            .await
            .into_iter()
            .max()
            .filter(|until| *until > expired)
    }

    /// The latest call with this name.
    pub async fn find(&mut self, name: CallName<'_>) -> Option<StoredCall> {
        let mut found = Vec::new();
        for table in Table::ALL {
            found.extend(self.search(Search::named(table, name)).await);
        }
        found
            .into_iter()
            .max_by_key(|call| (call.record.times.started, !call.record.is_end_estimated()))
    }

    /// The SIP trace of an ended call.
    pub async fn trace(&mut self, record: &tandem_call_log::CallRecord) -> Option<Captured> {
        let key = codec::record::key(record);
        let retention = self.databases.retention;
        let read = move |sql: &mut dyn Sql| {
            database::read_trace(sql, &key, retention, tandem_telemetry::now())
        };
        self.gather(read).await.pop()
    }

    /// The statistics of all origins that the databases have.
    pub async fn stats(&mut self, request: wire::StatsRequest) -> Vec<wire::StatsRow> {
        self.gather(move |sql: &mut dyn Sql| database::read_stats(sql, &request))
            .await
    }

    /// The calls from or to a whole number without its leading `+`. A call may be listed twice.
    pub async fn calls_of_number(&mut self, number: String) -> Vec<wire::RecordKey> {
        let number = self.project.qualify(&number).into_owned();
        self.gather(move |sql: &mut dyn Sql| database::keys_of_number(sql, &number))
            .await
    }

    /// The records of the admitted calls among [`Self::calls_of_number`].
    pub async fn records_of_number(&mut self, number: String) -> Vec<StoredCall> {
        let number = self.project.qualify(&number).into_owned();
        self.gather(move |sql: &mut dyn Sql| database::calls_of_number(sql, &number))
            .await
    }

    /// The calls among these that have a record.
    pub async fn stored(&mut self, keys: Vec<wire::RecordKey>) -> Vec<wire::RecordKey> {
        self.gather(move |sql: &mut dyn Sql| database::stored_keys(sql, &keys))
            .await
    }

    /// Runs `read` on each database, and joins the results.
    pub(crate) async fn gather<T, I>(&mut self, read: impl Read<I>) -> Vec<T>
    where
        I: IntoIterator<Item = T> + Send + 'static,
    {
        let mut all = Vec::new();
        for place in std::mem::take(&mut self.places) {
            match Arc::clone(&self.databases)
                .read(self.project, place, read.clone())
                .await
            {
                Ok(found) => {
                    all.extend(found);
                    self.places.push(place);
                }
                Err(error) => self.add_problem(place, &error),
            }
        }
        all
    }

    fn add_problem(&mut self, place: Storage, error: &StoreError) {
        let problem = place.describe(self.databases.node_id, error);
        tracing::debug!(problem, "call records could not be read");
        if !self.problems.contains(&problem) {
            self.problems.push(problem);
        }
    }
}
