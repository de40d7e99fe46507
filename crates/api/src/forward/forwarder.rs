//! Forwards requests that this node cannot decide.
//!
//! To *decide* a write is to record or refuse it, which is the Raft leader's task. An *undecided* error means that no
//! decision is known, so the request is retried with the same event ID.

use std::future::Future;
use std::time::Duration;

use tandem_control_plane::{ControlPlane, Leader};
use tandem_wire::internal as wire;
use tandem_wire::internal::forward_client::ForwardClient;
use tokio::time::{Instant, sleep, timeout_at};

use super::leader_client::LeaderClient;
use super::message::{LONGEST_ANSWER, MethodName, read_answer, request, unreachable};
use crate::ApiError;
use crate::call::{Call, Reply};
use crate::error::{Applied, UPGRADE_NEEDED};

/// The default time limit for finding a node that decides a request.
pub(crate) const FORWARD_TIMEOUT: Duration = Duration::from_secs(3);
/// Methods that may change thousands of objects. While there is a leader, they get all the time that the client grants.
const BULK_METHODS: [&str; 2] = ["Apply", "Rollback"];
/// The pause between two tries, and between two checks whether another node leads.
const FORWARD_BACKOFF: Duration = Duration::from_millis(50);

/// The longest body that is sent in a batch, in bytes; a longer one would delay the others.
const LONGEST_BATCHED: usize = 16 << 10;

/// Sends requests to other nodes. Clones share the stream to the leader.
#[derive(Clone)]
pub(crate) struct Forwarder {
    pub(crate) plane: ControlPlane,
    pub(crate) leader_client: LeaderClient,
    /// How long a write looks for a node that decides it.
    pub(crate) timeout: Duration,
}

impl Forwarder {
    /// Serves a request on this node, by `here`, or on the leader if this node cannot decide it.
    pub(crate) async fn serve<F: Future<Output = Result<Reply, ApiError>>>(
        &self,
        method: MethodName<'_>,
        call: Call,
        here: impl Fn(Call) -> F,
    ) -> Result<Reply, ApiError> {
        match here(call.clone()).await {
            Err(error) if error.undecided().is_some() => {
                self.forward_undecided(method, call, error, here).await
            }
            decided => decided,
        }
    }

    /// Retries a request that this node could not decide, on the node that leads. That may be this one by now: then
    /// `here` serves the request.
    async fn forward_undecided<F: Future<Output = Result<Reply, ApiError>>>(
        &self,
        method: MethodName<'_>,
        call: Call,
        first: ApiError,
        here: impl Fn(Call) -> F,
    ) -> Result<Reply, ApiError> {
        if call.context.is_forwarded {
            return Err(first);
        }
        let is_bulk =
            BULK_METHODS.contains(&method.1) && !matches!(self.plane.leader(), Leader::Nobody);
        let granted = call.context.time_left().filter(|_| is_bulk);
        retry_until_decided(granted.unwrap_or(self.timeout), first, || async {
            match self.plane.leader() {
                Leader::Nobody => Err(ApiError::not_applied(
                    "the cluster has no leader at the moment",
                )),
                Leader::Here => here(call.clone()).await,
                Leader::At { node, address } => {
                    if self.plane.older_leader().is_some() {
                        check_readable(call.clone(), &here).await?;
                    }
                    tokio::select! {
                        reply = self.to_leader(&address, method, &call) => reply,
                        // The request may hang for a long time although another node leads by now.
                        () = self.leader_changed(node) => {
                            Err(ApiError::unknown(format!("node {node} is no longer the leader")))
                        }
                    }
                }
            }
        })
        .await
    }

    /// Forwards a request to the leader, which does not forward it again. Short requests are sent in batches.
    pub(crate) async fn to_leader(
        &self,
        address: &str,
        method: MethodName<'_>,
        call: &Call,
    ) -> Result<Reply, ApiError> {
        let (encoding, request) = request(method, call, self.cluster_name())?;
        let response = if request.body.len() <= LONGEST_BATCHED {
            self.leader_client.send(address, request).await?
        } else {
            self.call_unary(address, request).await?
        };
        read_answer(encoding, response)
    }

    /// Forwards a request to a node that need not lead. The stream to the leader stays open.
    pub(crate) async fn to_node(
        &self,
        address: &str,
        method: MethodName<'_>,
        call: &Call,
    ) -> Result<Reply, ApiError> {
        let (encoding, request) = request(method, call, self.cluster_name())?;
        let response = self.call_unary(address, request).await?;
        read_answer(encoding, response)
    }

    async fn call_unary(
        &self,
        address: &str,
        request: wire::CallRequest,
    ) -> Result<wire::CallResponse, ApiError> {
        let channel = self.plane.channel(address);
        let channel = channel.map_err(|error| ApiError::not_applied(error.to_string()))?;
        let mut client = ForwardClient::new(channel).max_decoding_message_size(LONGEST_ANSWER);
        let response = client.call(request).await;
        let response = response.map_err(|status| unreachable(&status))?;
        Ok(response.into_inner())
    }

