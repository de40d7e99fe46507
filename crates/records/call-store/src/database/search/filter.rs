//! The conditions of a search, and the indexes that can serve them.

use std::ops::RangeInclusive;

use tandem_call_log::{CallQuery, Direction};
use tandem_model::ProjectId;

use crate::database::condition::Condition;
use crate::sql::{Value, storable};

/// [`tandem_model::end_status`] of a row. Neither an index nor a column has it, because both make each record dearer.
const END_STATUS: &str = "CASE WHEN answered_ns IS NOT NULL THEN 'completed' \
    WHEN reason = 'no-answer' THEN 'no-answer' WHEN reason = 'node-lost' THEN 'failed' \
    WHEN reason = 'removed' OR final_status = 487 THEN 'canceled' \
    WHEN final_status IN (486, 600, 603) THEN 'busy' ELSE 'failed' END";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Party {
    From,
    To,
}

impl Party {
    /// The expression that its index has.
    pub(super) fn digits(self) -> &'static str {
        match self {
            Self::From => "ltrim(from_number, '+')",
            Self::To => "ltrim(to_number, '+')",
        }
    }
}

/// A way to find calls by an index. Those that usually select fewer calls sort first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Index {
    /// A name of one call, by the index with this suffix.
    Name(&'static str),
    Room(String),
    NumberPrefix(Party),
    Trunk,
    Project,
    /// All entries of the index have to be read.
    NumberPart(Party),
}

impl Index {
    /// Whether only one call has a key. Peers choose the other names, and may repeat them in every call.
    pub(super) fn is_unique(&self) -> bool {
        matches!(self, Self::Name("id"))
    }

    /// The name in SQLite, after that of the table.
    pub(super) fn suffix(&self) -> &'static str {
        match self {
            Self::Name(suffix) => suffix,
            Self::Room(_) => "rooms",
            Self::NumberPrefix(Party::From) | Self::NumberPart(Party::From) => "from",
            Self::NumberPrefix(Party::To) | Self::NumberPart(Party::To) => "to",
            Self::Trunk => "trunk",
            Self::Project => "project",
        }
    }
}

/// A condition that an index can serve.
#[derive(Clone, Debug)]
pub(super) struct Key {
    pub(super) index: Index,
    pub(super) condition: Condition,
}

/// Conditions that all must hold.
#[derive(Clone, Default, Debug)]
pub(super) struct Filter {
    condition: Condition,
    /// Sorted by their indexes.
    keys: Vec<Key>,
}

impl Filter {
    /// Leaves out the times, the states, the trunk, the statuses and [`CallQuery::number`].
    pub(super) fn new(query: &CallQuery<'_>) -> Self {
        let mut filter = Self::default();
        filter.require_text("direction", query.direction.map_or("", Direction::name));
        if !query.rule.is_empty() {
            let values = [
                query.rule.into(),
                format!(" {} ", query.rule).as_str().into(),
            ];
            filter.require("(rule_id = ? OR instr(later_rules, ?) > 0)", values);
        }
        filter.require_text("agent", query.agent);
        filter.require_text(END_STATUS, query.end_status);
        filter.require_part_of_texts(query.text, query.hides_numbers);
        if let Some(reason) = query.reason {
            let values = [reason.code().into(), format!(" {reason} ").as_str().into()];
            filter.require("(reason = ? OR instr(notices, ?) > 0)", values);
        }
        if let Some(mos) = query.max_mos {
            filter.require("mos <= ?", [Value::Real(mos.into())]);
        }
        if let Some(node) = query.node {
            filter.require("node_id = ?", [node.into()]);
        }
        if !query.room.is_empty() {
            let condition = Condition::new("room = ?", [query.room.into()]);
            filter.add_key(Index::Room(storable(query.room)), condition);
        }
        for (party, number) in [(Party::To, &query.to), (Party::From, &query.from)] {
            if query.has_whole_numbers {
                filter.require_whole_number(party, number, query.hides_numbers);
            } else {
                filter.require_number(party, number, query.hides_numbers);
            }
        }
        if !query.sip_call_id.is_empty() {
            filter.require_name("sip_call_id", "sip_call_id", query.sip_call_id);
            if query.hides_numbers {
                filter.require("number_is_hidden = 0", []);
            }
        }
        filter
    }

    /// All conditions, with those of the keys.
    pub(super) fn condition(&self) -> &Condition {
        &self.condition
    }

    /// The best key is the first.
    pub(super) fn keys(&self) -> &[Key] {
        &self.keys
    }

