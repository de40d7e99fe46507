use std::time::Duration;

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
    /// by default they are detected in calls without telephone-events.
    pub inband_dtmf: Option<bool>,
    /// Sends no audio from the first to the last packet of a telephone event. Without it, audio resumes beside the
    /// packets that repeat the end of the event.
    pub drop_audio_during_dtmf: bool,
    /// Offers ICE and DTLS-SRTP (RFC 8842) in place of RTP or SDES. `None` inherits; see [`Self::accepts_dtls`].
    pub dtls_srtp: Option<bool>,
    /// Reports the beep of an answering machine. `None` inherits; by default on for outbound calls over a trunk.
    pub beep_detection: Option<bool>,
    /// Answers with G.722 even if the caller lists G.711 first. `None` inherits; by default on for the calls of accounts
    /// that do not leave over a trunk.
    pub prefer_wideband: Option<bool>,
}

impl MediaConfig {
    /// The codecs that Tandem has, by `rtpmap` name and RTP clock in Hz.
    pub const SUPPORTED_CODECS: [(&str, u32); 4] = [
        ("opus", 48_000),
        ("G722", 8_000),
        ("PCMU", 8_000),
        ("PCMA", 8_000),
    ];

    /// Whether these settings leave a call any codec.
    #[must_use]
    pub fn has_codec(&self) -> bool {
        let mut supported = Self::SUPPORTED_CODECS.into_iter();
        supported.any(|(name, clock)| self.allows_codec(name, clock, true))
    }

    /// Whether a peer may offer ICE and DTLS-SRTP: as `dtls_srtp` says, or else wherever encryption is not disabled.
    #[must_use]
    pub fn accepts_dtls(&self) -> bool {
        let may_encrypt = self.encryption.unwrap_or_default() != MediaEncryption::Disable;
        self.dtls_srtp.unwrap_or(may_encrypt)
    }

    /// Whether calls may use the codec with this `rtpmap` name and RTP clock in Hz. A usual codec need not be listed, unless
    /// `only_listed_codecs` is set.
    #[must_use]
    pub fn allows_codec(&self, name: &str, clock: u32, is_usual: bool) -> bool {
        let names_it = |choice: &CodecChoice| {
            choice.name.eq_ignore_ascii_case(name) && [0, clock].contains(&choice.rate)
        };
        (is_usual && !self.only_listed_codecs) || self.codecs.iter().any(names_it)
    }

    /// An object's media settings. `legacy` is its deprecated field `media_encryption`, which applies when `own` sets
    /// no encryption.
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
        self.dtls_srtp = over.dtls_srtp.or(self.dtls_srtp);
        self.beep_detection = over.beep_detection.or(self.beep_detection);
        self.prefer_wideband = over.prefer_wideband.or(self.prefer_wideband);
        if !over.codecs.is_empty() {
            self.codecs = over.codecs;
            self.only_listed_codecs = over.only_listed_codecs;
        }
        self
    }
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

/// A codec in a client's request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CodecChoice {
    /// The encoding name of the `rtpmap`, in any case.
    pub name: Box<str>,
    /// The clock rate in Hz; 0 uses the codec's default.
    pub rate: u32,
}
