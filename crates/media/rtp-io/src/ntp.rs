//! The wall clock of RTCP.

use std::time::SystemTime;

/// Seconds from 1900, where NTP begins, to 1970.
const NTP_OFFSET_S: u64 = 2_208_988_800;

/// The wall-clock time in NTP format, for sender reports and round trips.
#[expect(
    clippy::disallowed_methods,
    reason = "RFC 3550 §6.4.1 wants wall time; an adapter may read it"
)]
pub(crate) fn ntp_now() -> u64 {
    let since = SystemTime::now()
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    let fraction = (u64::from(since.subsec_nanos()) << 32) / 1_000_000_000;
    (since.as_secs() + NTP_OFFSET_S) << 32 | fraction
}
