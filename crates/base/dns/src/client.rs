//! Asks one question, and waits only briefly for the answer.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::BoxFuture;
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use tandem_tasks::lock;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::history::{GoodAnswer, History, Question};
use crate::hosts_file::listed_records;
use crate::name_servers::{NameServers, Response};

/// A question that has failed lately gets only this part of the soft timeout, so that an outage does not delay every call.
const FAILING_DIVISOR: u32 = 8;
/// The most queries that go on after their requesters have left.
const MAX_ABANDONED: usize = 256;
/// The least time between two warnings about expired records.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// The outcome of a question.
pub enum Answer {
    /// Empty if the name has none. While the name servers fail, these are the last good ones.
    Records(Vec<RData>),
    /// The name servers have responded with an error or not at all, and no earlier records are known.
    Failed,
    /// The soft timeout has passed, and no earlier records are known. Wait on only if nothing else is usable.
    Overdue(PendingAnswer),
}

/// A DNS client for all types of records. Clones share its cache.
#[derive(Clone)]
pub struct DnsClient(Arc<Shared>);

struct Shared {
    servers: NameServers,
    soft_timeout: Duration,
    history: Mutex<History>,
    abandoned: Mutex<HashMap<Question, JoinHandle<Answer>>>,
    warned_at: Mutex<Option<Instant>>,
}

impl DnsClient {
    /// Without `name_servers`, it asks those of the system. `timeout` is for one query, which is repeated. `soft_timeout` is
    /// how long [`Self::ask`] waits.
    ///
    /// # Errors
    /// The library refuses the settings.
    pub fn new(
        name_servers: &[SocketAddr],
        timeout: Duration,
        soft_timeout: Duration,
    ) -> io::Result<Self> {
        Ok(Self(Arc::new(Shared {
            servers: NameServers::new(name_servers, timeout)?,
            soft_timeout,
            history: Mutex::new(History::new()),
            abandoned: Mutex::default(),
            warned_at: Mutex::default(),
        })))
    }

    /// The records of one type: those that `/etc/hosts` has at present, or else those of the DNS.
    #[must_use]
    pub fn ask(&self, name: Name, kind: RecordType) -> BoxFuture<'static, Answer> {
        let shared = Arc::clone(&self.0);
        Box::pin(async move {
            match listed_records(&name, kind) {
                Some(records) => Answer::Records(records),
                None => shared.ask((name, kind)).await,
            }
        })
    }
}

impl Shared {
    async fn ask(self: Arc<Self>, question: Question) -> Answer {
        let wait = if lock(&self.history).is_failing(&question, Instant::now()) {
            self.soft_timeout / FAILING_DIVISOR
        } else {
            self.soft_timeout
        };
        let mut pending = PendingAnswer {
            query: Some(Arc::clone(&self).query(question.clone()).boxed()),
            shared: Arc::clone(&self),
            question: question.clone(),
        };
        let without_records = match timeout(wait, &mut pending).await {
            Ok(Answer::Records(records)) => return Answer::Records(records),
            Ok(failed) => failed,
            Err(_) => {
                lock(&self.history).note_failure(&question, Instant::now());
                Answer::Overdue(pending)
            }
        };
        let Some(stale) = self.last_good(&question) else {
            return without_records;
        };
        self.warn_of_stale_records();
        Answer::Records(stale.records)
    }

    async fn query(self: Arc<Self>, question: Question) -> Answer {
        match self.response(&question).await {
            Response::Records(found) => {
                let records = Vec::from_iter(found.answers().iter().map(|one| one.data.clone()));
                let answer = GoodAnswer {
                    full_name: found.query().name().clone(),
                    records: records.clone(),
                    expires_at: found.valid_until(),
                };
                lock(&self.history).note_records(&question, answer);
                Answer::Records(records)
            }
            Response::Empty => {
                lock(&self.history).note_empty(&question);
                Answer::Records(Vec::new())
            }
            Response::Failed => {
                lock(&self.history).note_failure(&question, Instant::now());
                Answer::Failed
            }
        }
    }

    async fn response(&self, question: &Question) -> Response {
        let (name, kind) = question;
        let response = self.servers.ask(name, *kind).await;
        // The library reports only the outcome in the last search domain, which hides a failure in the right one.
        if matches!(response, Response::Empty)
            && !name.is_fqdn()
            && let Some(former) = self.last_good(question)
            && let Response::Failed = self.servers.ask(&former.full_name, *kind).await
        {
            return Response::Failed;
        }
        response
    }

    fn last_good(&self, question: &Question) -> Option<GoodAnswer> {
        let history = lock(&self.history);
        history.last_good(question, Instant::now()).cloned()
    }

    fn warn_of_stale_records(&self) {
        let mut warned_at = lock(&self.warned_at);
        if warned_at.is_none_or(|at| at.elapsed() >= WARNING_INTERVAL) {
            *warned_at = Some(Instant::now());
            tracing::warn!("the name servers fail for a name, so its last good records are used");
        }
    }
}

/// A query that is under way. It yields [`Answer::Records`] or [`Answer::Failed`].
///
/// If it is dropped, the query goes on until its time limit. Otherwise the answers of a slow name server would never reach
/// the cache.
pub struct PendingAnswer {
    shared: Arc<Shared>,
    question: Question,
    /// `None` when it has ended.
    query: Option<BoxFuture<'static, Answer>>,
}

impl Future for PendingAnswer {
    type Output = Answer;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Answer> {
        let query = self.query.as_mut().expect("no poll after the end");
        let answer = ready!(query.poll_unpin(context));
        self.query = None;
        Poll::Ready(answer)
    }
}

impl Drop for PendingAnswer {
    fn drop(&mut self) {
        if let Some(query) = self.query.take()
            && let Ok(runtime) = Handle::try_current()
        {
            let mut abandoned = lock(&self.shared.abandoned);
            abandoned.retain(|_, task| !task.is_finished());
            if abandoned.len() < MAX_ABANDONED {
                abandoned
                    .entry(self.question.clone())
                    .or_insert_with(|| runtime.spawn(query));
            }
        }
    }
}
