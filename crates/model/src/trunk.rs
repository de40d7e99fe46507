use std::time::Duration;

use crate::{
    AllowedAddress, Attributes, CountryCode, Headers, PhoneNumber, Sealed, Timestamp, TrunkId,
    TrunkOptions,
};

/// A trunk that accepts incoming calls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InboundTrunk {
    /// The id in the API.
    pub id: TrunkId,
    /// When the trunk was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: InboundTrunkSpec,
}

/// The settings of an inbound trunk that clients write.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct InboundTrunkSpec {
    /// A label for people.
    pub name: Box<str>,
    /// Free text for programs.
    pub metadata: Box<str>,
    /// Called numbers that the trunk accepts; empty accepts every number.
    pub numbers: Vec<PhoneNumber>,
    /// Source addresses that the trunk accepts; empty accepts every source.
    pub allowed_addresses: Vec<AllowedAddress>,
    /// Calling numbers that the trunk accepts; empty accepts every caller.
    pub allowed_numbers: Vec<PhoneNumber>,
    /// Digest credentials that callers must present.
    pub auth: Auth,
    /// How headers and attributes map.
    pub headers: HeaderRules,
    /// Time limits of the trunk's calls.
    pub limits: CallLimits,
    /// Requests noise suppression.
    pub krisp_enabled: bool,
    /// The deprecated field for `media.encryption`; both have the same value.
    pub media_encryption: MediaEncryption,
    /// Codecs, encryption and media timeout.
    pub media: Option<MediaConfig>,
    /// Settings that LiveKit's API does not have.
    pub options: Option<Box<TrunkOptions>>,
}

/// A trunk that places outgoing calls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OutboundTrunk {
    /// The id in the API.
    pub id: TrunkId,
    /// When the trunk was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: OutboundTrunkSpec,
}

/// The settings of an outbound trunk that clients write.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct OutboundTrunkSpec {
    /// A label for people.
    pub name: Box<str>,
    /// Free text for programs.
    pub metadata: Box<str>,
    /// The destination of INVITEs: host or IP address, with an optional port.
    pub address: Box<str>,
    /// The transport of INVITEs.
    pub transport: SipTransport,
    /// Calling numbers to present; one is chosen at random.
    pub numbers: Vec<PhoneNumber>,
    /// Digest credentials for the provider.
    pub auth: Auth,
    /// How headers and attributes map.
    pub headers: HeaderRules,
    /// The deprecated field for `media.encryption`; both have the same value.
    pub media_encryption: MediaEncryption,
    /// The country that the trunk's calls go to; selects the region that they leave from.
    pub destination_country: Option<CountryCode>,
    /// The host in `From`; empty uses the gateway's.
    pub from_host: Box<str>,
    /// Codecs, encryption and media timeout.
    pub media: Option<MediaConfig>,
    /// Settings that LiveKit's API does not have.
    pub options: Option<Box<TrunkOptions>>,
}

/// When an object was created and last changed, by the clock of the deciding node.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Stamps {
    /// Set once, at creation.
    pub created_at: Timestamp,
    /// Set by every change.
    pub updated_at: Timestamp,
}

/// Digest credentials.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Auth {
    /// Empty requires no credentials.
    pub username: Box<str>,
    /// Set exactly when `username` is not empty, once a command has been decided.
    pub password: Option<Sealed>,
    /// The digest realm; empty uses the server's.
    pub realm: Box<str>,
}

/// How SIP headers and participant attributes map to each other.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct HeaderRules {
    /// Headers with fixed values: sent in the 200 of an inbound call and in the INVITE of an outbound call.
    pub literal: Headers,
    /// Header names to attribute names.
    pub to_attributes: Headers,
    /// Attribute names to header names.
    pub from_attributes: Attributes,
    /// Headers that are copied to `sip.h.*` attributes without a mapping.
    pub include: IncludeHeaders,
}

/// Headers that are copied to `sip.h.*` attributes without a mapping. Each variant includes the ones before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub enum IncludeHeaders {
    /// None.
    #[default]
    None,
    /// Headers whose name begins with `X-`.
    X,
    /// Every header.
    All,
}

/// Time limits of a trunk's calls; `None` uses the server's default.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct CallLimits {
    /// Maximum ringing time; 3 minutes by default.
    pub ringing_timeout: Option<Duration>,
    /// The SIP status for a call that rings until its timeout, 400 to 699; 480 by default.
    pub ringing_timeout_status: Option<u16>,
    /// Maximum duration of a call; 24 hours by default and at most.
    pub max_call_duration: Option<Duration>,
}

/// Encryption of a call's media.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum MediaEncryption {
    /// Plain RTP.
    #[default]
    Disable,
    /// SRTP if the peer offers it, else plain RTP.
    Allow,
    /// SRTP only; other calls are rejected.
    Require,
}

