use std::sync::Mutex;

use rtc_crypto::{
    ActiveKeyExchange, AeadAlgorithm, AeadCipher, CbcAlgorithm, CbcCipher, CryptoAlgorithm,
    CryptoError, HashAlgorithm, HmacAlgorithm, KeyExchangeAlgorithm, Mac, PublicKey,
    PublicKeyEncoding, RTCCrypto, RTCCryptoProvider, RTCRandom, SignatureScheme,
};
use tandem_tasks::lock;

use super::PROVIDER;

/// The default cryptography for one DTLS handshake, except that a valid signature is not verified a second time.
///
/// As a server, `rtc-dtls` reads the client's last flight again once it can decrypt the Finished message. The second
/// verification would take a sixth of the handshake's time. Operations that no handshake uses, such as the import of
/// keys, are unsupported.
#[derive(Default)]
pub(super) struct HandshakeCrypto {
    /// The last valid signature. Its second verification frees it.
    verified: Mutex<Option<Signed>>,
}

/// All inputs of a verification.
#[derive(PartialEq)]
struct Signed {
    scheme: SignatureScheme,
    key: (PublicKeyEncoding, Vec<u8>),
    message: Vec<u8>,
    signature: Vec<u8>,
}

impl RTCCryptoProvider for HandshakeCrypto {
    fn name(&self) -> &'static str {
        PROVIDER.name()
    }

    fn crypto(&self) -> &dyn RTCCrypto {
        self
    }

    fn random(&self) -> &dyn RTCRandom {
        PROVIDER.random()
    }
}

impl RTCCrypto for HandshakeCrypto {
    fn verify_signature(
        &self,
        scheme: SignatureScheme,
        key: PublicKey<'_>,
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), CryptoError> {
        let signed = Signed {
            scheme,
            key: (key.encoding, key.bytes.to_vec()),
            message: message.to_vec(),
            signature: signature.to_vec(),
        };
        let mut verified = lock(&self.verified);
        if verified.take_if(|earlier| *earlier == signed).is_none() {
            default_crypto().verify_signature(scheme, key, message, signature)?;
            *verified = Some(signed);
        }
        Ok(())
    }

    fn supports(&self, algorithm: CryptoAlgorithm) -> bool {
        default_crypto().supports(algorithm)
    }

    fn hash(&self, algorithm: HashAlgorithm, data: &[u8]) -> Result<Vec<u8>, CryptoError> {
        default_crypto().hash(algorithm, data)
    }

    fn new_hmac(&self, algorithm: HmacAlgorithm, key: &[u8]) -> Result<Box<dyn Mac>, CryptoError> {
        default_crypto().new_hmac(algorithm, key)
    }

    fn new_aead(
        &self,
        algorithm: AeadAlgorithm,
        key: &[u8],
    ) -> Result<Box<dyn AeadCipher>, CryptoError> {
        default_crypto().new_aead(algorithm, key)
    }

    fn new_cbc(
        &self,
        algorithm: CbcAlgorithm,
        key: &[u8],
    ) -> Result<Box<dyn CbcCipher>, CryptoError> {
        default_crypto().new_cbc(algorithm, key)
    }

    fn start_key_exchange(
        &self,
        algorithm: KeyExchangeAlgorithm,
    ) -> Result<Box<dyn ActiveKeyExchange>, CryptoError> {
        default_crypto().start_key_exchange(algorithm)
    }
}

fn default_crypto() -> &'static dyn RTCCrypto {
    PROVIDER.crypto()
}

#[cfg(test)]
mod tests {
    use rtc_crypto::SigningKey;

    use super::*;

    #[test]
    fn valid_signature_vouches_for_no_other_input() {
        let scheme = SignatureScheme::EcdsaP256Sha256;
        let [key, other] = [(); 2].map(|()| {
            default_crypto()
                .generate_signing_key(scheme)
                .expect("a key")
        });
        let signature = key.sign(scheme, b"flight").expect("a signature");
        let foreign = other.sign(scheme, b"flight").expect("a signature");
        let crypto = HandshakeCrypto::default();
        let is_valid = |scheme, key: &dyn SigningKey, message, signature| {
            crypto
                .verify_signature(scheme, key.public_key(), message, signature)
                .is_ok()
        };
        assert!(is_valid(scheme, &*key, b"flight", &signature));
        for _ in 0..2 {
            assert!(!is_valid(scheme, &*key, b"others", &signature));
            assert!(!is_valid(scheme, &*other, b"flight", &signature));
            assert!(!is_valid(scheme, &*key, b"flight", &foreign));
            let scheme = SignatureScheme::Ed25519;
            assert!(!is_valid(scheme, &*key, b"flight", &signature));
        }
        assert!(is_valid(scheme, &*key, b"flight", &signature));
        assert!(crypto.verified.lock().expect("no panic").is_none());
    }
}
