//! The key under which gateways count how calls are routed. The guard of a change reads these *routing counts*.
//!
//! The other statistics count a call when it ends. These count it when it begins, and again as soon as it fails.

use std::fmt;
use std::time::Duration;

use smol_str::{SmolStr, format_smolstr};

use crate::{ReasonCode, Revision};

/// Stands for a trunk, route set, rule or account. It is the id, or a hash of one that is long or has spaces.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ObjectKey(SmolStr);

impl ObjectKey {
    const MAX_LEN: usize = 28;

    /// The key of the object with this id.
    #[must_use]
    pub fn new(id: &str) -> Self {
        if id.len() <= Self::MAX_LEN && id.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Self(id.into());
        }
        // FNV-1a, because all nodes and releases must get the same value.
        let hash = id.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)
        });
        Self(format_smolstr!("#{hash:016x}"))
    }

    /// The id, unless it was hashed.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The step of a call that is counted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum RoutingEvent {
    /// The call has begun, and has reached all objects of the route at once.
    Began,
    /// The call has gone on to the last object of the route.
    Continued,
    /// The call has failed at the last object of the route.
    Failed(ReasonCode),
    /// No trunk or no rule has taken the call. The route has the trunk that its source normally uses.
    Unmatched(ReasonCode),
    /// No worker has taken the job of the call's agent, or the job has failed. An agent may still come.
    WaitBegan,
    /// That wait is over: an agent has come, or the call has failed, gone on or ended.
    WaitEnded,
    /// A trunk that admits everybody has admitted an unknown source. The call is not followed.
    UnknownSource,
}

/// The calls that are counted together.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct RoutingKey {
    /// The direction of the calls.
    pub is_outbound: bool,
    /// The revision that has routed them to the last object of the route.
    pub revision: Revision,
    /// At a trunk that admits everybody, the revision at which their source first confirmed a call. Otherwise zero.
    pub known_since: Revision,
    /// The counted step.
    pub event: RoutingEvent,
    /// The objects that they have passed, in order: trunk, account and rules, or rule, route set and trunk.
    pub route: Vec<ObjectKey>,
}

impl RoutingKey {
    /// The counts are kept in steps of this length, by the time at which a call has reached the last object of its route.
    pub const STEP: Duration = Duration::from_secs(2);
    /// The most objects in a route. The text then fits the 256 characters that the databases keep.
    pub const MAX_ROUTE_LEN: usize = 6;

    /// Reads the form of [`fmt::Display`]. `None` for an event or a reason of a later release.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut words = text.split(' ');
        let is_outbound = words.next()? == "out";
        let revision = Revision(words.next()?.parse().ok()?);
        let known_since = Revision(words.next()?.parse().ok()?);
        let event = match words.next()? {
            "began" => RoutingEvent::Began,
            "continued" => RoutingEvent::Continued,
            "wait-began" => RoutingEvent::WaitBegan,
            "wait-ended" => RoutingEvent::WaitEnded,
            "unknown-source" => RoutingEvent::UnknownSource,
            word => match word.split_once(':')? {
                ("failed", code) => RoutingEvent::Failed(ReasonCode::of_code(code)?),
                ("unmatched", code) => RoutingEvent::Unmatched(ReasonCode::of_code(code)?),
                _ => return None,
            },
        };
        Some(Self {
            is_outbound,
            revision,
            known_since,
            event,
            route: words.map(ObjectKey::new).collect(),
        })
    }
}

impl fmt::Display for RoutingKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let direction = if self.is_outbound { "out" } else { "in" };
        write!(
            formatter,
            "{direction} {} {} ",
            self.revision, self.known_since
        )?;
        match self.event {
            RoutingEvent::Began => formatter.write_str("began"),
            RoutingEvent::Continued => formatter.write_str("continued"),
            RoutingEvent::Failed(reason) => write!(formatter, "failed:{reason}"),
            RoutingEvent::Unmatched(reason) => write!(formatter, "unmatched:{reason}"),
            RoutingEvent::WaitBegan => formatter.write_str("wait-began"),
            RoutingEvent::WaitEnded => formatter.write_str("wait-ended"),
            RoutingEvent::UnknownSource => formatter.write_str("unknown-source"),
        }?;
        self.route
            .iter()
            .try_for_each(|object| write!(formatter, " {}", object.0))
    }
}
