//! Statistics and erasure of call records, and the judgement of a guarded change by these statistics.

mod canary;
mod erasure;
mod exits;
mod grouping;
mod recordings;
mod stats;
pub(crate) mod stores;

pub(crate) use self::canary::CanaryJudge;
pub(crate) use self::erasure::ErasureService;
pub(crate) use self::grouping::trunk_name;
pub(crate) use self::stats::StatsService;
