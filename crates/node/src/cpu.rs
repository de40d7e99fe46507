//! CPU usage of this process.

use std::num::NonZero;
use std::thread::available_parallelism;
use std::time::{Duration, Instant};

use nix::time::{ClockId, clock_gettime};

/// Measures the CPU usage between two calls of `permille`.
pub(crate) struct CpuMeter {
    cores: u32,
    measured_at: Instant,
    used: Duration,
}

impl CpuMeter {
    pub(crate) fn new() -> Self {
        let cores = available_parallelism().map_or(1, NonZero::get);
        Self {
            cores: u32::try_from(cores).unwrap_or(u32::MAX),
            measured_at: Instant::now(),
            used: used(),
        }
    }

    /// Returns the CPU usage since the last measurement, in thousandths of all cores that the process may use.
    pub(crate) fn permille(&mut self) -> u32 {
        let now = Instant::now();
        let used = used();
        let available = now.duration_since(self.measured_at) * self.cores;
        let took = used.saturating_sub(self.used);
        self.measured_at = now;
        self.used = used;
        let permille = took.as_nanos() * 1_000 / available.as_nanos().max(1);
        u32::try_from(permille).unwrap_or(u32::MAX).min(1_000)
    }
}

/// Returns the CPU time of all threads of this process.
fn used() -> Duration {
    let time = clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID);
    time.map_or(Duration::ZERO, Duration::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busy_process_uses_cpu() {
        let mut cpu = CpuMeter::new();
        let begun = used();
        while used() - begun < Duration::from_millis(20) {
            std::hint::black_box(0);
        }
        assert!((1..=1_000).contains(&cpu.permille()));
    }
}
