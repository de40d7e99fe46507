//! The processor time and memory that the server needs during a measurement.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use tandem_loadtest::cpu::{Meter, Thread};
use tokio::time::sleep;

pub struct Cost {
    server: Meter,
    empty_kb: u64,
}

impl Cost {
    /// Takes the memory of the server before the load.
    pub fn new(pid: u32) -> Result<Self> {
        let server = Meter::new(pid);
        let empty_kb = server.resident_kb()?;
        Ok(Self { server, empty_kb })
    }

    /// Waits for `duration`, and reports the cost of each of `calls`.
    pub async fn measure(&self, duration: Duration, calls: usize) -> Result<Value> {
        let generator = Meter::new(std::process::id());
        let start = Instant::now();
        let generator_before = generator.threads()?;
        let before = self.server.threads()?;
        sleep(duration).await;
        let threads = since(&before, self.server.threads()?);
        let generator_threads = since(&generator_before, generator.threads()?);
        let percent_of_core = |ns: f64| 100.0 * ns / start.elapsed().as_nanos() as f64;
        let busiest = threads.iter().max_by_key(|thread| thread.spent_ns);
        let busiest = busiest.context("the server has no threads")?;
        let grown_kb = self.server.resident_kb()?.saturating_sub(self.empty_kb);
        Ok(json!({
            "cpu_percent": percent_of_core(total_ns(&threads)),
            "cpu_percent_per_call": percent_of_core(total_ns(&threads)) / calls as f64,
            "kb_per_call": grown_kb as f64 / calls as f64,
            "busiest_thread": busiest.name,
            "busiest_thread_percent": 100.0 * busiest.spent_ns as f64 / total_ns(&threads),
            "generator_cpu_percent": percent_of_core(total_ns(&generator_threads)),
        }))
    }
}

fn since(before: &[Thread], mut threads: Vec<Thread>) -> Vec<Thread> {
    let before: HashMap<_, _> = before.iter().map(|one| (one.id, one.spent_ns)).collect();
    for thread in &mut threads {
        let earlier = before.get(&thread.id).unwrap_or(&0);
        thread.spent_ns = thread.spent_ns.saturating_sub(*earlier);
    }
    threads
}

fn total_ns(threads: &[Thread]) -> f64 {
    threads.iter().map(|thread| thread.spent_ns as f64).sum()
}
