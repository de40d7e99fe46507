//! Asks the DNS the questions of RFC 3263.
//!
//! A question that has failed, or is overdue, counts as an empty answer, so the look-up goes on to the backup, the next
//! transport or the plain address. An overdue answer is awaited only while there is no target at all.

use std::net::IpAddr;
use std::pin::pin;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{FuturesOrdered, FuturesUnordered};
use futures::{FutureExt as _, StreamExt as _};
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use tandem_dns::{Answer, DnsClient};
use tandem_sip_proto::locate::{
    Abilities, Answers, Destination, Located, Naptr, Question, Srv, Target,
};

/// The most questions for one full name: a foreign name server chooses how many names its answers have.
const MAX_QUESTIONS: usize = 48;

type Queries = FuturesUnordered<BoxFuture<'static, (Question, Answer)>>;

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
        running.extend(waiting.next().map(Locator::with_timely_answers));
        tokio::select! {
            located = running.next() => match located {
                Some(locator) if locator.targets.is_empty() => without_targets.push(locator.with_late_answers()),
                Some(locator) => return Some(locator.targets),
                None => break,
            },
            // In an outage, the delays of all search domains would add up. The results still count in their order.
            () = &mut slow, if waiting.len() > 0 => {
                for locator in &mut waiting {
                    running.push_back(locator.with_timely_answers());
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
    abilities: &'a Abilities,
    destination: Destination,
    /// Orders SRV records of equal priority.
    random: u64,
    /// Has an entry for each question that was asked, which is empty until its records come.
    answers: Answers,
    question_count: usize,
    timely: Queries,
    overdue: Queries,
    has_failure: bool,
    targets: Vec<Target>,
}

impl<'a> Locator<'a> {
    pub(crate) fn new(
        dns: &'a DnsClient,
        abilities: &'a Abilities,
        destination: Destination,
    ) -> Self {
        Self {
            dns,
            abilities,
            destination,
            random: rand::random(),
            answers: Answers::default(),
            question_count: 0,
            timely: Queries::new(),
            overdue: Queries::new(),
            has_failure: false,
            targets: Vec::new(),
        }
    }

    /// Goes on until only overdue questions are left.
    async fn with_timely_answers(mut self) -> Self {
        loop {
            while let Some((question, answer)) = self.timely.next().await {
                self.take(question, answer);
            }
            while let Some(Some((question, answer))) = self.overdue.next().now_or_never() {
                self.take(question, answer);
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

    /// Goes on until there is a target, or no question is left.
    async fn with_late_answers(mut self) -> Self {
        while self.targets.is_empty()
            && let Some((question, answer)) = self.overdue.next().await
        {
            self.take(question, answer);
            self = self.with_timely_answers().await;
        }
        self
    }

    fn ask(&mut self, question: &Question) {
        self.take(question.clone(), Answer::Records(Vec::new()));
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
            let question = question.clone();
            let answer = self.dns.ask(name, kind);
            self.timely
                .push(answer.map(|answer| (question, answer)).boxed());
        }
    }

    fn take(&mut self, question: Question, answer: Answer) {
        match answer {
            Answer::Records(records) => add(&mut self.answers, question, records),
            Answer::Failed => self.has_failure = true,
            Answer::Overdue(pending) => self
                .overdue
                .push(pending.map(|answer| (question, answer)).boxed()),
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
