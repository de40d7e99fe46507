//! The claims to all lines, and this node's take-overs. No I/O.
//!
//! A *line* is an outbound trunk that one gateway registers at its provider. A *claim* says that a node does so, and
//! with which Contact. In a *take-over*, this node announces a claim with a higher *term*, and then sends a REGISTER
//! that removes the earlier Contacts. The former gateway keeps the line until that has succeeded.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_membership::nodes::Incarnation;
use tandem_model::TrunkId;

use super::claims::{Claim, ClaimStage, Claims};

/// The time between the announcement of a take-over and its REGISTER. Calls on their way to the former gateway leave
/// meanwhile, and new ones wait.
const NOTICE_TIME: Duration = Duration::from_millis(200);
/// The shortest time between two take-overs of a line by one node. Nodes that disagree must not flood the registrar.
const MIN_TAKE_OVER_INTERVAL: Duration = Duration::from_secs(3);

/// The part of this gateway in the registration of a line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LineDuty {
    /// The gateway does not register the line, and removes its Contact if it has one.
    None,
    /// The gateway registers the line.
    Register(LineTerm),
    /// Another gateway has replaced this one's Contact or takes it over, so there is nothing to remove.
    Yield,
}

/// One take-over of a line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LineTerm {
    /// The term. When it changes, the gateway must send a new REGISTER.
    pub number: u64,
    /// The Contacts to remove with it; `None` if no other process can have registered the line.
    pub former: Option<Vec<String>>,
}

/// The gateway that should register a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Choice {
    /// This node. It waits with a take-over until it knows the claims of the others.
    Own { is_informed: bool, is_alone: bool },
    /// A node that will replace this one's Contact.
    Successor,
    /// No gateway runs.
    Nobody,
    /// The gateway that has the line's source address, or will get it. It may register the same Contact as this node, so
    /// this node must not remove that.
    WithSourceIp,
}

/// All claims of one node.
pub(super) struct Report {
    pub(super) node: NodeId,
    pub(super) sender: Sender,
    pub(super) claims: BTreeMap<TrunkId, Claim>,
    /// The released claims that it knows, of any node. The receiver may have been down when they were made.
    pub(super) released: Vec<(TrunkId, NodeId, Claim)>,
}

/// The state of a node at the time of its report.
#[derive(Clone, Copy, Default)]
pub(super) struct Sender {
    pub(super) incarnation: Incarnation,
    pub(super) version: u64,
    pub(super) is_leaving: bool,
}

struct TakeOver {
    term: LineTerm,
    replaced: Claims,
    began: Instant,
    registers_at: Instant,
}

/// The numbers of lines and of nodes bound its size.
#[derive(Default)]
pub(super) struct Table {
    node: NodeId,
    own: Sender,
    others: BTreeMap<NodeId, Sender>,
    lines: BTreeMap<TrunkId, Claims>,
    take_overs: BTreeMap<TrunkId, TakeOver>,
    /// The number of new reports from other nodes.
    merges: u64,
    last_take_over: Option<Instant>,
}

impl Table {
    pub(super) fn new(
        node: NodeId,
        incarnation: Incarnation,
        saved: BTreeMap<TrunkId, Claims>,
    ) -> Self {
        let mut table = Self {
            node,
            lines: saved,
            ..Self::default()
        };
        table.own.incarnation = incarnation;
        table
    }

    pub(super) fn lines(&self) -> &BTreeMap<TrunkId, Claims> {
        &self.lines
    }

    /// The version of this node's report.
    pub(super) fn version(&self) -> u64 {
        self.own.version
    }

    /// Grows with each change of a claim. `None` while [`Self::decide`] may change its answer with time alone.
    pub(super) fn settled_version(&self, now: Instant) -> Option<u64> {
        self.last_take_over
            .is_none_or(|began| now >= began + MIN_TAKE_OVER_INTERVAL)
            .then_some(self.own.version + self.merges)
    }

    pub(super) fn sender(&self, node: NodeId) -> Option<Sender> {
        if node == self.node {
            return Some(self.own);
        }
        self.others.get(&node).copied()
    }

    pub(super) fn leave(&mut self) {
        self.own.is_leaving = true;
        self.own.version += 1;
    }

    /// The lines whose last registration is this node's.
    pub(super) fn held(&self) -> impl Iterator<Item = &TrunkId> {
        let held = self
            .lines
            .iter()
            .filter(|(_, claims)| claims.holder() == Some(self.node));
        held.map(|(line, _)| line)
    }

    /// Returns this node's duty for a line. Begins a take-over or releases the line first, if `choice` requires that.
    pub(super) fn decide(&mut self, line: &TrunkId, choice: Choice, now: Instant) -> LineDuty {
        let claims = self.lines.get(line).cloned().unwrap_or_default();
        let own = claims.of(self.node);
        let is_registered = own.is_some_and(|own| own.stage == ClaimStage::Registered);
        match choice {
            Choice::Own {
                is_informed,
                is_alone,
            } => {
                if is_informed && self.needs_take_over(line, &claims, now) {
                    self.take_over(line, claims, is_alone, now);
                }
                self.current_duty(line, now)
            }
            Choice::WithSourceIp if self.take_overs.contains_key(line) => {
                self.release(line);
                LineDuty::Yield
            }
            Choice::WithSourceIp => LineDuty::None,
            Choice::Successor | Choice::Nobody if claims.is_replaced(self.node) => {
                self.release(line);
                LineDuty::Yield
            }
            // The line stays here until the successor has it.
            Choice::Successor if is_registered => self.current_duty(line, now),
            Choice::Successor | Choice::Nobody => {
                self.release(line);
                LineDuty::None
            }
        }
    }

