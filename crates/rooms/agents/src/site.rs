//! The *site* of a node: its region, its distance from this node, and whether it answers. Jobs are offered to workers
//! at near sites first.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_model::Region;

/// A node, as the node of the rooms sees it. A worker counts as being where its node is.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Site {
    /// A node without a region cannot serve a room that is restricted to certain regions.
    pub region: Option<Region>,
    /// Zero for the node of the rooms itself, and [`Duration::MAX`] until it is measured.
    pub round_trip: Duration,
    /// The node has stopped answering, so an offer would probably time out.
    pub is_silent: bool,
}

/// The site of a node that is not known yet.
static UNKNOWN: Site = Site {
    region: None,
    round_trip: Duration::MAX,
    is_silent: false,
};

/// The sites of all nodes, by their ids.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Sites(BTreeMap<u64, Site>);

impl Sites {
    /// Gives all nodes of a region the round trip of its nearest one. Otherwise a difference of microseconds would send
    /// every job to one worker of the region, and the load would not count.
    #[must_use]
    pub fn new(mut sites: BTreeMap<u64, Site>) -> Self {
        let mut nearest: BTreeMap<Region, Duration> = BTreeMap::new();
        for site in sites.values() {
            if let Some(region) = &site.region {
                let shortest = nearest.entry(region.clone()).or_insert(Duration::MAX);
                *shortest = site.round_trip.min(*shortest);
            }
        }
        for site in sites.values_mut() {
            if let Some(region) = &site.region {
                site.round_trip = nearest[region];
            }
        }
        Self(sites)
    }

    pub(crate) fn of(&self, node: Option<u64>) -> &Site {
        node.and_then(|node| self.0.get(&node)).unwrap_or(&UNKNOWN)
    }
}
