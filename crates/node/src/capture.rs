//! The recording of SIP messages.

use std::io;

use tandem_dns::ResolvedAddress;
use tandem_node::config::sections;
use tandem_sip_trace::{Bounds, Capture, HepConfig, HepOwner};
use tandem_tasks::Spawner;

/// The recorded SIP messages, and their sender to Homer.
pub(crate) struct SipCapture {
    capture: Capture,
    /// `None` if nothing is sent to Homer.
    hep_owner: Option<HepOwner>,
}

impl SipCapture {
    pub(crate) fn start(config: &sections::Capture, tasks: &Spawner) -> io::Result<Self> {
        let bounds = Bounds {
            calls: config.calls,
            octets: config.bytes,
            call_messages: config.call_messages,
            call_octets: config.call_bytes,
        };
        let Some(address) = &config.hep else {
            return Ok(Self {
                capture: Capture::new(bounds),
                hep_owner: None,
            });
        };
        let password = config.hep_password.as_ref();
        let hep = HepConfig {
            address: ResolvedAddress::follow("capture.hep", address, tasks),
            capture_id: config.hep_id,
            password: password.map(|password| password.reveal().to_owned()),
        };
        let (capture, owner) = HepOwner::start(bounds, hep)?;
        Ok(Self {
            capture,
            hep_owner: Some(owner),
        })
    }

    pub(crate) fn handle(&self) -> &Capture {
        &self.capture
    }

    /// Blocks until the sender has ended.
    pub(crate) fn shutdown(self) {
        if let Some(owner) = self.hep_owner {
            owner.shutdown();
        }
    }
}
