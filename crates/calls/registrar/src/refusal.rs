use tandem_sip_proto::Reply;

/// The status and reason phrase for an authenticated request that changes nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Refusal(pub u16, pub &'static str);

impl Refusal {
    pub const BAD_CONTACT: Self = Self(400, "Bad Contact");
    pub const BAD_PATH: Self = Self(400, "Bad Path");
    pub const BAD_REQUEST: Self = Self(400, "Bad Request");
    pub const OTHER_ACCOUNT: Self = Self(403, "Not Your Account");
    pub const TOO_MANY_CONTACTS: Self = Self(403, "Too Many Contacts");
    pub const NO_ACCOUNT: Self = Self(404, "Not Found");
    pub const NOT_ACCEPTABLE: Self = Self(406, "Not Acceptable");
    /// The response needs `Min-Expires`.
    pub const TOO_BRIEF: Self = Self(423, "Interval Too Brief");
    pub const NO_OUTBOUND: Self = Self(439, "First Hop Lacks Outbound Support");
    pub const NO_SUBSCRIPTION: Self = Self(481, "Subscription Does Not Exist");
    /// The response needs `Allow-Events`.
    pub const BAD_EVENT: Self = Self(489, "Bad Event");
    pub const OUT_OF_ORDER: Self = Self(500, "CSeq Out Of Order");
    /// The response needs `Retry-After`.
    pub const UNAVAILABLE: Self = Self(503, "Service Unavailable");
    pub const TOO_LARGE: Self = Self(513, "Message Too Large");

    #[must_use]
    pub fn reply(self) -> Reply<'static> {
        Reply::new(self.0).reason(self.1)
    }
}