/// The transport of an outbound trunk's SIP messages.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum SipTransport {
    /// Chosen by DNS records, else UDP.
    #[default]
    Auto,
    /// UDP.
    Udp,
    /// TCP.
    Tcp,
    /// TLS.
    Tls,
}

impl SipTransport {
    /// The `transport` parameter of a SIP URI (RFC 3261 §19.1.1); `None` for [`Self::Auto`].
    #[must_use]
    pub fn parameter(self) -> Option<&'static str> {
        match self {
            Self::Auto => None,
            Self::Udp => Some("udp"),
            Self::Tcp => Some("tcp"),
            Self::Tls => Some("tls"),
        }
    }
}

/// Media settings of a trunk or a rule.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct MediaConfig {
    /// Use `codecs` in place of the default codecs, not in addition to them.
    pub only_listed_codecs: bool,
    /// Codecs by name and clock rate.
    pub codecs: Vec<CodecChoice>,
    /// `None` inherits the setting of the object that this one is merged with.
    pub encryption: Option<MediaEncryption>,
    /// Time without RTP after which a call ends, 0 to 10 minutes.
    pub media_timeout: Option<Duration>,
    /// Also detects DTMF as tones in the audio, for peers that send no telephone-events (RFC 4733). `None` inherits;
    /// off by default.
    pub inband_dtmf: Option<bool>,
    /// Sends no audio from the first to the last packet of a telephone event. Without it, audio resumes beside the
    /// packets that repeat the end of the event.
    pub drop_audio_during_dtmf: bool,
}

impl MediaConfig {
    /// Whether calls may use the codec with this `rtpmap` name and RTP clock in Hz. A usual codec need not be listed, unless
    /// `only_listed_codecs` is set.
    #[must_use]
    pub fn allows_codec(&self, name: &str, clock: u32, is_usual: bool) -> bool {
        let names_it = |choice: &CodecChoice| {
            choice.name.eq_ignore_ascii_case(name) && [0, clock].contains(&choice.rate)
        };
        (is_usual && !self.only_listed_codecs) || self.codecs.iter().any(names_it)
    }

    /// An object's media settings. The deprecated field sets the encryption when `own` does not.
    #[must_use]
    pub fn with_legacy(own: Option<&Self>, legacy: MediaEncryption) -> Self {
        let mut media = own.cloned().unwrap_or_default();
        let legacy = Some(legacy).filter(|legacy| *legacy != MediaEncryption::Disable);
        media.encryption = media.encryption.or(legacy);
        media
    }

    /// Overrides these settings by more specific ones, such as a trunk's by its rule's. `Disable` overrides no other
    /// encryption setting.
    #[must_use]
    pub fn overlaid(mut self, over: Self) -> Self {
        let wanted = over.encryption;
        if wanted.is_some_and(|wanted| wanted != MediaEncryption::Disable) {
            self.encryption = wanted;
        }
        self.media_timeout = over.media_timeout.or(self.media_timeout);
        self.inband_dtmf = over.inband_dtmf.or(self.inband_dtmf);
        self.drop_audio_during_dtmf |= over.drop_audio_during_dtmf;
        if !over.codecs.is_empty() {
            self.codecs = over.codecs;
            self.only_listed_codecs = over.only_listed_codecs;
        }
        self
    }
}

/// A codec in a client's request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CodecChoice {
    /// The encoding name of the `rtpmap`, in any case.
    pub name: Box<str>,
    /// The clock rate in Hz; 0 uses the codec's default.
    pub rate: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encrypted(encryption: Option<MediaEncryption>) -> MediaConfig {
        MediaConfig {
            encryption,
            ..MediaConfig::default()
        }
    }

    #[test]
    fn override_cannot_disable_encryption() {
        use MediaEncryption::{Allow, Disable, Require};
        for (under, over, expected) in [
            (Some(Require), None, Some(Require)),
            (Some(Require), Some(Disable), Some(Require)),
            (Some(Require), Some(Allow), Some(Allow)),
            (None, Some(Disable), None),
            (None, Some(Require), Some(Require)),
        ] {
            let merged = encrypted(under).overlaid(encrypted(over));
            assert_eq!(merged.encryption, expected, "{under:?} {over:?}");
        }
    }

    #[test]
    fn deprecated_encryption_is_fallback() {
        use MediaEncryption::{Allow, Disable, Require};
        for (own, legacy, expected) in [
            (None, Disable, None),
            (None, Require, Some(Require)),
            (Some(Disable), Require, Some(Disable)),
            (Some(Allow), Disable, Some(Allow)),
        ] {
            let own = encrypted(own);
            let read = MediaConfig::with_legacy(Some(&own), legacy);
            assert_eq!(read.encryption, expected, "{own:?} {legacy:?}");
        }
    }
}
