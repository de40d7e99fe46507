//! Reports failures and successes to the board of this process.

use std::fmt::Display;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tandem_model::ProjectId;
use tandem_tasks::lock;

use crate::board::Board;
use crate::share::Outcome;
use crate::{Check, Problem};

/// The most bytes that are kept of a text. It may quote the error of a server.
const MAX_TEXT_LEN: usize = 400;

/// Global like the metrics, so that code at any depth can report without a handle.
static BOARD: Mutex<Board> = Mutex::new(Board::new());

/// Names something that can fail: a check, the thing that it watches, and the project of that thing.
///
/// Its methods take one lock and never block for long, so the SIP threads may call them.
#[derive(Clone, Copy, Debug)]
pub struct Incident<'a> {
    check: Check,
    project: ProjectId,
    source: &'a str,
    remedy: &'a str,
}

impl<'a> Incident<'a> {
    /// An incident of the node, which the default project sees. `source` is as in [`Problem::source`].
    #[must_use]
    pub const fn new(check: Check, source: &'a str) -> Self {
        Self {
            check,
            project: ProjectId::DEFAULT,
            source,
            remedy: "",
        }
    }

    /// Lets this project see the incident.
    #[must_use]
    pub const fn in_project(self, project: ProjectId) -> Self {
        Self { project, ..self }
    }

    /// Replaces the check's own remedy.
    #[must_use]
    pub const fn with_remedy(self, remedy: &'a str) -> Self {
        Self { remedy, ..self }
    }

    /// The name of the check. An error in the log that has it in the field `check` does not also raise
    /// [`Check::ErrorLogged`].
    #[must_use]
    pub fn name(self) -> &'static str {
        self.check.name()
    }

    /// Reports one occurrence. Report a lasting failure again at each attempt, because a problem expires.
    ///
    /// `text` is as in [`Problem::text`]. Occurrences with the same text are counted together.
    pub fn raise(self, text: impl Display) {
        self.add(text, Outcome::Failed, 1);
    }

    /// Like [`Self::raise`], for a state that a timer finds again and again. It counts no occurrences.
    pub fn hold(self, text: impl Display) {
        self.add(text, Outcome::Failed, 0);
    }

    /// Like [`Self::raise`], for a bad call that healthy trunks have too, such as one to an unknown number. It takes more of
    /// these, and a larger share, to make a problem.
    pub fn suspect(self, text: impl Display) {
        self.add(text, Outcome::Suspect, 1);
    }

    fn add(self, text: impl Display, outcome: Outcome, count: u64) {
        let mut text = text.to_string();
        text.truncate(text.floor_char_boundary(MAX_TEXT_LEN));
        let mut problem = Problem {
            source: self.source.to_owned(),
            count,
            ..Problem::new(self.check, text).in_project(self.project)
        };
        if !self.remedy.is_empty() {
            problem = problem.with_remedy(self.remedy);
        }
        let is_new = lock(&BOARD).add(problem, outcome, Instant::now());
        if is_new {
            tracing::debug!(check = self.name(), project = %self.project, "a health check is raised");
        }
    }

    /// Reports that the source has worked, which ends or shortens its problems.
    pub fn resolve(self) {
        lock(&BOARD).note_success(self.check, self.project, self.source, Instant::now());
    }

    /// Ends the problem with this text at once, because it was raised by mistake.
    pub fn withdraw(self, text: &str) {
        lock(&BOARD).withdraw(self.check, self.project, self.source, text);
    }

    /// Reports the outcome of one attempt. The text of a failure is `failure`, followed by the error.
    pub fn report<T>(self, failure: &str, outcome: &Result<T, impl Display>) {
        match outcome {
            Ok(_) => self.resolve(),
            Err(error) => self.raise(format_args!("{failure}: {error}")),
        }
    }
}

/// The problems that were raised in this process and are not over, in the order of their checks.
#[must_use]
pub fn recent_problems() -> Vec<Problem> {
    lock(&BOARD).problems(Instant::now())
}

/// The subset of [`recent_problems`] that a node keeps over a restart.
#[must_use]
pub fn recent_losses() -> Vec<Problem> {
    lock(&BOARD).problems_of(Check::is_loss, Instant::now())
}

/// Ends the losses of one check or of all, unless they have occurred within `min_age`. Returns their number.
#[must_use]
pub fn acknowledge_losses(check: Option<Check>, min_age: Duration) -> usize {
    lock(&BOARD).acknowledge(check, min_age, Instant::now())
}

/// Takes over a problem of this node's former process, for the rest of its lifetime.
pub fn restore(problem: Problem) {
    lock(&BOARD).add(problem, Outcome::Failed, Instant::now());
}
