//! Makes the *entry* of a call that a dispatch rule has taken: the room that the caller enters, and the identity, name,
//! metadata and attributes of its participant there.

use tandem_model::list_entry::is_withheld;
use tandem_model::{
    Account, Attributes, CallId, DispatchRule, IdSuffix, InboundTrunk, InvalidRoomName,
    MediaConfig, RoomName, RuleKind, attribute,
};

use crate::{Attempt, PseudonymKey};

/// The participant that a call becomes in its room, with LiveKit's names and attributes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The room's name.
    pub room: RoomName,
    /// Unique in the room.
    pub identity: Box<str>,
    /// The display name.
    pub name: Box<str>,
    /// The rule's metadata, for applications.
    pub metadata: Box<str>,
    /// The rule's attributes, overlaid by `sip.*`.
    pub attributes: Attributes,
}

impl Entry {
    /// Gives the caller the identity, name, metadata and attributes of its account, unless its number is hidden.
    pub fn present_account(
        &mut self,
        account: &Account,
        rule: &DispatchRule,
        attempt: &Attempt<'_>,
    ) {
        if hides(rule, attempt) {
            return;
        }
        let options = account.spec.options();
        for (field, value) in [
            (&mut self.identity, &options.identity),
            (&mut self.name, &account.spec.name),
            (&mut self.metadata, &options.metadata),
        ] {
            if !value.is_empty() {
                field.clone_from(value);
            }
        }
        for (name, value) in account_attributes(account) {
            self.attributes.entry(name).or_insert(value);
        }
    }
}

/// The attributes of a participant whose phone belongs to this account.
#[must_use]
pub fn account_attributes(account: &Account) -> Attributes {
    let mut attributes = account.spec.options().attributes.clone();
    attributes.insert(attribute::ACCOUNT_ID.into(), account.id.as_str().into());
    attributes.insert(
        attribute::ACCOUNT_USER.into(),
        account.spec.user.as_str().into(),
    );
    attributes
}

/// Makes the participant of a call that a rule took.
///
/// # Errors
/// [`InvalidRoomName`] if prefix and number make no valid room name.
pub fn entry(
    rule: &DispatchRule,
    trunk: Option<&InboundTrunk>,
    attempt: &Attempt<'_>,
    caller_host: &str,
    call_id: &CallId,
    suffix: IdSuffix,
    key: &PseudonymKey,
) -> Result<Entry, InvalidRoomName> {
    let spec = &rule.spec;
    let is_hidden = hides(rule, attempt);
    let shown = if is_hidden {
        masked(attempt.caller)
    } else {
        attempt.caller
    };
    let room = room_name(rule, attempt, suffix)?;
    // A participant replaces an earlier one with the same identity. Anonymous callers would all have the same, so they
    // get the id of their call.
    let identity = if is_withheld(attempt.caller) {
        call_id.as_str()
    } else if is_hidden {
        &key.pseudonym(attempt.caller)
    } else {
        attempt.caller
    };
    let mut attributes = spec.attributes.to_map();
    attributes.retain(|name, _| !attribute::is_private(name));
    let mut set = |name: &str, value: &str| {
        attributes.insert(name.into(), value.into());
    };
    set(attribute::CALL_ID, call_id.as_str());
    set(
        attribute::TRUNK_ID,
        trunk.map_or("", |trunk| trunk.id.as_str()),
    );
    set(attribute::RULE_ID, rule.id.as_str());
    if asks_for_recording(rule, trunk) {
        set(attribute::RECORDING, "true");
    }
    if !is_hidden {
        set(attribute::PHONE_NUMBER, attempt.caller);
        set(attribute::HOSTNAME, caller_host);
        set(attribute::TRUNK_PHONE_NUMBER, attempt.called);
    }
    Ok(Entry {
        room,
        identity: ["sip_", identity].concat().into(),
        name: ["Phone ", shown].concat().trim_end().into(),
        metadata: spec.metadata.clone(),
        attributes,
    })
}

