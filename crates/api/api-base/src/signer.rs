//! Keys that sign webhook requests: RSA with 2,048 bits, PKCS #1 v1.5 with SHA-256 (RFC 8017 §8.2).

use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use rsa::RsaPrivateKey;
use rsa::pkcs8::{DecodePrivateKey as _, EncodePrivateKey as _, EncodePublicKey as _, LineEnding};
use rsa::rand_core::OsRng;
use tandem_control_plane::Vault;
use tandem_model::WebhookKey;
use tandem_tasks::{lock, run_blocking};

use crate::{ApiError, Code};

/// The length of the modulus, in bits.
const BITS: usize = 2_048;

/// Generates the signing keys once, for the first webhook. If the generation takes longer than the request may, the
/// next request finds the keys ready.
#[derive(Clone, Default)]
pub struct SigningKeyGenerator(Arc<Mutex<Option<WebhookKey>>>);

impl SigningKeyGenerator {
    /// The keys, with the private one sealed.
    ///
    /// # Errors
    /// `internal` if the system has no randomness.
    pub async fn key(&self, vault: &Vault) -> Result<WebhookKey, ApiError> {
        let fault = |text: String| {
            ApiError::new(
                Code::Internal,
                format!("the signing key could not be created: {text}"),
            )
        };
        let kept = Arc::clone(&self.0);
        let vault = vault.clone();
        // The search for primes takes too long for a thread of the runtime.
        run_blocking(move || {
            // Concurrent requests wait here for the same keys.
            let mut kept = lock(&kept);
            match &*kept {
                Some(key) => Ok(key.clone()),
                None => new_key(&vault).map(|key| kept.insert(key).clone()),
            }
        })
        .await
        .map_err(|error| fault(error.to_string()))?
        .map_err(|error| fault(error.to_string()))
    }
}

fn new_key(vault: &Vault) -> Result<WebhookKey, rsa::Error> {
    let private = RsaPrivateKey::new(&mut OsRng, BITS)?;
    let public = private.to_public_key().to_public_key_pem(LineEnding::LF);
    let pem = private.to_pkcs8_pem(LineEnding::LF)?;
    Ok(WebhookKey {
        public: public.map_err(rsa::pkcs8::Error::from)?.into(),
        private: vault.seal_signing_key(&pem),
        created_at: tandem_telemetry::now(),
    })
}

/// Signs webhook requests.
pub struct Signer(RsaKeyPair);

impl Signer {
    /// Opens the cluster's key.
    ///
    /// # Errors
    /// The reason why the key, or the one that it is sealed with, is unusable.
    pub fn open(vault: &Vault, key: &WebhookKey) -> Result<Self, String> {
        let pem = vault
            .open_signing_key(&key.private)
            .map_err(|error| error.to_string())?;
        let private = RsaPrivateKey::from_pkcs8_pem(&pem).map_err(|error| error.to_string())?;
        let der = private.to_pkcs8_der().map_err(|error| error.to_string())?;
        let pair = RsaKeyPair::from_pkcs8(der.as_bytes());
        pair.map(Self).map_err(|error| error.to_string())
    }

    /// The signature of this text in base64; `None` if the system has no randomness for blinding.
    pub fn sign(&self, text: &[u8]) -> Option<String> {
        let mut signature = vec![0; self.0.public().modulus_len()];
        let random = SystemRandom::new();
        self.0
            .sign(&RSA_PKCS1_SHA256, &random, text, &mut signature)
            .ok()?;
        Some(STANDARD.encode(signature))
    }
}
