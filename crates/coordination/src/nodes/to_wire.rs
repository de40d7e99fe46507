use std::time::Duration;

use tandem_telemetry::now;
use tandem_wire::internal as wire;

use super::{Pulse, links};

/// `held` is the time for which the request has waited at this node.
pub(super) fn pulse(pulse: &Pulse, held: Duration) -> wire::PulseReply {
    let facts = &pulse.facts;
    let millis = |since: Duration| u64::try_from(since.as_millis()).unwrap_or(u64::MAX);
    wire::PulseReply {
        region: facts
            .region
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        countries: facts.countries.iter().map(ToString::to_string).collect(),
        is_gateway: facts.is_gateway,
        calls: pulse.load.calls,
        most_calls: facts.most_calls,
        cpu_permille: pulse.load.cpu_permille,
        is_ready: pulse.is_ready,
        is_draining: pulse.is_draining,
        revision: pulse.revision.0,
        staleness_ms: pulse.staleness.map(millis),
        version: pulse.version.clone(),
        incarnation: pulse.incarnation.0,
        schema_level: pulse.schema_level.number(),
        uptime_s: pulse.uptime.as_secs(),
        disk_free_bytes: pulse.disk.map_or(0, |disk| disk.free_bytes),
        disk_total_bytes: pulse.disk.map_or(0, |disk| disk.total_bytes),
        time_us: links::micros(now()),
        held_us: u32::try_from(held.as_micros()).unwrap_or(u32::MAX),
    }
}
