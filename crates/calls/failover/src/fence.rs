//! Finds out which calls this process has lost during a pause or a partition, and keeps it from ending them.
//!
//! A new primary tells the former one. But after a pause, the timers of calls fire before that message is read, and during
//! a partition it does not arrive. So the primary asks each standby that has missed its signs of life.
//!
//! A *standby* is a gateway that has copies of the calls, and takes them over if this process falls silent. The *lease*
//! is the time until which no standby can have done so; after it, calls hold back their outputs until it is renewed. A
//! *question* asks one node which calls it has taken over. *Rounds* number the reasons to ask, so that an old answer
//! does not settle a new doubt.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_model::CallId;

use crate::output::Outputs;
use crate::own::{OwnCall, OwnCalls, State};
use crate::{Config, Members, NodeId, Outgoing, Output, Process, Request, Survey, Topic};

/// How long a node may take to answer. After a pause, the connection to another continent must be opened again.
const QUESTION_TIMEOUT: Duration = Duration::from_secs(2);
/// The least time between two questions to a node, because callers can cause them.
const QUESTION_PAUSE: Duration = Duration::from_millis(100);
/// The pause after a question without an answer.
const RETRY_PAUSE: Duration = Duration::from_millis(500);
/// Ends that wait are examined with each lease, and take a longer gap for a pause of the process.
const MAX_RENEWAL_INTERVAL: Duration = Duration::from_millis(500);
/// How long calls wait for answers after a pause in which they may have been reported as lost. Connections, and even
/// certificates, may have to be renewed first.
const RETURN_TIMEOUT: Duration = Duration::from_secs(10);
/// How long calls stay in doubt because of one node that does not answer.
const MAX_DOUBT: Duration = Duration::from_secs(3600);

/// Whether a call still belongs to this process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ownership {
    /// No other node can have taken the call over.
    Certain,
    /// An answer is on its way. The call must hold back its outputs.
    Asking,
    /// A node that may have taken the call over does not answer. The call goes on, but must not end unless its peer shows
    /// that it is not talking to that node: see [`EndGuard`](crate::EndGuard).
    InDoubt,
    /// Another process has the call.
    Moved,
}

/// The lease of this process's calls, and its open questions to other nodes.
#[derive(Default)]
pub(crate) struct Fence {
    questions: BTreeMap<NodeId, Question>,
    /// Crashed nodes whose calls this process has taken over since the last questions were sent.
    replaced: BTreeSet<NodeId>,
    /// Increases with each reason to ask. An answer counts only for the rounds that began before its question was sent.
    round: u64,
    /// The round that the lease waits for.
    pause_round: u64,
    /// Until this instant, a question that has failed still counts as open.
    insists_until: Option<Instant>,
    /// When a question was last settled.
    settled_at: Option<Instant>,
    advanced_at: Option<Instant>,
    lease: Option<Instant>,
    /// `None` if the gateway needs the next lease at once.
    renews_at: Option<Instant>,
}

/// A node that may have taken over calls.
struct Question {
    since: Instant,
    /// The node cannot have calls that were first copied after this version.
    version: u64,
    wanted_round: u64,
    /// The last round whose question has been answered, or has failed.
    finished_round: u64,
    pending: Option<Pending>,
    next_at: Instant,
    /// `None` unless the last question has failed.
    miss: Option<Miss>,
    /// Whether the node has calls of this process on its disk, and so can take them back after a restart.
    is_former_primary: bool,
    /// Whether the failure detector has last found the node dead.
    is_dead: bool,
    /// The earliest instant at which the node can have taken over a call.
    acts_from: Instant,
    /// The last instant at which the node may have been running.
    may_run_at: Instant,
    /// Whether the node may have taken over calls before it died, and would still continue them after a restart.
    may_resume: bool,
}

/// How a question has failed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Miss {
    Refused,
    TimedOut,
}