    /// Notes the progress of this node's registration. That of an earlier term is ignored.
    pub(super) fn note(&mut self, line: &TrunkId, claim: Claim) {
        let take_over = self.take_overs.get(line);
        let is_current = take_over.is_some_and(|one| one.term.number == claim.term);
        if let Some(claims) = self.lines.get_mut(line).filter(|_| is_current)
            && claims.of(self.node) != Some(&claim)
        {
            claims.set(self.node, claim);
            self.own.version += 1;
        }
    }

    /// Gives up the trunks that are no longer lines, and forgets them once all nodes have.
    pub(super) fn retain(&mut self, is_line: impl Fn(&TrunkId) -> bool) {
        let own = self.take_overs.keys().filter(|line| !is_line(line));
        for line in own.cloned().collect::<BTreeSet<_>>() {
            self.release(&line);
        }
        self.lines
            .retain(|line, claims| is_line(line) || !claims.is_released());
    }

    pub(super) fn report(&self) -> Report {
        let claims = self.take_overs.keys().filter_map(|line| {
            let claim = self.lines.get(line)?.of(self.node)?;
            Some((line.clone(), claim.clone()))
        });
        let released = self.lines.iter().flat_map(|(line, claims)| {
            let released = claims
                .iter()
                .filter(|(_, claim)| claim.stage == ClaimStage::Released);
            released.map(|(node, claim)| (line.clone(), node, claim.clone()))
        });
        Report {
            released: released.collect(),
            node: self.node,
            sender: self.own,
            claims: claims.collect(),
        }
    }

    /// Returns whether the report was new.
    pub(super) fn merge(&mut self, report: Report) -> bool {
        let is_known = self.sender(report.node).is_some_and(|known| {
            known.incarnation == report.sender.incarnation && known.version >= report.sender.version
        });
        if is_known {
            return false;
        }
        self.others.insert(report.node, report.sender);
        self.merges += 1;
        for (line, claims) in &mut self.lines {
            if !report.claims.contains_key(line) {
                claims.release(report.node);
            }
        }
        for (line, claim) in report.claims {
            self.lines.entry(line).or_default().set(report.node, claim);
        }
        for (line, node, claim) in report.released {
            self.lines.entry(line).or_default().recall(node, claim);
        }
        true
    }

    fn needs_take_over(&self, line: &TrunkId, claims: &Claims, now: Instant) -> bool {
        self.take_overs.get(line).is_none_or(|last| {
            now >= last.began + MIN_TAKE_OVER_INTERVAL
                && (claims.has_rival(self.node, &last.replaced)
                    || claims.is_unblocked(self.node, &last.replaced))
        })
    }

    fn take_over(&mut self, line: &TrunkId, replaced: Claims, is_alone: bool, now: Instant) {
        let contacts = replaced.contacts();
        let term = LineTerm {
            number: replaced.next_term(),
            former: (!is_alone || !contacts.is_empty()).then_some(contacts),
        };
        let own = replaced.of(self.node);
        let claim = Claim {
            term: term.number,
            contact: own.map(|own| own.contact.clone()).unwrap_or_default(),
            stage: ClaimStage::Trying,
        };
        let has_holder = replaced.holder().is_some() && !self.take_overs.contains_key(line);
        let take_over = TakeOver {
            term,
            replaced,
            began: now,
            registers_at: if has_holder { now + NOTICE_TIME } else { now },
        };
        let claims = self.lines.entry(line.clone()).or_default();
        claims.set(self.node, claim);
        self.take_overs.insert(line.clone(), take_over);
        self.last_take_over = Some(now);
        self.own.version += 1;
    }

    fn current_duty(&self, line: &TrunkId, now: Instant) -> LineDuty {
        let take_over = self.take_overs.get(line);
        let due = take_over.filter(|one| one.registers_at <= now);
        due.map_or(LineDuty::None, |one| LineDuty::Register(one.term.clone()))
    }

    fn release(&mut self, line: &TrunkId) {
        if self.take_overs.remove(line).is_some()
            && let Some(claims) = self.lines.get_mut(line)
        {
            claims.release(self.node);
            self.own.version += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_settles_after_the_timers_of_a_take_over() {
        let line = TrunkId::try_new("ST_1").expect("an id");
        let own = Choice::Own {
            is_informed: true,
            is_alone: false,
        };
        let now = Instant::now();
        let later = now + MIN_TAKE_OVER_INTERVAL;
        let mut table = Table::default();
        table.decide(&line, own, now);
        assert_eq!(table.settled_version(now + NOTICE_TIME), None);
        let settled = table.settled_version(later).expect("no timer");
        table.decide(&line, own, later);
        assert_eq!(table.settled_version(later), Some(settled));
        table.merge(Table::new(2, Incarnation(1), BTreeMap::new()).report());
        assert!(table.settled_version(later) > Some(settled));
    }

    #[test]
    fn line_follows_its_source_ip_without_removal() {
        let line = TrunkId::try_new("ST_1").expect("an id");
        let own = Choice::Own {
            is_informed: true,
            is_alone: false,
        };
        let mut table = Table::default();
        let mut decide = |choice| table.decide(&line, choice, Instant::now());
        assert_eq!(decide(Choice::WithSourceIp), LineDuty::None);
        assert!(matches!(decide(own), LineDuty::Register(term) if term.number == 1));
        assert_eq!(decide(Choice::WithSourceIp), LineDuty::Yield);
        assert!(matches!(decide(own), LineDuty::Register(term) if term.number == 2));
    }
}
