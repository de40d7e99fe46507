//! The places where a node keeps data of calls. Each one implements [`Erase`], and is listed in `AdminMethods::new`.

use std::sync::Arc;

use futures::future::BoxFuture;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_call_log::CallLog;
use tandem_call_store::CallStore;
use tandem_failover_io::Replication;
use tandem_model::Erasure;
use tandem_rooms::Rooms;
use tandem_sip_trace::Capture;
use tandem_webhooks::Webhooks;

use crate::call_stream::CallStreams;

/// The number of erased items, or why some are left.
type Erased<'a> = BoxFuture<'a, Result<usize, String>>;

/// A store with data of calls.
pub(crate) trait Erase: Send + Sync {
    /// The name in the report of an erasure.
    fn name(&self) -> &'static str;

    /// Whether the report has the number of its erased items.
    fn is_counted(&self) -> bool {
        true
    }

    /// Removes the data of the person's ended calls, also from the disk.
    fn erase<'a>(&'a self, erasure: &'a Erasure) -> Erased<'a>;
}

/// The latest records and their SIP traces, in memory.
pub(crate) struct RecentCalls {
    pub(crate) calls: CallLog,
    pub(crate) capture: Capture,
}

impl Erase for RecentCalls {
    fn name(&self) -> &'static str {
        "recent calls"
    }

    fn erase<'a>(&'a self, erasure: &'a Erasure) -> Erased<'a> {
        Box::pin(async {
            let erased = self.calls.erase(erasure.number());
            for record in &erased {
                for id in record.sip_call_ids() {
                    self.capture.withhold(id.as_bytes());
                }
            }
            // An INVITE that was only challenged has a trace, but no record.
            // The search below cannot tell whose a message is. A project reaches messages only through its records.
            if !erasure.project().is_default() {
                return Ok(erased.len());
            }
            let erasure = erasure.clone();
            let has_number =
                move |message: &[u8]| erasure.has_number_in(&String::from_utf8_lossy(message));
            on_blocking_thread(&self.capture, move |capture| {
                capture.withhold_where(has_number)
            })
            .await
            .map_err(|error| error.message)?;
            Ok(erased.len())
        })
    }
}

impl Erase for CallStreams {
    fn name(&self) -> &'static str {
        "call events"
    }

    fn erase<'a>(&'a self, erasure: &'a Erasure) -> Erased<'a> {
        Box::pin(async { Ok(self.erase_number(erasure)) })
    }
}

impl Erase for Webhooks {
    fn name(&self) -> &'static str {
        "webhook events"
    }

    fn erase<'a>(&'a self, erasure: &'a Erasure) -> Erased<'a> {
        Box::pin(async {
            Webhooks::erase(self, erasure)
                .await
                .map_err(|error| error.to_string())
        })
    }
}

impl Erase for Rooms {
    fn name(&self) -> &'static str {
        "rooms"
    }

    fn erase<'a>(&'a self, erasure: &'a Erasure) -> Erased<'a> {
        Box::pin(async {
            Ok(self
                .list_rooms(erasure.project(), &[])
                .iter()
                .filter(|room| erasure.has_id_in(room.sid.as_str()))
                .filter_map(|room| self.delete_room(&room.name).ok())
                .count())
        })
    }
}

/// The copies of calls for failover, in `calls.journal`.
pub(crate) struct SavedCalls(pub(crate) Arc<Replication>);

impl Erase for SavedCalls {
    fn name(&self) -> &'static str {
        "saved calls"
    }

    /// It drops all ended calls, without reading whose they are.
    fn is_counted(&self) -> bool {
        false
    }

    fn erase<'a>(&'a self, _: &'a Erasure) -> Erased<'a> {
        Box::pin(async {
            self.0
                .copies()
                .purge()
                .await
                .map(|()| 0)
                .map_err(|error| error.to_string())
        })
    }
}

/// The name of the databases in the report. They apply an erasure later, so the requesting node counts their calls.
pub(super) const STORED_RECORDS: &str = "stored records";

impl Erase for CallStore {
    fn name(&self) -> &'static str {
        STORED_RECORDS
    }

    fn erase<'a>(&'a self, erasure: &'a Erasure) -> Erased<'a> {
        Box::pin(async {
            CallStore::erase(self, erasure.number().to_owned())
                .await
                .map(|()| 0)
                .map_err(|error| error.to_string())
        })
    }
}