impl Question {
    /// A dead node carries no call, but only a refused connection shows that it is still dead.
    fn may_run(&self) -> bool {
        !self.is_dead || self.miss == Some(Miss::TimedOut)
    }

    fn follow_health(&mut self, is_dead: bool, config: &Config, now: Instant) {
        self.is_dead = is_dead;
        if self.may_run() {
            self.may_run_at = now;
        }
        let resumes_until = self.may_run_at + config.silence_timeout + config.max_outage;
        self.may_resume = self.may_run_at >= self.acts_from && now <= resumes_until;
    }
}

struct Pending {
    sent_at: Instant,
    round: u64,
    epochs: BTreeMap<CallId, u32>,
}

impl Fence {
    /// Asks these nodes, and all with open questions. Returns the round to wait for.
    pub(crate) fn ask(&mut self, nodes: BTreeSet<NodeId>, version: u64, now: Instant) -> u64 {
        for node in nodes {
            self.doubt(node, version, now, now);
        }
        self.round += 1;
        for question in self.questions.values_mut() {
            question.wanted_round = self.round;
        }
        self.renew_soon();
        self.round
    }

    /// Asks a node until it answers. It can have taken over calls from `acts_from` on.
    pub(crate) fn doubt(&mut self, node: NodeId, version: u64, acts_from: Instant, now: Instant) {
        let question = self.questions.entry(node).or_insert(Question {
            since: now,
            version,
            wanted_round: self.round,
            finished_round: self.round,
            pending: None,
            next_at: now,
            miss: None,
            is_former_primary: false,
            is_dead: false,
            acts_from,
            may_run_at: now,
            may_resume: false,
        });
        question.acts_from = question.acts_from.min(acts_from);
        self.round += 1;
        question.version = version;
        question.wanted_round = self.round;
    }

    /// Asks a crashed node whose call this process has taken over, until its next process answers.
    pub(crate) fn doubt_former_primary(&mut self, node: NodeId) {
        self.replaced.insert(node);
    }

    /// Whether this process has not run for longer than a lease lasts. Notes `now` as the time of the last run, so each
    /// `Protocol::advance` must call it once.
    pub(crate) fn notice_pause(&mut self, lease: Duration, config: &Config, now: Instant) -> bool {
        let pause = now - self.advanced_at.replace(now).unwrap_or(now);
        self.insists_until.take_if(|until| now >= *until);
        // A BYE that has waited in a socket meanwhile does not show that the call's end is still unreported.
        if pause > config.max_outage {
            self.insists_until = Some(now + RETURN_TIMEOUT);
        }
        pause > lease
    }

    /// Gives no further lease until a round has finished.
    pub(crate) fn withhold_lease(&mut self, round: u64, now: Instant) {
        self.pause_round = round;
        // A node that was dead before the pause may have restarted during it.
        for question in self.questions.values_mut() {
            question.may_run_at = now;
        }
    }

    pub(crate) fn renew_soon(&mut self) {
        self.renews_at = None;
    }

    /// Drops the questions to nodes that can no longer have a call.
    pub(crate) fn follow_members(
        &mut self,
        own: &OwnCalls,
        members: &Members,
        config: &Config,
        now: Instant,
    ) {
        for node in std::mem::take(&mut self.replaced) {
            self.doubt(node, own.version(), now + config.silence_timeout, now);
            if let Some(question) = self.questions.get_mut(&node) {
                question.is_former_primary = true;
            }
        }
        // The calls of a removed node go to its own standby, which tells this process.
        self.questions.retain(|node, question| {
            question.follow_health(!members.may_run(*node), config, now);
            let may_return = !question.is_dead || question.is_former_primary || question.may_resume;
            let matters = may_return && members.get(*node).is_some() && !own.is_empty();
            question.pending.is_some() || (matters && now < question.since + MAX_DOUBT)
        });
    }

