//! Asks the DNS the questions of RFC 3263.
//!
//! A question that has failed, or is overdue, counts as an empty answer, so the look-up goes on to the backup, the next
//! transport or the plain address. An overdue answer gets a grace period if it could give the first target, and is
//! awaited beyond that only while there is no target at all.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::pin::pin;
use std::sync::Mutex;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{FuturesOrdered, FuturesUnordered};
use futures::{FutureExt as _, StreamExt as _};
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use tandem_dns::{Answer, DnsClient};
use tandem_limits::RecentMap;
use tandem_sip_proto::locate::{
    Abilities, Answers, Destination, Located, Naptr, Question, Srv, Target,
};
use tandem_tasks::lock;
use tokio::time::{Instant, timeout_at};

/// The most questions for one full name: a foreign name server chooses how many names its answers have.
const MAX_QUESTIONS: usize = 48;
/// How long a query gets no grace period after it has been awaited in vain (RFC 8767 §5).
const FAILURE_LIFETIME: Duration = Duration::from_secs(30);
/// The most failed queries that are remembered.
const MAX_FAILURES: usize = 4096;

/// A question for addresses has one query for each IP family.
type Query = (Question, RecordType);
type Queries = FuturesUnordered<BoxFuture<'static, (Query, Answer)>>;

/// The further wait for overdue queries. All look-ups share it.
pub(crate) struct GracePeriod {
    length: Duration,
    /// The failures that `dns` remembers do not serve here: they include a slow query whose answer is still on its way.
    failed_at: Mutex<RecentMap<(String, RecordType), Option<Instant>>>,
}

impl GracePeriod {
    pub(crate) fn new(length: Duration) -> Self {
        Self {
            length,
            failed_at: Mutex::new(RecentMap::new(MAX_FAILURES)),
        }
    }

    /// The end of the wait for a query that has just become overdue.
    fn end(&self, query: &Query) -> Instant {
        let now = Instant::now();
        match lock(&self.failed_at).get(&Self::key(query)) {
            Some(Some(at)) if now < *at + FAILURE_LIFETIME => now,
            Some(_) | None => now + self.length,
        }
    }

    fn note_failure(&self, query: &Query) {
        *lock(&self.failed_at).entry(Self::key(query)) = Some(Instant::now());
    }

    fn key((question, kind): &Query) -> (String, RecordType) {
        let (Question::Naptr(name) | Question::Srv(name) | Question::Addresses(name)) = question;
        (name.clone(), *kind)
    }
}

/// The targets of the first full name that has any. Each name gets the whole procedure, so that the records of two search
/// domains never mix. `None` if there are no targets, and a question has failed.
pub(crate) async fn first_targets(
    locators: Vec<Locator<'_>>,
    soft_timeout: Duration,
) -> Option<Vec<Target>> {
    let mut waiting = locators.into_iter();
    let mut running = FuturesOrdered::new();
    let mut without_targets = FuturesUnordered::new();
    let mut slow = pin!(tokio::time::sleep(soft_timeout));
    loop {
        running.extend(waiting.next().map(Locator::with_best_answers));
        tokio::select! {
            located = running.next() => match located {
                Some(locator) if locator.targets.is_empty() => without_targets.push(locator.with_late_answers()),
                Some(locator) => return Some(locator.targets),
                None => break,
            },
            // In an outage, the delays of all search domains would add up. The results still count in their order.
            () = &mut slow, if waiting.len() > 0 => {
                for locator in &mut waiting {
                    running.push_back(locator.with_best_answers());
                }
            }
        }
    }
    let mut has_failure = false;
    while let Some(locator) = without_targets.next().await {
        if !locator.targets.is_empty() {
            return Some(locator.targets);
        }
        has_failure |= locator.has_failure;
    }
    (!has_failure).then(Vec::new)
}

/// The look-up of one full name.
pub(crate) struct Locator<'a> {
    dns: &'a DnsClient,
    grace: &'a GracePeriod,
    /// No grace period lasts beyond this.
    grace_limit: Instant,
    abilities: &'a Abilities,
    destination: Destination,
    /// Orders SRV records of equal priority.
    random: u64,
    /// Has an entry for each question that was asked, which is empty until its records come.
    answers: Answers,
    question_count: usize,
    timely: Queries,
    overdue: Queries,
    /// Has an entry for each overdue query.
    grace_ends: Vec<(Query, Instant)>,
    has_failure: bool,
    targets: Vec<Target>,
}

impl<'a> Locator<'a> {
    pub(crate) fn new(
        dns: &'a DnsClient,
        grace: &'a GracePeriod,
        grace_limit: Instant,
        abilities: &'a Abilities,
        destination: Destination,
    ) -> Self {
        Self {
            dns,
            grace,
            grace_limit,
            abilities,
            destination,
            random: rand::random(),
            answers: Answers::default(),
            question_count: 0,
            timely: Queries::new(),
            overdue: Queries::new(),
            grace_ends: Vec::new(),
            has_failure: false,
            targets: Vec::new(),
        }
    }

    /// Goes on until only overdue questions are left.
    async fn with_timely_answers(mut self) -> Self {
        loop {
            while let Some((query, answer)) = self.timely.next().await {
                self.take(query, answer);
            }
            while let Some(Some((query, answer))) = self.overdue.next().now_or_never() {
                self.take(query, answer);
            }
            let questions =
                match self
                    .destination
                    .locate(self.abilities, &self.answers, self.random)
                {
                    Located::Ask(questions) => questions,
                    Located::Found(targets) => return Self { targets, ..self },
                };
            self.question_count += questions.len();
            if self.question_count > MAX_QUESTIONS {
                return self;
            }
            for question in questions {
                self.ask(&question);
            }
        }
    }

