use tandem_sip_proto::{Malformed, Message};

/// A message from a connection or datagram.
pub(crate) enum Received {
    Message(Message),
    Malformed(Malformed),
}
