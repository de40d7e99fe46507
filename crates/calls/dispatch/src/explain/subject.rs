use std::fmt;

use tandem_model::{
    AllowedAddress, CallerPattern, DispatchRule, InboundTrunk, PhoneNumber, TrunkId,
};

use super::label;

/// A trunk or a rule. Both restrict calls by the same kinds of lists, and an empty list admits every call.
#[derive(Clone, Copy)]
pub(super) enum Subject<'a> {
    Trunk(&'a InboundTrunk),
    Rule(&'a DispatchRule),
}

impl<'a> Subject<'a> {
    pub(super) fn kind(self) -> &'static str {
        match self {
            Self::Trunk(_) => "trunk",
            Self::Rule(_) => "rule",
        }
    }

    pub(super) fn id(self) -> &'a str {
        match self {
            Self::Trunk(trunk) => trunk.id.as_str(),
            Self::Rule(rule) => rule.id.as_str(),
        }
    }

    pub(super) fn name(self) -> &'a str {
        match self {
            Self::Trunk(trunk) => &trunk.spec.name,
            Self::Rule(rule) => &rule.spec.name,
        }
    }

    pub(super) fn trunk_ids(self) -> &'a [TrunkId] {
        match self {
            Self::Trunk(_) => &[],
            Self::Rule(rule) => &rule.spec.scope.trunk_ids,
        }
    }

    pub(super) fn numbers(self) -> &'a [PhoneNumber] {
        match self {
            Self::Trunk(trunk) => &trunk.spec.numbers,
            Self::Rule(rule) => &rule.spec.scope.numbers,
        }
    }

    pub(super) fn callers(self) -> &'a [PhoneNumber] {
        match self {
            Self::Trunk(trunk) => &trunk.spec.allowed_numbers,
            Self::Rule(rule) => &rule.spec.scope.inbound_numbers,
        }
    }

    /// The API's name for [`Self::callers`].
    pub(super) fn callers_field(self) -> &'static str {
        match self {
            Self::Trunk(_) => "allowed_numbers",
            Self::Rule(_) => "inbound_numbers",
        }
    }

    pub(super) fn caller_patterns(self) -> &'a [CallerPattern] {
        match self {
            Self::Trunk(trunk) => trunk
                .spec
                .options
                .as_ref()
                .map_or(&[], |options| &options.allowed_callers),
            Self::Rule(rule) => rule
                .spec
                .options
                .as_ref()
                .map_or(&[], |options| &options.allowed_callers),
        }
    }

    pub(super) fn sources(self) -> &'a [AllowedAddress] {
        match self {
            Self::Trunk(trunk) => &trunk.spec.allowed_addresses,
            Self::Rule(rule) => rule
                .spec
                .options
                .as_ref()
                .map_or(&[], |options| &options.allowed_addresses),
        }
    }

    pub(super) fn is_idle(self) -> bool {
        match self {
            Self::Trunk(trunk) => trunk
                .spec
                .options
                .as_ref()
                .is_some_and(|options| options.is_idle),
            Self::Rule(rule) => rule
                .spec
                .options
                .as_ref()
                .is_some_and(|options| options.is_idle),
        }
    }
}

impl fmt::Display for Subject<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "{} {}",
            self.kind(),
            label(self.id(), self.name())
        )
    }
}