    /// Goes on until no query in its grace period could give the first target.
    async fn with_best_answers(mut self) -> Self {
        loop {
            self = self.with_timely_answers().await;
            let ends = self.grace_ends.iter();
            let important = ends.filter(|(query, _)| self.could_come_first(query));
            let Some(end) = important.map(|(_, end)| *end).max() else {
                return self;
            };
            let Ok(Some((query, answer))) = timeout_at(end, self.overdue.next()).await else {
                for (query, _) in self.grace_ends.iter().filter(|(_, at)| *at <= end) {
                    self.grace.note_failure(query);
                }
                return self;
            };
            self.take(query, answer);
        }
    }

    /// Whether the answer could give a target that is as good as the best known one. It tries a placeholder as the answer,
    /// so that the rules for the order stay in [`Destination::locate`].
    fn could_come_first(&self, (question, kind): &Query) -> bool {
        let v4 = IpAddr::from(Ipv4Addr::UNSPECIFIED);
        let v6 = IpAddr::from(Ipv6Addr::UNSPECIFIED);
        let mut answers = self.answers.clone();
        match question {
            Question::Naptr(_) => return true,
            Question::Srv(name) => {
                let target = "placeholder.invalid".to_owned();
                answers.addresses.insert(target.clone(), vec![v4, v6]);
                let record = Srv {
                    priority: 0,
                    weight: 0,
                    port: 0,
                    target,
                };
                answers.srv.insert(name.clone(), vec![record]);
            }
            Question::Addresses(name) => {
                let ips = answers.addresses.entry(name.clone()).or_default();
                ips.push(if *kind == RecordType::A { v4 } else { v6 });
                ips.sort_by_key(IpAddr::is_ipv6);
                // The host wins against the others of its priority.
                for record in answers.srv.values_mut().flatten() {
                    record.priority = record
                        .priority
                        .saturating_mul(2)
                        .saturating_add(u16::from(record.target != *name));
                }
            }
        }
        match self
            .destination
            .locate(self.abilities, &answers, self.random)
        {
            Located::Found(targets) => targets
                .first()
                .is_some_and(|first| first.address.ip().is_unspecified()),
            Located::Ask(_) => false,
        }
    }

    /// Goes on until there is a target, or no question is left.
    async fn with_late_answers(mut self) -> Self {
        while self.targets.is_empty()
            && let Some((query, answer)) = self.overdue.next().await
        {
            self.take(query, answer);
            self = self.with_best_answers().await;
        }
        self
    }

    fn ask(&mut self, question: &Question) {
        add(&mut self.answers, question.clone(), Vec::new());
        match question {
            Question::Naptr(name) => self.query(question, name, RecordType::NAPTR),
            Question::Srv(name) => self.query(question, name, RecordType::SRV),
            Question::Addresses(name) => {
                if self.abilities.has_v4 {
                    self.query(question, name, RecordType::A);
                }
                if self.abilities.has_v6 {
                    self.query(question, name, RecordType::AAAA);
                }
            }
        }
    }

    fn query(&mut self, question: &Question, name: &str, kind: RecordType) {
        // An invalid name has no records.
        if let Ok(mut name) = Name::from_utf8(name) {
            name.set_fqdn(true);
            let query = (question.clone(), kind);
            let answer = self.dns.ask(name, kind);
            self.timely
                .push(answer.map(|answer| (query, answer)).boxed());
        }
    }

    fn take(&mut self, query: Query, answer: Answer) {
        if let Some(index) = self.grace_ends.iter().position(|(one, _)| *one == query) {
            self.grace_ends.swap_remove(index);
            if matches!(answer, Answer::Failed) {
                self.grace.note_failure(&query);
            }
        }
        match answer {
            Answer::Records(records) => add(&mut self.answers, query.0, records),
            Answer::Failed => self.has_failure = true,
            Answer::Overdue(pending) => {
                let end = self.grace.end(&query).min(self.grace_limit);
                self.grace_ends.push((query.clone(), end));
                self.overdue
                    .push(pending.map(|answer| (query, answer)).boxed());
            }
        }
    }
}

fn add(answers: &mut Answers, question: Question, records: Vec<RData>) {
    match question {
        Question::Naptr(name) => {
            let records = records.into_iter().filter_map(naptr).collect();
            answers.naptr.insert(name, records);
        }
        Question::Srv(name) => {
            let records = records.into_iter().filter_map(srv).collect();
            answers.srv.insert(name, records);
        }
        Question::Addresses(name) => {
            let ips = answers.addresses.entry(name).or_default();
            ips.extend(records.iter().filter_map(RData::ip_addr));
            // IPv4 comes first, whichever answer was faster.
            ips.sort_by_key(IpAddr::is_ipv6);
        }
    }
}

fn naptr(record: RData) -> Option<Naptr> {
    let RData::NAPTR(record) = record else {
        return None;
    };
    let replacement = plain(&record.replacement);
    let is_srv = record.flags.eq_ignore_ascii_case(b"s") && record.regexp.is_empty();
    is_srv.then(|| Naptr {
        order: record.order,
        preference: record.preference,
        service: String::from_utf8_lossy(&record.services).into_owned(),
        replacement,
    })
}

fn srv(record: RData) -> Option<Srv> {
    let RData::SRV(record) = record else {
        return None;
    };
    Some(Srv {
        priority: record.priority,
        weight: record.weight,
        port: record.port,
        target: plain(&record.target),
    })
}

/// A name without the final dot; the root stays `.`.
fn plain(name: &Name) -> String {
    let text = name.to_lowercase().to_utf8();
    match text.strip_suffix('.') {
        Some(rest) if !rest.is_empty() => rest.to_owned(),
        Some(_) | None => text,
    }
}
