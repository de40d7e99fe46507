//! Reads and writes STUN messages (RFC 8489) with `rtc-stun`.

use std::net::SocketAddr;

use rtc_crypto::providers::RingCrypto;
use rtc_stun::attributes::{
    ATTR_CHANNEL_NUMBER, ATTR_DATA, ATTR_DONT_FRAGMENT, ATTR_FINGERPRINT, ATTR_LIFETIME,
    ATTR_MESSAGE_INTEGRITY, ATTR_NONCE, ATTR_REALM, ATTR_REQUESTED_ADDRESS_FAMILY,
    ATTR_REQUESTED_TRANSPORT, ATTR_USERNAME, ATTR_XOR_PEER_ADDRESS, AttrType, RawAttribute,
};
use rtc_stun::error_code::{self, ErrorCode};
use rtc_stun::fingerprint::FINGERPRINT;
use rtc_stun::integrity::MessageIntegrity;
use rtc_stun::message::{
    CLASS_ERROR_RESPONSE, CLASS_SUCCESS_RESPONSE, Message, MessageClass, MessageType, Method,
    Setter, TransactionId,
};
use rtc_stun::uattrs::UnknownAttributes;
use rtc_stun::xoraddr::XorMappedAddress;

use crate::Refusal;

/// The comprehension-required attributes that this server supports.
const SUPPORTED: [AttrType; 11] = [
    ATTR_CHANNEL_NUMBER,
    ATTR_DATA,
    // Relayed datagrams stay on this host, so they are never fragmented.
    ATTR_DONT_FRAGMENT,
    ATTR_LIFETIME,
    ATTR_MESSAGE_INTEGRITY,
    ATTR_NONCE,
    ATTR_REALM,
    ATTR_REQUESTED_ADDRESS_FAMILY,
    ATTR_REQUESTED_TRANSPORT,
    ATTR_USERNAME,
    ATTR_XOR_PEER_ADDRESS,
];

/// The reason for an error response.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Failure {
    BadRequest,
    NoCredentials,
    BadCredentials,
    ForbiddenPeer,
    UnknownAttribute,
    AllocationMismatch,
    StaleNonce,
    UnsupportedFamily,
    /// The credentials are valid, but others have created the allocation.
    OtherUser,
    UnsupportedTransport,
    QuotaReached,
    InsufficientCapacity,
}

impl Failure {
    /// Whether the response needs a realm and a nonce, with which the client can try again.
    pub(crate) fn is_challenge(self) -> bool {
        matches!(
            self,
            Self::NoCredentials | Self::BadCredentials | Self::StaleNonce
        )
    }

    /// `None` for failures that correct clients meet in normal operation.
    pub(crate) fn refusal(self) -> Option<Refusal> {
        match self {
            Self::NoCredentials | Self::StaleNonce | Self::AllocationMismatch => None,
            Self::BadRequest
            | Self::UnknownAttribute
            | Self::UnsupportedFamily
            | Self::UnsupportedTransport => Some(Refusal::BadMessage),
            Self::BadCredentials | Self::OtherUser => Some(Refusal::BadCredentials),
            Self::ForbiddenPeer => Some(Refusal::ForbiddenPeer),
            Self::QuotaReached => Some(Refusal::ParticipantLimit),
            Self::InsufficientCapacity => Some(Refusal::AllocationLimit),
        }
    }

    fn code(self) -> ErrorCode {
        match self {
            Self::BadRequest => error_code::CODE_BAD_REQUEST,
            Self::NoCredentials | Self::BadCredentials => error_code::CODE_UNAUTHORIZED,
            Self::ForbiddenPeer => error_code::CODE_FORBIDDEN,
            Self::UnknownAttribute => error_code::CODE_UNKNOWN_ATTRIBUTE,
            Self::AllocationMismatch => error_code::CODE_ALLOC_MISMATCH,
            Self::StaleNonce => error_code::CODE_STALE_NONCE,
            Self::UnsupportedFamily => error_code::CODE_ADDR_FAMILY_NOT_SUPPORTED,
            Self::OtherUser => error_code::CODE_WRONG_CREDENTIALS,
            Self::UnsupportedTransport => error_code::CODE_UNSUPPORTED_TRANS_PROTO,
            Self::QuotaReached => error_code::CODE_ALLOC_QUOTA_REACHED,
            Self::InsufficientCapacity => error_code::CODE_INSUFFICIENT_CAPACITY,
        }
    }
}

/// The key of MESSAGE-INTEGRITY (RFC 8489 §9.2.2).
pub(crate) struct IntegrityKey(Vec<u8>);

impl IntegrityKey {
    pub(crate) fn new(username: &str, realm: &str, password: &str) -> Self {
        let key = MessageIntegrity::long_term_integrity_key(
            username.to_owned(),
            realm.to_owned(),
            password.to_owned(),
            &RingCrypto,
        );
        Self(key.expect("the provider has MD5"))
    }
}

/// A received message. Its methods report missing and malformed attributes as [`Failure::BadRequest`].
pub(crate) struct Incoming(Message);

impl Incoming {
    /// `None` if the octets are not STUN, or their fingerprint is wrong.
    pub(crate) fn decode(octets: &[u8]) -> Option<Self> {
        let mut message = Message::default();
        message.unmarshal_binary(octets).ok()?;
        if message.contains(ATTR_FINGERPRINT) {
            FINGERPRINT.check(&message).ok()?;
        }
        // The library ignores the first two bits, which must be zero (RFC 8489 §5).
        (octets.first()? >> 6 == 0).then_some(Self(message))
    }