    /// Sends the questions that are due.
    pub(crate) fn send_questions(
        &mut self,
        primary: Process,
        own: &OwnCalls,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        for (&node, question) in &mut self.questions {
            if question.pending.is_some() || now < question.next_at {
                continue;
            }
            let epochs: Vec<_> = own
                .iter()
                .filter(|(_, call)| call.copied_since <= question.version)
                .map(|(id, call)| (id.clone(), call.copy.epoch))
                .collect();
            question.pending = Some(Pending {
                sent_at: now,
                round: question.wanted_round,
                epochs: epochs.iter().cloned().collect(),
            });
            outputs.push_back(Output::Send(Box::new(Outgoing {
                node,
                topic: Topic::Fence,
                timeout: QUESTION_TIMEOUT,
                request: Request::Survey(Survey {
                    primary,
                    epochs,
                    ..Survey::default()
                }),
            })));
        }
    }

    /// Renews the lease at least four times in its duration.
    pub(crate) fn renew(
        &mut self,
        own: &OwnCalls,
        duration: Duration,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        if own.is_empty() {
            // A pause does not matter without calls, so an idle gateway is not woken.
            self.advanced_at = None;
            self.renews_at = None;
            return;
        }
        if self.renews_at.is_some_and(|at| now < at) {
            return;
        }
        self.renews_at = Some(now + MAX_RENEWAL_INTERVAL.min(duration / 4));
        if !self.is_asking(self.pause_round) {
            self.lease = Some(now + duration);
        }
        outputs.push_back(Output::Fence {
            superseded: own.superseded(),
            lease: self.lease.unwrap_or(now),
        });
    }

    /// Handles the outcome of a question. Returns the epochs that it has named.
    pub(crate) fn handle_reply(
        &mut self,
        node: NodeId,
        is_answered: bool,
        now: Instant,
    ) -> BTreeMap<CallId, u32> {
        self.renew_soon();
        let Some(question) = self.questions.get_mut(&node) else {
            return BTreeMap::new();
        };
        let Some(pending) = question.pending.take() else {
            return BTreeMap::new();
        };
        question.finished_round = pending.round;
        question.miss = if is_answered {
            None
        } else if now < pending.sent_at + QUESTION_TIMEOUT {
            Some(Miss::Refused)
        } else {
            Some(Miss::TimedOut)
        };
        let pause = if is_answered {
            QUESTION_PAUSE
        } else {
            RETRY_PAUSE
        };
        question.next_at = now + pause;
        // A doubt also ends with the last call that the node may have.
        let is_settled = is_answered || pending.epochs.is_empty();
        if is_settled && pending.round >= question.wanted_round {
            self.questions.remove(&node);
            self.settled_at = Some(now);
        }
        pending.epochs
    }

    /// Whether a doubt about any node has ended within this time.
    pub(crate) fn has_settled_within(&self, time: Duration, now: Instant) -> bool {
        self.settled_at.is_some_and(|at| now < at + time)
    }

    /// Whether a node has yet to say that it has taken no call over.
    pub(crate) fn doubts(&self, node: NodeId) -> bool {
        self.questions.contains_key(&node)
    }

    pub(crate) fn ownership(&self, call: &OwnCall) -> Ownership {
        let mut questions = self
            .questions
            .values()
            .filter(|question| question.may_run() || question.may_resume);
        if call.state == State::Superseded {
            Ownership::Moved
        } else if self.is_asking(call.awaited_round) {
            Ownership::Asking
        } else if questions.any(|question| call.copied_since <= question.version) {
            Ownership::InDoubt
        } else {
            Ownership::Certain
        }
    }

    /// A node that has already failed to answer delays nothing, because a far region must not stall calls.
    fn is_asking(&self, round: u64) -> bool {
        self.questions
            .values()
            .filter(|question| !question.is_dead)
            .any(|question| match question.miss {
                None => question.finished_round < round,
                Some(_) => self.insists_until.is_some(),
            })
    }
}
