//! The order of the calls that wait for one trunk.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_model::{CallId, ProjectId};

/// The most calls that wait for one trunk, whatever its rate. The projects that are waiting divide them equally.
const MAX_WAITING: usize = 10_000;

/// A call that waits. `T` is the channel for the reply to its requester.
pub(super) struct Waiter<T> {
    pub(super) call: CallId,
    pub(super) node: NodeId,
    /// Half the round trip to that node.
    pub(super) one_way: Duration,
    pub(super) since: Instant,
    pub(super) is_urgent: bool,
    pub(super) reply: T,
}

/// Serves the projects that share a lent trunk round-robin. Urgent calls go first only within their project, because a
/// customer can make all its calls urgent.
pub(super) struct Waiters<T> {
    /// In the order of their turns. Each has at least one call.
    projects: VecDeque<ProjectQueue<T>>,
}

struct ProjectQueue<T> {
    project: ProjectId,
    calls: VecDeque<Waiter<T>>,
}

impl<T> Waiters<T> {
    pub(super) fn new() -> Self {
        Self {
            projects: VecDeque::new(),
        }
    }

    /// Adds a call if it is the next one of its project, or if `fits` accepts the number of turns up to its own.
    pub(super) fn push(
        &mut self,
        waiter: Waiter<T>,
        fits: impl Fn(usize) -> bool,
    ) -> Result<(), T> {
        let project = waiter.call.project();
        let Some(index) = self.projects.iter().position(|one| one.project == project) else {
            let calls = VecDeque::from([waiter]);
            self.projects.push_back(ProjectQueue { project, calls });
            return Ok(());
        };
        let own = &self.projects[index].calls;
        let rank = |one: &Waiter<T>| (!one.is_urgent, one.since);
        let place = own.partition_point(|one| rank(one) <= rank(&waiter));
        let rounds = place + 1;
        let turns_of_others: usize = self
            .projects
            .iter()
            .filter(|other| other.project != project)
            .map(|other| other.calls.len().min(rounds))
            .sum();
        let is_in_time = place == 0 || fits(rounds + turns_of_others);
        if !is_in_time || own.len() >= MAX_WAITING / self.projects.len() {
            return Err(waiter.reply);
        }
        self.projects[index].calls.insert(place, waiter);
        Ok(())
    }

    /// Removes the calls that `leaves` selects.
    pub(super) fn remove(&mut self, leaves: impl Fn(&T) -> bool) {
        self.projects.retain_mut(|queue| {
            queue.calls.retain(|waiter| !leaves(&waiter.reply));
            !queue.calls.is_empty()
        });
    }

    /// The next call of each project, in the order of their turns.
    pub(super) fn heads(&self) -> impl Iterator<Item = &Waiter<T>> {
        self.projects.iter().filter_map(|queue| queue.calls.front())
    }

    /// Takes the next call of a project, which then waits behind all other projects.
    pub(super) fn pop(&mut self, project: ProjectId) -> Option<Waiter<T>> {
        let index = self
            .projects
            .iter()
            .position(|one| one.project == project)?;
        let mut queue = self.projects.remove(index)?;
        let waiter = queue.calls.pop_front();
        if !queue.calls.is_empty() {
            self.projects.push_back(queue);
        }
        waiter
    }
}
