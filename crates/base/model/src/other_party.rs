/// The state of the other calls in a room, as far as it decides which audio a call needs.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum OtherParty {
    /// Nothing needs to be done.
    #[default]
    Normal,
    /// The callee that rings for the call sends early media (RFC 3960).
    EarlyMedia,
    /// All participants that the call could hear are calls whose peers have put them on hold.
    Holding,
    /// The other call of the bridge has `sip.accepted`, so a caller that has waited for that stops its ringback.
    Accepted,
}
