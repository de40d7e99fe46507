//! The page tokens of a list of calls: those for clients, and those that nodes send each other.

use std::collections::BTreeMap;
use std::ops::{Index, IndexMut};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_api_base::ApiError;
use tandem_api_base::paging::read_token;
use tandem_call_log::CallPosition;
use tandem_call_store::Table;
use tandem_model::Timestamp;
use tandem_wire::admin as wire;

use crate::call_to_wire::time;

/// The start of a call in Unix nanoseconds, and its id.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(super) struct Position(u64, String);

impl Position {
    pub(super) fn new(started: Timestamp, call_id: String) -> Self {
        Self(started.unix_nanos, call_id)
    }

    pub(super) fn from_call(call: &wire::Call) -> Self {
        Self::new(
            time(call.start_time.unwrap_or_default()),
            call.call_id.clone(),
        )
    }

    pub(super) fn borrowed(&self) -> CallPosition<'_> {
        (Timestamp { unix_nanos: self.0 }, &self.1)
    }
}

/// One value for the admitted calls, and one for those that were refused at once.
#[derive(Clone, Copy, Default, Debug, Serialize, Deserialize)]
pub(super) struct PerTable<T> {
    #[serde(rename = "a")]
    admitted: T,
    #[serde(rename = "r")]
    refused: T,
}

impl<T> PerTable<T> {
    pub(super) fn from_fn(mut value: impl FnMut(Table) -> T) -> Self {
        Self {
            admitted: value(Table::Calls),
            refused: value(Table::Refused),
        }
    }
}

impl<T> Index<Table> for PerTable<T> {
    type Output = T;

    fn index(&self, table: Table) -> &T {
        match table {
            Table::Calls => &self.admitted,
            Table::Refused => &self.refused,
        }
    }
}

impl<T> IndexMut<Table> for PerTable<T> {
    fn index_mut(&mut self, table: Table) -> &mut T {
        match table {
            Table::Calls => &mut self.admitted,
            Table::Refused => &mut self.refused,
        }
    }
}

/// A list continues before these. Refused calls have their own position, because they get only half of each page.
pub(super) type Positions = PerTable<Option<Position>>;

/// The token for a client.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(super) struct Cursor {
    #[serde(flatten)]
    pub(super) positions: Positions,
    /// The thousandths of the previous page that each node had, of admitted and of refused calls. They only decide how
    /// many calls a node is asked for first.
    #[serde(rename = "s", default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) shares: BTreeMap<u64, (u16, u16)>,
}

/// The token with which a node asks another for its part of a page.
///
/// The token of the response has [`Positions`], for the tables in which the search has stopped at its bound.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(super) struct PartRequest {
    #[serde(flatten)]
    pub(super) positions: Positions,
    /// The number of calls that are wanted.
    #[serde(rename = "n")]
    pub(super) counts: PerTable<usize>,
}

/// Filters of Twilio's and VideoSDK's lists that `ListCallsRequest` lacks. Each is described at `CallQuery`.
///
/// They travel in the token of a `PartRequest`. A node with release 0.4.0 ignores them, and sends too many calls.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct ExtraFilters {
    pub end_status: String,
    pub has_whole_numbers: bool,
    pub text: String,
}

/// The whole token for another node.
#[derive(Default, Debug, Serialize, Deserialize)]
pub(super) struct PartToken {
    #[serde(flatten)]
    pub(super) part: PartRequest,
    #[serde(rename = "f", default)]
    pub(super) filters: ExtraFilters,
}

/// Reads any of these tokens. An empty text gives the default.
pub(super) fn read<T: DeserializeOwned + Default>(token: &str) -> Result<T, ApiError> {
    Ok(read_token("page_token", token)?.unwrap_or_default())
}

pub(super) fn table_of(call: &wire::Call) -> Table {
    if call.refused_at_once {
        Table::Refused
    } else {
        Table::Calls
    }
}