    pub(crate) fn class(&self) -> MessageClass {
        self.0.typ.class
    }

    pub(crate) fn method(&self) -> Method {
        self.0.typ.method
    }

    pub(crate) fn transaction(&self) -> TransactionId {
        self.0.transaction_id
    }

    pub(crate) fn is_signed_with(&self, key: &IntegrityKey) -> bool {
        // The library rewrites the header during the check.
        MessageIntegrity::check(&mut self.0.clone(), &key.0, &RingCrypto).is_ok()
    }

    pub(crate) fn value(&self, kind: AttrType) -> Option<&[u8]> {
        self.values(kind).next()
    }

    pub(crate) fn text(&self, kind: AttrType) -> Result<&str, Failure> {
        let value = self.value(kind).ok_or(Failure::BadRequest)?;
        str::from_utf8(value).map_err(|_| Failure::BadRequest)
    }

    /// An optional attribute of 32 bits.
    pub(crate) fn word(&self, kind: AttrType) -> Result<Option<[u8; 4]>, Failure> {
        let word = self.value(kind).map(TryInto::try_into);
        word.transpose().map_err(|_| Failure::BadRequest)
    }

    pub(crate) fn address(&self, kind: AttrType) -> Result<SocketAddr, Failure> {
        self.addresses(kind).next().ok_or(Failure::BadRequest)?
    }

    pub(crate) fn addresses(
        &self,
        kind: AttrType,
    ) -> impl Iterator<Item = Result<SocketAddr, Failure>> {
        self.values(kind).map(move |value| {
            // The library reads only the first attribute of a kind, so each one gets a message of its own.
            let single =
                Outgoing::new(self.method(), self.class(), self.transaction()).with(kind, value);
            let mut address = XorMappedAddress::default();
            address
                .get_from_as(&single.0, kind)
                .map_err(|_| Failure::BadRequest)?;
            Ok(SocketAddr::new(address.ip, address.port))
        })
    }

    /// Fails if the message needs an attribute that this server does not support (RFC 8489 §6.3).
    pub(crate) fn check_attributes(&self) -> Result<(), Failure> {
        match self.unknown_attributes().next() {
            Some(_) => Err(Failure::UnknownAttribute),
            None => Ok(()),
        }
    }

    pub(crate) fn success(&self) -> Outgoing {
        Outgoing::new(self.method(), CLASS_SUCCESS_RESPONSE, self.transaction())
    }

    pub(crate) fn error(&self, failure: Failure) -> Outgoing {
        let response = Outgoing::new(self.method(), CLASS_ERROR_RESPONSE, self.transaction())
            .set(&failure.code());
        if failure == Failure::UnknownAttribute {
            return response.set(&UnknownAttributes(self.unknown_attributes().collect()));
        }
        response
    }

    fn unknown_attributes(&self) -> impl Iterator<Item = AttrType> {
        let kinds = self.attributes().iter().map(|attribute| attribute.typ);
        kinds.filter(|kind| kind.required() && !SUPPORTED.contains(kind))
    }

    fn values(&self, kind: AttrType) -> impl Iterator<Item = &[u8]> {
        self.attributes()
            .iter()
            .filter(move |attribute| attribute.typ == kind)
            .map(|attribute| attribute.value.as_slice())
    }

    /// The attributes up to MESSAGE-INTEGRITY. An attacker could have appended the others (RFC 8489 §14.5).
    fn attributes(&self) -> &[RawAttribute] {
        let all = &self.0.attributes.0;
        let mut parts = all.split_inclusive(|attribute| attribute.typ == ATTR_MESSAGE_INTEGRITY);
        parts.next().unwrap_or_default()
    }
}

/// Builds a message.
pub(crate) struct Outgoing(Message);

impl Outgoing {
    pub(crate) fn new(method: Method, class: MessageClass, transaction: TransactionId) -> Self {
        let mut message = Message::new();
        message.typ = MessageType::new(method, class);
        message.transaction_id = transaction;
        message.write_header();
        Self(message)
    }

    pub(crate) fn with(mut self, kind: AttrType, value: impl AsRef<[u8]>) -> Self {
        self.0.add(kind, value.as_ref());
        self
    }

    pub(crate) fn with_address(mut self, kind: AttrType, address: SocketAddr) -> Self {
        // A dual-stack socket reports IPv4 clients as IPv4-mapped IPv6 addresses.
        let address = XorMappedAddress {
            ip: address.ip().to_canonical(),
            port: address.port(),
        };
        address
            .add_to_as(&mut self.0, kind)
            .expect("every address has an encoding");
        self
    }

    pub(crate) fn signed(self, key: &IntegrityKey) -> Self {
        self.set(&MessageIntegrity::new_raw_integrity_with_provider(
            key.0.as_slice(),
            &RingCrypto,
        ))
    }

    pub(crate) fn encode(self) -> Vec<u8> {
        self.set(&FINGERPRINT).0.raw
    }

    fn set(mut self, attribute: &impl Setter) -> Self {
        attribute
            .add_to(&mut self.0)
            .expect("error codes are standard, and the fingerprint comes last");
        self
    }
}
