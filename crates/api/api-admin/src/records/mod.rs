//! Statistics and erasure of call records.

mod erasure;
mod grouping;
mod recordings;
mod stats;
pub(crate) mod stores;

pub(crate) use self::erasure::ErasureService;
pub(crate) use self::grouping::trunk_name;
pub(crate) use self::stats::StatsService;
