use tandem_sip_proto::{Flow, KeepAlive, Transmit};

use super::{Shard, TransactionUser};

impl<T: TransactionUser> Shard<T> {
    /// Answers a keep-alive over UDP, and reports it. Returns `false` for other datagrams.
    pub(super) fn take_keep_alive(&mut self, datagram: &[u8], flow: Flow) -> bool {
        let Some(keep_alive) = KeepAlive::of(datagram) else {
            return false;
        };
        let response = keep_alive.response(flow.peer);
        self.datagrams
            .extend(response.map(|bytes| Transmit::new(flow, bytes)));
        self.user.handle_keep_alive(flow);
        true
    }
}
