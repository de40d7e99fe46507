/// Why a datagram from or for a client is dropped. None of these ends the connection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum DropReason {
    /// A connectivity check names no open connection.
    UnknownConnection,
    /// A connectivity check comes from an address that another connection is using.
    RouteTaken,
    /// A connectivity check lacks the credentials of its connection.
    NotAuthentic,
    /// The client sends more than its budget allows.
    OverBudget,
    /// The client has sent no description yet, or DTLS has agreed on no keys, or the connection has failed.
    NotConnected,
    /// None of the client's addresses has answered yet.
    NoRoute,
    /// The packet cannot be serialized or encrypted.
    Unencodable,
}

impl DropReason {
    /// Logs the drop at the level `trace`, because it may happen to every packet.
    pub(crate) fn log(self) {
        tracing::trace!(reason = ?self, "a WebRTC datagram was dropped");
    }
}
