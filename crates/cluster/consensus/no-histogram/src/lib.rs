//! Turns off openraft's histograms, by taking the place of the package `base2histogram`.
//!
//! openraft fills histograms even without its feature `runtime-stats`, when nothing can read them. The first histogram
//! of the real package builds lookup tables for all sixteen bucket widths, which take more memory than the rest of an
//! idle node. These types have the methods that openraft calls, and keep no samples.

use std::fmt;
use std::marker::PhantomData;

/// Discards its samples.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Histogram<T = ()>(PhantomData<T>);

impl<T> Histogram<T> {
    pub fn new() -> Self {
        Self(PhantomData)
    }

    pub fn record(&mut self, _value: u64) {}

    pub fn record_n(&mut self, _value: u64, _count: u64) {}

    pub fn percentile_stats(&self) -> PercentileStats {
        PercentileStats::default()
    }
}

/// The percentiles of no samples: all fields are 0.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct PercentileStats {
    pub samples: u64,
    pub p50: u64,
    pub p90: u64,
    pub p99: u64,
    pub p99_9: u64,
}

impl fmt::Display for PercentileStats {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("not recorded")
    }
}

/// An empty chart.
#[derive(Default)]
pub struct AsciiChart;

impl AsciiChart {
    pub fn new() -> Self {
        Self
    }

    pub fn add(self, _name: &str, _histogram: Histogram) -> Self {
        self
    }
}
