/// The participant attribute of a callee that sends early media: the bridge that it joins when it answers. A bridge is
/// a group of calls that end together.
pub const EARLY_MEDIA_ATTRIBUTE: &str = "sip.earlyMediaFor";
/// The participant attribute of the callee of a `<Dial>` that has passed its screening, or needs none.
pub const ACCEPTED_ATTRIBUTE: &str = "sip.accepted";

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
    /// The other call of the bridge has [`ACCEPTED_ATTRIBUTE`], so a caller that has waited for that stops its ringback.
    Accepted,
}
