use std::sync::{Arc, LazyLock};

use tandem_model::{
    DispatchRule, DispatchRuleId, DispatchRuleSpec, MediaEncryption, RoomOptions, RuleAttributes,
    RuleKind, RuleScope, Stamps,
};

/// A rule that is not stored, and lets accounts call without any set-up. Each of its calls gets its own room.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BuiltInRule {
    /// Rings the account with the dialled user or number.
    Account,
    /// Calls the dialled number over the outbound trunk of the caller's account.
    DialOut,
    /// Calls an emergency number over that trunk, before any rule, quota or list.
    Emergency,
}

impl BuiltInRule {
    /// The built-in rule with this id.
    #[must_use]
    pub fn of(id: &str) -> Option<Self> {
        [Self::Account, Self::DialOut, Self::Emergency]
            .into_iter()
            .find(|one| one.rule().id.as_str() == id)
    }

    /// The rule, as verdicts and records show it.
    #[must_use]
    pub fn rule(self) -> &'static Arc<DispatchRule> {
        static ACCOUNT: LazyLock<Arc<DispatchRule>> = LazyLock::new(|| rule("built-in:account"));
        static DIAL_OUT: LazyLock<Arc<DispatchRule>> = LazyLock::new(|| rule("built-in:dial-out"));
        static EMERGENCY: LazyLock<Arc<DispatchRule>> =
            LazyLock::new(|| rule("built-in:emergency"));
        match self {
            Self::Account => &ACCOUNT,
            Self::DialOut => &DIAL_OUT,
            Self::Emergency => &EMERGENCY,
        }
    }
}

fn rule(id: &str) -> Arc<DispatchRule> {
    Arc::new(DispatchRule {
        id: DispatchRuleId::try_new(id).expect("the id is short and not empty"),
        stamps: Stamps::default(),
        spec: DispatchRuleSpec {
            name: "".into(),
            metadata: "".into(),
            kind: RuleKind::Random {
                room_prefix: "call".into(),
            },
            pin: None,
            scope: RuleScope::default(),
            hide_phone_number: false,
            attributes: RuleAttributes::default(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::Disable,
            media: None,
            options: None,
        },
    })
}
