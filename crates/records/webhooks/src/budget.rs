//! The space for the webhook events of one project at this node.

use tandem_disk::Space;
use tandem_model::ProjectLimits;

/// The journal grows to four times its content before it is compacted, and the snapshot is a fifth copy.
const COPIES_ON_DISK: u64 = 5;
/// The least budget, because events must flow while the disk is full.
const MIN_OCTETS: u64 = 1 << 20;

/// The most octets of a project's deliveries and subjects together, by the limit that decides.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Budget {
    /// The project's `webhook_megabytes`.
    Limit { megabytes: u32 },
    /// The project's share of the free disk space.
    DiskShare { octets: u64 },
}

impl Budget {
    /// `space` is `None` if the disk cannot be measured.
    pub(crate) fn new(limits: &ProjectLimits, space: Option<Space>) -> Self {
        let megabytes = limits.webhook_megabytes;
        space
            .map(|space| MIN_OCTETS.max(space.project_share(0) / COPIES_ON_DISK))
            .filter(|octets| *octets < ProjectLimits::bytes(megabytes))
            .map_or(Self::Limit { megabytes }, |octets| Self::DiskShare {
                octets,
            })
    }

    pub(crate) fn octets(self) -> usize {
        let octets = match self {
            Self::Limit { megabytes } => ProjectLimits::bytes(megabytes),
            Self::DiskShare { octets } => octets,
        };
        usize::try_from(octets).unwrap_or(usize::MAX)
    }

    /// The error of a dropped delivery.
    pub(crate) fn error(self) -> String {
        let limit = match self {
            Self::Limit { megabytes } => format!("webhook_megabytes, which is {megabytes}"),
            Self::DiskShare { .. } => "its share of the node's free disk space".to_owned(),
        };
        format!(
            "dropped, because the project's waiting events exceed {limit}: repair the receiver, or ask the operator"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_disk_lowers_the_budget() {
        let megabytes = [100_000_u64, 500, 0].map(|free| {
            let space = Space {
                free_bytes: free << 20,
                total_bytes: free << 20,
            };
            Budget::new(&ProjectLimits::default(), Some(space)).octets() >> 20
        });
        assert_eq!(megabytes, [32, 9, 1]);
    }
}