    /// Whether it asks for a name that only one call has, as a rule.
    pub(super) fn has_name(&self) -> bool {
        self.keys
            .iter()
            .any(|key| matches!(key.index, Index::Name(_)))
    }

    /// Each `?` stands for one of the values.
    pub(super) fn require<const N: usize>(&mut self, condition: &str, values: [Value; N]) {
        self.condition.require(&Condition::new(condition, values));
    }

    /// An empty text matches every call.
    pub(super) fn require_text(&mut self, column: &str, text: &str) {
        if !text.is_empty() {
            self.require(&format!("{column} = ?"), [text.into()]);
        }
    }

    pub(super) fn require_name(&mut self, index: &'static str, column: &str, name: &str) {
        let condition = Condition::new(&format!("{column} = ?"), [Value::key(name)]);
        self.add_key(Index::Name(index), condition);
    }

    /// The last trunk of a call, with its final status. An empty id matches every trunk.
    pub(super) fn require_trunk(&mut self, id: &str, statuses: Option<&RangeInclusive<u16>>) {
        if let Some(statuses) = statuses {
            let limits = [statuses.start(), statuses.end()].map(|status| u64::from(*status).into());
            self.require("final_status BETWEEN ? AND ?", limits);
        }
        if !id.is_empty() {
            self.add_key(
                Index::Trunk,
                Condition::new("trunk_id = ?", [Value::key(id)]),
            );
        }
    }

    /// `statuses` is one status, or all of one class.
    pub(super) fn require_failed_trunk(
        &mut self,
        id: &str,
        statuses: Option<&RangeInclusive<u16>>,
    ) {
        let word = match statuses.map(|statuses| (statuses.start(), statuses.end())) {
            None => format!(" {id}:"),
            Some((first, last)) if first == last => format!(" {id}:{first} "),
            Some((first, _)) => format!(" {id}:{}", first / 100),
        };
        self.require("instr(failed_trunks, ?) > 0", [word.as_str().into()]);
    }

    pub(super) fn require_project(&mut self, project: ProjectId) {
        let field = [project.to_field().as_str().into()];
        if project.is_default() {
            self.require("project = ?", field);
        } else {
            // A partial index is used only if the statement repeats its condition.
            let condition = Condition::new("project = ? AND project <> ''", field);
            self.add_key(Index::Project, condition);
        }
    }

    /// As [`CallQuery::from`].
    pub(super) fn require_number(&mut self, party: Party, part: &str, hides_numbers: bool) {
        if part.is_empty() {
            return;
        }
        let digits = party.digits();
        if let Some(beginning) = part.strip_prefix('+') {
            let after = format!("{beginning}{}", char::MAX);
            let limits = [beginning.into(), after.as_str().into()];
            let condition = Condition::new(&format!("{digits} BETWEEN ? AND ?"), limits);
            self.add_key(Index::NumberPrefix(party), condition);
        } else {
            let condition = Condition::new(&format!("instr({digits}, ?) > 0"), [part.into()]);
            self.add_key(Index::NumberPart(party), condition);
        }
        self.exclude_hidden(party, hides_numbers);
    }

    fn require_whole_number(&mut self, party: Party, number: &str, hides_numbers: bool) {
        if !number.is_empty() {
            let digits = [number.trim_start_matches('+').into()];
            let condition = Condition::new(&format!("{} = ?", party.digits()), digits);
            self.add_key(Index::NumberPrefix(party), condition);
            self.exclude_hidden(party, hides_numbers);
        }
    }

    /// As [`CallQuery::text`].
    fn require_part_of_texts(&mut self, part: &str, hides_numbers: bool) {
        if part.is_empty() {
            return;
        }
        let [from, to, room] = ["from_number", "to_number", "room"]
            .map(|column| format!("instr(lower({column}), ?) > 0"));
        let hidden = if hides_numbers {
            " OR number_is_hidden = 1"
        } else {
            ""
        };
        self.require(
            &format!("({from} OR {to} OR {room}{hidden})"),
            [part; 3].map(Value::from),
        );
    }

    fn exclude_hidden(&mut self, party: Party, hides_numbers: bool) {
        if hides_numbers {
            let hiding_direction = match party {
                Party::From => Direction::Inbound,
                Party::To => Direction::Outbound,
            };
            self.require(
                "(number_is_hidden = 0 OR direction <> ?)",
                [hiding_direction.name().into()],
            );
        }
    }

    fn add_key(&mut self, index: Index, condition: Condition) {
        self.condition.require(&condition);
        let place = self.keys.partition_point(|key| key.index <= index);
        self.keys.insert(place, Key { index, condition });
    }
}
