use std::fmt;
use std::time::Duration;

use anyhow::ensure;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::cluster::client::Client;
use crate::cpu::Meter;

/// The node sets its gauges once a second.
const GAUGE_INTERVAL: Duration = Duration::from_secs(1);
/// The timeout until the node has released all resources. A BYE without a response is repeated for 128 s, and begins up to
/// 10 s after a phone has vanished.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(186);

/// Resources that a node holds.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Debug)]
pub struct Usage {
    /// Calls, ringing ones included.
    pub calls: u64,
    /// Media legs.
    pub legs: u64,
    /// SIP transactions.
    pub transactions: u64,
    /// Open descriptors, sockets among them.
    pub descriptors: u64,
    /// Asynchronous tasks.
    pub tasks: u64,
}

impl Usage {
    /// Reads the node's metrics, and its descriptors from `/proc`.
    ///
    /// # Errors
    /// If the node does not respond or has ended.
    pub async fn read(client: &mut Client, meter: &Meter) -> anyhow::Result<Self> {
        let page = client.get("/metrics").await?;
        ensure!(page.status == 200, "/metrics: {}", page.status);
        let page = page.text();
        Ok(Self {
            calls: gauge(&page, "tandem_calls_active"),
            legs: gauge(&page, "tandem_rtp_legs"),
            transactions: gauge(&page, "tandem_sip_transactions"),
            descriptors: meter.descriptors()? as u64,
            tasks: gauge(&page, "tandem_tasks"),
        })
    }

    /// Waits until the node uses no more than this, or until a timeout, and returns the last reading.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub async fn settled(self, client: &mut Client, meter: &Meter) -> anyhow::Result<Self> {
        let deadline = Instant::now() + SETTLE_TIMEOUT;
        loop {
            sleep(GAUGE_INTERVAL).await;
            let now = Self::read(client, meter).await?;
            if !now.exceeds(self) || Instant::now() >= deadline {
                return Ok(now);
            }
        }
    }

    /// Whether any value is higher than in another reading.
    #[must_use]
    pub fn exceeds(self, other: Self) -> bool {
        self.parts()
            .iter()
            .zip(other.parts())
            .any(|(own, other)| *own > other)
    }

    fn parts(self) -> [u64; 5] {
        let Self {
            calls,
            legs,
            transactions,
            descriptors,
            tasks,
        } = self;
        [calls, legs, transactions, descriptors, tasks]
    }
}

impl fmt::Display for Usage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [calls, legs, transactions, descriptors, tasks] = self.parts();
        write!(
            f,
            "{calls} calls, {legs} media legs, {transactions} transactions, {descriptors} descriptors, {tasks} tasks"
        )
    }
}

/// The sum of a gauge over its labels.
fn gauge(page: &str, name: &str) -> u64 {
    let values = page.lines().filter_map(|line| {
        let rest = line.strip_prefix(name)?;
        let value = match rest.strip_prefix('{') {
            Some(labels) => labels.split_once("} ")?.1,
            None => rest.strip_prefix(' ')?,
        };
        value.parse::<u64>().ok()
    });
    values.sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gauges_are_summed_over_their_labels() {
        let page = "# TYPE a gauge\na{side=\"x\"} 2\na{side=\"y\"} 3\nab 7\nb 1\n";
        assert_eq!(
            [gauge(page, "a"), gauge(page, "b"), gauge(page, "c")],
            [5, 1, 0]
        );
    }
}
