use tandem_limits::LockoutPolicy;
use tandem_model::AllowedAddress;

/// The treatment of peers that the operator has not named.
#[derive(Clone, Debug)]
pub struct EdgeConfig {
    /// Whether strangers learn the reason of a refusal; off by default.
    pub has_detailed_refusals: bool,
    /// Networks that count like the addresses of trunks; none by default.
    pub trusted_networks: Vec<AllowedAddress>,
    /// The most calls of a stranger that ring or wait for their ACK; 1,024 by default.
    pub unconfirmed_calls_per_source: usize,
    /// The most calls of a source without a password or a listed address; by default, nine tenths of the node's.
    pub calls_per_source: Option<usize>,
    /// The limit of wrong passwords.
    pub lockout: LockoutPolicy,
}

impl Default for EdgeConfig {
    fn default() -> Self {
        Self {
            has_detailed_refusals: false,
            trusted_networks: Vec::new(),
            unconfirmed_calls_per_source: 1024,
            calls_per_source: None,
            lockout: LockoutPolicy::default(),
        }
    }
}
