use std::time::Duration;

use tandem_consensus::SchemaLevel;
use tandem_dispatch::placement::Load;
use tandem_model::{CountryCode, Region, Revision};
use tandem_wire::internal as wire;

use super::{DiskUsage, Incarnation, NodeFacts, Pulse};

/// Reads a heartbeat; `None` if a country is invalid, because ignoring it could lift a restriction.
pub(super) fn pulse(pulse: &wire::PulseReply) -> Option<Pulse> {
    let countries = pulse
        .countries
        .iter()
        .map(|text| CountryCode::try_new(text).ok());
    let facts = NodeFacts {
        region: Region::try_new(&pulse.region).ok(),
        countries: countries.collect::<Option<_>>()?,
        is_gateway: pulse.is_gateway,
        most_calls: pulse.most_calls,
    };
    Some(Pulse {
        load: Load {
            calls: pulse.calls,
            most_calls: facts.most_calls,
            cpu_permille: pulse.cpu_permille,
        },
        facts,
        is_ready: pulse.is_ready,
        is_draining: pulse.is_draining,
        revision: Revision(pulse.revision),
        staleness: pulse.staleness_ms.map(Duration::from_millis),
        version: pulse.version.clone(),
        incarnation: Incarnation(pulse.incarnation),
        schema_level: SchemaLevel::new(pulse.schema_level),
        uptime: Duration::from_secs(pulse.uptime_s),
        disk: (pulse.disk_total_bytes > 0).then_some(DiskUsage {
            free_bytes: pulse.disk_free_bytes,
            total_bytes: pulse.disk_total_bytes,
        }),
    })
}
