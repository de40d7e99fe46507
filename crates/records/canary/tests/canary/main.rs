//! Judges simulated changes by the counts of simulated calls.

mod changes;
mod harmless;
mod verdicts;
mod world;
