//! The attempts and the transfers in the record of a call. An *attempt* is the try of an outbound call at one *target*,
//! which is one address of a trunk.

use std::time::Instant;

use tandem_call_log::{CallRecord, DialAttempt, TransferRecord};
use tandem_model::Timestamp;
use tandem_outbound::{TransferError, Transferred};
use tandem_sip_proto::{NameAddr, TriedTarget};

use super::texts;

/// The most attempts, and the most transfers, in a record. The latest are kept, because they have the outcome.
const MAX_STEPS: usize = 16;
/// The status of a transfer whose call, subscription or gateway has ended without an outcome.
const NO_OUTCOME: u16 = 487;

/// Replaces the attempts at the record's trunk by all of its targets that were tried until `now`.
pub(crate) fn set_attempts(record: &mut CallRecord, tried: &[TriedTarget], now: Instant) {
    let wall_clock = tandem_telemetry::now();
    let trunk = record.trunk().cloned();
    let attempt = |target: &TriedTarget| {
        let age = now.saturating_duration_since(target.started).as_nanos();
        let age = u64::try_from(age).unwrap_or(u64::MAX);
        let unix_nanos = wall_clock.unix_nanos.saturating_sub(age);
        DialAttempt {
            // The two clocks are not read at the same moment.
            started: record.times.started.max(Timestamp { unix_nanos }),
            trunk: trunk.clone(),
            target: target.peer.to_string().into(),
            status: target.status,
        }
    };
    let attempts = tried.iter().map(attempt).collect();
    // A route set tries each trunk once, so the attempts at other trunks are over.
    record
        .details
        .attempts
        .retain(|earlier| earlier.trunk != trunk);
    add_attempts(record, attempts);
}

/// Appends attempts.
pub(crate) fn add_attempts(record: &mut CallRecord, later: Vec<DialAttempt>) {
    let attempts = &mut record.details.attempts;
    attempts.extend(later);
    attempts.drain(..attempts.len().saturating_sub(MAX_STEPS));
}

/// Adds a transfer to the target in this value of `Refer-To`. `status` is that of a REFER that is refused at once.
pub(crate) fn add_transfer(record: &mut CallRecord, refer_to: &[u8], status: Option<u16>) {
    let target = NameAddr::parse(refer_to).map(|target| texts::uri(target.uri().raw()));
    let started = record.time_at(tandem_telemetry::now());
    let transfers = &mut record.details.transfers;
    if transfers.len() >= MAX_STEPS {
        transfers.remove(0);
    }
    transfers.push(TransferRecord {
        started,
        target: target.unwrap_or_default(),
        status,
    });
}

/// Sets the final status of the latest transfer that has none.
pub(crate) fn end_transfer(record: &mut CallRecord, status: u16) {
    let mut transfers = record.details.transfers.iter_mut();
    if let Some(pending) = transfers.rfind(|transfer| transfer.status.is_none()) {
        pending.status = Some(status);
    }
}

/// Ends all transfers that have no final status. Returns whether there was one.
pub(crate) fn end_open_transfers(record: &mut CallRecord) -> bool {
    let transfers = &mut record.details.transfers;
    let has_open = transfers.iter().any(|transfer| transfer.status.is_none());
    for transfer in transfers {
        transfer.status.get_or_insert(NO_OUTCOME);
    }
    has_open
}

/// The status that stands for the result of a transfer that an API client has requested.
pub(crate) fn transfer_status(result: &Result<Transferred, TransferError>) -> u16 {
    match result {
        Ok(_) => 200,
        Err(TransferError::Status { status, .. }) => *status,
        Err(TransferError::TimedOut) => 408,
        Err(_) => NO_OUTCOME,
    }
}