/// Whether the options of a call's rule, or those of its trunk, turn its recording on.
pub(crate) fn asks_for_recording(rule: &DispatchRule, trunk: Option<&InboundTrunk>) -> bool {
    let of_rule = rule.spec.options.as_ref();
    let of_trunk = trunk.and_then(|trunk| trunk.spec.options.as_ref());
    of_rule.is_some_and(|options| options.recording)
        || of_trunk.is_some_and(|options| options.recording)
}

/// The room of a call that a rule took. The name ends in the random `suffix` if [`has_unique_room`] says so. It also
/// does for an anonymous caller of an individual rule, or all anonymous callers would meet in one room.
///
/// # Errors
/// [`InvalidRoomName`] if prefix and number make no valid room name.
pub fn room_name(
    rule: &DispatchRule,
    attempt: &Attempt<'_>,
    suffix: IdSuffix,
) -> Result<RoomName, InvalidRoomName> {
    let is_individual = matches!(rule.spec.kind, RuleKind::Individual { .. });
    let lacks_number = is_individual && is_withheld(attempt.caller);
    let suffix = (has_unique_room(rule) || lacks_number).then_some(suffix);
    let (prefix, number) = match &rule.spec.kind {
        RuleKind::Direct { room_name } => return Ok(room_name.clone()),
        RuleKind::Individual { room_prefix, .. } if hides(rule, attempt) => {
            (room_prefix, masked(attempt.caller))
        }
        RuleKind::Individual { room_prefix, .. } => (room_prefix, attempt.caller),
        RuleKind::Callee { room_prefix, .. } => (room_prefix, attempt.called),
        RuleKind::Random { room_prefix } => (room_prefix, ""),
    };
    RoomName::try_new(&joined(prefix, number, suffix))
}

fn hides(rule: &DispatchRule, attempt: &Attempt<'_>) -> bool {
    rule.spec.hide_phone_number || attempt.is_private
}

/// Whether each call of a rule gets its own room, with a random suffix in the name.
#[must_use]
pub fn has_unique_room(rule: &DispatchRule) -> bool {
    match &rule.spec.kind {
        RuleKind::Direct { .. } => false,
        RuleKind::Individual { no_randomness, .. } => !no_randomness,
        RuleKind::Callee { randomize, .. } => *randomize,
        RuleKind::Random { .. } => true,
    }
}

/// `[prefix_]number[_suffix]`; without number, `[prefix_]suffix`.
fn joined(prefix: &str, number: &str, suffix: Option<IdSuffix>) -> String {
    let mut name = String::with_capacity(prefix.len() + number.len() + 14);
    if !prefix.is_empty() {
        name.push_str(prefix);
        name.push('_');
    }
    name.push_str(number);
    if let Some(suffix) = suffix {
        if !number.is_empty() {
            name.push('_');
        }
        name.push_str(suffix.as_str());
    }
    name
}

/// The last four characters of a number; the last one of a short number.
fn masked(number: &str) -> &str {
    let count = number.chars().count();
    let kept = if count > 4 { 4 } else { 1 };
    number
        .char_indices()
        .rev()
        .nth(kept - 1)
        .map_or(number, |(at, _)| &number[at..])
}

/// The media options of a call: those of the trunk, overridden by those of the rule.
#[must_use]
pub fn merged_media(trunk: Option<&InboundTrunk>, rule: &DispatchRule) -> MediaConfig {
    let trunk = trunk.map(|trunk| &trunk.spec);
    let under =
        trunk.map(|spec| MediaConfig::with_legacy(spec.media.as_ref(), spec.media_encryption));
    let spec = &rule.spec;
    let over = MediaConfig::with_legacy(spec.media.as_ref(), spec.media_encryption);
    under.unwrap_or_default().overlaid(over)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_numbers_keep_their_last_digits() {
        assert_eq!(masked("+14155550100"), "0100");
        assert_eq!(masked("1234"), "4");
        assert_eq!(masked(""), "");
        assert_eq!(masked("éàüöß"), "àüöß");
    }

    #[test]
    fn prefixes_are_joined_by_an_underscore() {
        assert_eq!(joined("call-", "+1555", None), "call-_+1555");
        assert_eq!(joined("", "+1555", None), "+1555");
        let suffix = IdSuffix::from_random(1);
        assert_eq!(
            joined("c", "1", Some(suffix)),
            format!("c_1_{}", suffix.as_str())
        );
    }
}
