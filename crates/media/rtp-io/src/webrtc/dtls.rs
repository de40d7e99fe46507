//! DTLS for WebRTC media, around the `rtc` crate ("the library"). The peer is authenticated by the fingerprint in its
//! session description.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::{Arc, LazyLock, OnceLock};
use std::time::Instant;

use bytes::Bytes;
use rtc_dtls::config::{
    ClientAuthType, ConfigBuilder, ExtendedMasterSecretType, VerifyPeerCertificateFn,
};
use rtc_dtls::crypto::Certificate;
use rtc_dtls::endpoint::{Endpoint, EndpointEvent};
use rtc_dtls::extension::extension_use_srtp::SrtpProtectionProfile as Profile;
use rtc_shared::TransportProtocol;
use rtc_shared::error::Error;
use tandem_rtp_proto::sdp::{DtlsParameters, DtlsRole, Fingerprint};
use tandem_rtp_proto::srtp::{MasterKey, Mki, SrtpKeys, Suite};

use super::PROVIDER;
use super::crypto::HandshakeCrypto;

/// The library finds an association by its address, which ICE may change. So it only sees this one.
const PEER: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 9);
/// The most datagrams read for one handshake, which limits its memory and processor time. A handshake has about five.
const MAX_DATAGRAMS: usize = 128;
/// The protection profiles, best first (RFC 5764 §4.1.2, RFC 7714 §14.2).
const PROFILES: [(Profile, Suite); 3] = [
    (Profile::Srtp_Aead_Aes_128_Gcm, Suite::AeadAes128Gcm),
    (Profile::Srtp_Aead_Aes_256_Gcm, Suite::AeadAes256Gcm),
    (
        Profile::Srtp_Aes128_Cm_Hmac_Sha1_80,
        Suite::AesCm128HmacSha1_80,
    ),
];

static CERTIFICATE: LazyLock<Certificate> = LazyLock::new(|| {
    // The default of `rcgen` is P-384 from 0.14.12 on, which the DTLS library refuses.
    let algorithm = &rcgen::PKCS_ECDSA_P256_SHA256;
    Certificate::generate_self_signed_with_alg(["tandem".to_owned()], algorithm, PROVIDER.crypto())
        .expect("ring supports P-256")
});

/// The fingerprint of the DTLS certificate of all legs and clients. The first call creates the certificate.
#[must_use]
pub fn dtls_fingerprint() -> Fingerprint {
    Fingerprint::of(&CERTIFICATE.certificate[0])
}

/// A DTLS association, which agrees on SRTP keys (RFC 5764) and may then carry data (RFC 8261). Performs no I/O.
pub struct Dtls {
    endpoint: Endpoint,
    /// Whether the peer's certificate has a signalled fingerprint. Set once the peer has proven to own it.
    is_authentic: Arc<OnceLock<bool>>,
    datagrams: usize,
}

impl Dtls {
    /// Begins the handshake as a client, or waits for it as a server. `None` if the library fails to.
    #[must_use]
    pub fn start(parameters: &DtlsParameters, now: Instant) -> Option<Self> {
        let is_authentic = Arc::new(OnceLock::new());
        let verdict = Arc::clone(&is_authentic);
        let fingerprints = parameters.fingerprints.clone();
        let verify: VerifyPeerCertificateFn = Arc::new(move |chain, _| {
            let matches = chain.first().is_some_and(|leaf| {
                fingerprints
                    .iter()
                    .any(|fingerprint| fingerprint.matches(leaf))
            });
            verdict.get_or_init(|| matches);
            matches.then_some(()).ok_or(Error::ErrInvalidCertificate)
        });
        let config = ConfigBuilder::default()
            .with_crypto_provider(Arc::new(HandshakeCrypto::default()))
            .with_certificates(vec![CERTIFICATE.clone()])
            .with_srtp_protection_profiles(PROFILES.map(|(profile, _)| profile).to_vec())
            .with_extended_master_secret(ExtendedMasterSecretType::Require)
            .with_client_auth(ClientAuthType::RequireAnyClientCert)
            // Certificates are self-signed: the fingerprint takes the place of a CA (RFC 5763 §5).
            .with_insecure_skip_verify(true)
            .with_verify_peer_certificate(Some(verify))
            .with_server_name("tandem".to_owned())
            .build(parameters.role == DtlsRole::Client, None)
            .ok()?;
        let mut endpoint = Endpoint::new(PEER, TransportProtocol::UDP, None);
        match parameters.role {
            DtlsRole::Client => endpoint.connect(now, PEER, Arc::new(config), None).ok()?,
            DtlsRole::Server => endpoint.set_server_config(Some(Arc::new(config))),
        }
        Some(Self {
            endpoint,
            is_authentic,
            datagrams: 0,
        })
    }