    /// The name of the node's cluster; `None` if the node is alone.
    pub(crate) fn cluster_name(&self) -> Option<&str> {
        self.plane.cluster().map(|cluster| cluster.name.as_str())
    }

    async fn leader_changed(&self, leader: u64) {
        while matches!(self.plane.leader(), Leader::At { node, .. } if node == leader) {
            sleep(FORWARD_BACKOFF).await;
        }
    }
}

/// Tries a write on this node first, because a leader with an earlier release would silently drop fields that it does not
/// know. Other results of the trial do not count: this node's catalog may be behind.
async fn check_readable<F: Future<Output = Result<Reply, ApiError>>>(
    mut call: Call,
    here: impl Fn(Call) -> F,
) -> Result<(), ApiError> {
    call.context.is_trial = true;
    match here(call).await {
        Err(error)
            if error
                .meta
                .get("reason")
                .is_some_and(|reason| reason == UPGRADE_NEEDED) =>
        {
            Err(error)
        }
        Ok(_) | Err(_) => Ok(()),
    }
}

/// Retries until a node decides or the time is over. The error then says whether any try may have applied the write.
async fn retry_until_decided<T, F: Future<Output = Result<T, ApiError>>>(
    timeout: Duration,
    first: ApiError,
    mut attempt: impl FnMut() -> F,
) -> Result<T, ApiError> {
    let deadline = Instant::now() + timeout;
    let mut last = first;
    let mut applied = Applied::No;
    loop {
        match last.undecided() {
            None => return Err(last),
            Some(Applied::No) => {}
            Some(Applied::Unknown) => applied = Applied::Unknown,
        }
        match timeout_at(deadline, attempt()).await {
            Ok(Ok(decided)) => return Ok(decided),
            Ok(Err(error)) => last = error,
            Err(_) => last = ApiError::unknown("the leader did not answer in time"),
        }
        let next = Instant::now() + FORWARD_BACKOFF;
        if next >= deadline {
            break;
        }
        tokio::time::sleep_until(next).await;
    }
    match (last.undecided(), applied) {
        (None, _) | (Some(Applied::Unknown), _) | (Some(Applied::No), Applied::No) => Err(last),
        (Some(Applied::No), Applied::Unknown) => Err(ApiError::unknown(last.message)),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    type Attempt = Result<u8, ApiError>;

    fn no() -> ApiError {
        ApiError::not_applied("no leader")
    }

    fn unknown() -> ApiError {
        ApiError::unknown("lost")
    }

    /// Returns these results in turn, and then repeats the last one.
    async fn run(first: ApiError, attempts: &[Attempt]) -> (Attempt, usize) {
        let made = RefCell::new(0);
        let outcome = retry_until_decided(FORWARD_TIMEOUT, first, || {
            let mut made = made.borrow_mut();
            let attempt = attempts[(*made).min(attempts.len() - 1)].clone();
            *made += 1;
            async { attempt }
        });
        let outcome = outcome.await;
        (outcome, made.into_inner())
    }

    #[tokio::test(start_paused = true)]
    async fn retries_until_decided() {
        let refused = || ApiError::invalid("wrong");
        for (attempts, expected) in [
            (vec![Ok(1)], Ok(1)),
            (vec![Err(no()), Err(unknown()), Err(no()), Ok(1)], Ok(1)),
            (vec![Err(unknown()), Err(refused())], Err(refused())),
        ] {
            let (outcome, made) = run(no(), &attempts).await;
            assert_eq!((outcome, made), (expected, attempts.len()));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn timeout_reports_whether_write_was_applied() {
        for (first, attempts, applied) in [
            (no(), vec![Err(no())], "no"),
            (unknown(), vec![Err(no())], "unknown"),
            (no(), vec![Err(unknown()), Err(no())], "unknown"),
        ] {
            let begun = Instant::now();
            let (outcome, made) = run(first, &attempts).await;
            let error = outcome.expect_err("nobody decides");
            assert_eq!(error.meta["applied"], applied);
            assert!(error.undecided().is_some());
            assert!(begun.elapsed() <= FORWARD_TIMEOUT);
            assert!(made >= 50, "{made} tries");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn hanging_leader_times_out() {
        let begun = Instant::now();
        let outcome =
            retry_until_decided(FORWARD_TIMEOUT, no(), std::future::pending::<Attempt>).await;
        let error = outcome.expect_err("nobody answers");
        assert_eq!(error.undecided(), Some(Applied::Unknown));
        assert_eq!(begun.elapsed(), FORWARD_TIMEOUT);
    }
}
