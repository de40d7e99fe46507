//! The options for a rule's opening hours, its menu, and the time in which its callers wait. Each sets an attribute.

use clap::Args;
use tandem_model::{Attributes, attribute};

use crate::input::pair;

/// The options of all three kinds.
#[derive(Debug, Args)]
pub(super) struct PolicyOptions {
    #[command(flatten)]
    hours: HoursOptions,
    #[command(flatten)]
    menu: MenuOptions,
    #[command(flatten)]
    wait: WaitOptions,
}

#[derive(Debug, Args)]
#[command(
    next_help_heading = "Opening hours (a TARGET is rule:NAME, a split such as rule:v1=9,v2=1, agent:NAME, account:USER, number:NUMBER or room:NAME)"
)]
struct HoursOptions {
    /// Take calls only at these times, such as "Mo-Fr 09:00-17:00; Dec 25 off"; "" removes them
    #[arg(long, value_name = "TEXT")]
    hours: Option<String>,
    /// The time zone of --hours, such as Europe/Berlin
    #[arg(long, alias = "timezone", value_name = "ZONE")]
    time_zone: Option<String>,
    /// Send calls here while the rule is closed; "" removes it, and the hours too
    #[arg(long, value_name = "TARGET")]
    closed: Option<String>,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "Phone menu (with --menu)")]
struct MenuOptions {
    /// Send callers who press this key to a target, such as 1=rule:sales; repeat for several. An empty target removes the key
    #[arg(long = "key", value_name = "KEY=TARGET", value_parser = pair)]
    keys: Vec<(String, String)>,
    /// Send callers here after silence or another key; with "", the menu asks three times and hangs up
    #[arg(long, value_name = "TARGET")]
    otherwise: Option<String>,
    /// How long the menu waits for a key after its prompt; "" is 5s
    #[arg(long, value_name = "DURATION")]
    menu_timeout: Option<String>,
    /// The language in which the prompt is spoken, such as de-DE; "" takes the default voice
    #[arg(long, value_name = "LANGUAGE")]
    menu_language: Option<String>,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "Ringing and waiting")]
struct WaitOptions {
    /// How the accounts of --phone ring: all, in-order or one; "" is all
    #[arg(long, value_name = "STRATEGY")]
    ring_strategy: Option<String>,
    /// How long each account rings; "" is 30s
    #[arg(long, value_name = "DURATION")]
    ring_timeout: Option<String>,
    /// Send the call here as soon as the phones are busy or have not answered; "" removes it
    #[arg(long, value_name = "TARGET")]
    ring_fallback: Option<String>,
    /// Play this sound once to waiting callers: default, one of your own, or say:TEXT; "" removes it
    #[arg(long, value_name = "SOUND")]
    wait_announcement: Option<String>,
    /// Play this music to waiting callers: default, or a sound of your own; "" removes it
    #[arg(long, value_name = "SOUND")]
    wait_music: Option<String>,
    /// How long callers wait, such as 1m. Without --ring-fallback, phones ring again until then; "" removes it
    #[arg(long, value_name = "DURATION")]
    wait_timeout: Option<String>,
    /// Send the call here after --wait-timeout, or if its agent or bot fails; "" removes it
    #[arg(long, value_name = "TARGET")]
    wait_fallback: Option<String>,
}

/// Each attribute, with those that are invalid without it.
const DEPENDENTS: [(&str, &[&str]); 4] = [
    (attribute::HOURS_OPEN, &[attribute::HOURS_TIME_ZONE]),
    (
        attribute::HOURS_CLOSED,
        &[
            attribute::HOURS_OPEN,
            attribute::HOURS_TIME_ZONE,
            attribute::HOURS_OVERRIDE,
        ],
    ),
    (attribute::RING_FALLBACK, &[attribute::RING_TRUNK]),
    (
        attribute::WAIT_FALLBACK,
        &[attribute::WAIT_SILENCE, attribute::WAIT_TRUNK],
    ),
];

/// The fallbacks that have an attribute of their own for the trunk to a number.
const FALLBACK_TRUNKS: [(&str, &str); 2] = [
    (attribute::RING_FALLBACK, attribute::RING_TRUNK),
    (attribute::WAIT_FALLBACK, attribute::WAIT_TRUNK),
];

impl PolicyOptions {
    /// The changes of a rule's attributes, in which an empty value removes its attribute. A fallback to a number is called
    /// over `forward_trunk`.
    pub(super) fn attribute_changes(&self, forward_trunk: Option<&str>) -> Attributes {
        let mut changes = self.given_attributes();
        for (name, dependents) in DEPENDENTS {
            if changes.get(name).is_some_and(|value| value.is_empty()) {
                for dependent in dependents {
                    changes.entry((*dependent).into()).or_default();
                }
            }
        }
        for (fallback, trunk_name) in FALLBACK_TRUNKS {
            if let Some(trunk) = forward_trunk
                && changes
                    .get(fallback)
                    .is_some_and(|target| target.starts_with("number:"))
            {
                changes.insert(trunk_name.into(), trunk.into());
            }
        }
        changes
    }

    fn given_attributes(&self) -> Attributes {
        let Self { hours, menu, wait } = self;
        let keys = menu.keys.iter().map(|(key, target)| {
            (
                [attribute::MENU_KEY, key].concat().into(),
                target.as_str().into(),
            )
        });
        [
            (attribute::HOURS_OPEN, &hours.hours),
            (attribute::HOURS_TIME_ZONE, &hours.time_zone),
            (attribute::HOURS_CLOSED, &hours.closed),
            (attribute::MENU_OTHERWISE, &menu.otherwise),
            (attribute::MENU_TIMEOUT, &menu.menu_timeout),
            (attribute::MENU_LANGUAGE, &menu.menu_language),
            (attribute::RING_STRATEGY, &wait.ring_strategy),
            (attribute::RING_TIMEOUT, &wait.ring_timeout),
            (attribute::RING_FALLBACK, &wait.ring_fallback),
            (attribute::WAIT_ANNOUNCEMENT, &wait.wait_announcement),
            (attribute::WAIT_MUSIC, &wait.wait_music),
            (attribute::WAIT_TIMEOUT, &wait.wait_timeout),
            (attribute::WAIT_FALLBACK, &wait.wait_fallback),
        ]
        .into_iter()
        .filter_map(|(name, value)| Some((name.into(), value.as_deref()?.into())))
        .chain(keys)
        .collect()
    }
}