    /// Returns the keys if this datagram completes the handshake. Invalid ones are ignored (RFC 6347 §4.1.2.7).
    pub fn receive(&mut self, datagram: &[u8], now: Instant) -> Option<SrtpKeys> {
        if self.datagrams == MAX_DATAGRAMS {
            return None;
        }
        self.datagrams += 1;
        let events = self.endpoint.read(now, PEER, None, datagram.into());
        // After a close, the library would accept a second handshake, whose certificate `is_authentic` would not cover.
        self.endpoint.set_server_config(None);
        let is_complete = events
            .ok()?
            .iter()
            .any(|event| matches!(event, EndpointEvent::HandshakeComplete));
        if !is_complete || self.is_authentic.get() != Some(&true) {
            return None;
        }
        self.export_keys()
    }

    /// The data in a datagram. Only for datagrams after [`Self::receive`] has returned the keys.
    pub fn read(&mut self, datagram: &[u8], now: Instant) -> impl Iterator<Item = Bytes> + use<> {
        let events = self.endpoint.read(now, PEER, None, datagram.into());
        events.into_iter().flatten().filter_map(|event| {
            let EndpointEvent::ApplicationData(data) = event else {
                return None;
            };
            Some(data.freeze())
        })
    }

    /// Queues data for [`Self::transmit`]. It is lost before the handshake and after a close.
    pub fn write(&mut self, data: &[u8], now: Instant) {
        let _ = self.endpoint.write(now, PEER, data);
    }

    /// The time at which [`Self::transmit`] repeats a part of the handshake.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.endpoint.poll_timeout(&PEER)
    }

    /// Whether the handshake has failed, because the peer's certificate has none of the signalled fingerprints.
    #[must_use]
    pub fn has_wrong_certificate(&self) -> bool {
        self.is_authentic.get() == Some(&false)
    }

    /// Sends new datagrams, and those whose retransmission is due.
    pub fn transmit(&mut self, now: Instant, mut send: impl FnMut(&[u8])) {
        // Fails while there is no association, and after the last retransmission. The transport has its own timeout.
        let _ = self.endpoint.handle_timeout(PEER, now);
        while let Some(transmit) = self.endpoint.poll_transmit() {
            send(&transmit.message);
        }
    }

    /// The material has both keys, then both salts, each with the client's first (RFC 5764 §4.2).
    fn export_keys(&self) -> Option<SrtpKeys> {
        let state = self.endpoint.get_connection_state(PEER)?;
        let (_, suite) = PROFILES
            .into_iter()
            .find(|(profile, _)| *profile == state.srtp_protection_profile())?;
        let material = state
            .export_keying_material("EXTRACTOR-dtls_srtp", &[], 2 * suite.master_octets())
            .ok()?;
        let (keys, salts) = material.as_ref().split_at_checked(2 * suite.key_octets())?;
        let sides = keys
            .chunks(suite.key_octets())
            .zip(salts.chunks(suite.salt_octets()));
        let mut masters =
            sides.filter_map(|(key, salt)| MasterKey::new(suite, &[key, salt].concat()));
        let client = masters.next()?;
        let server = masters.next()?;
        let (local, remote) = if state.is_client() {
            (client, server)
        } else {
            (server, client)
        };
        Some(SrtpKeys {
            suite,
            local,
            remote,
            remote_mki: Mki::NONE,
        })
    }
}
