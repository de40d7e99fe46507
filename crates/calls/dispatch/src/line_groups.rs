//! Finds the lines that should be registered by the same gateway. A *line* is an outbound trunk that registers at its
//! provider. Its *reserves* are the other lines that a route set tries for the same call.
//!
//! A provider only admits calls from the address that has registered. So a call fails over fastest if a line and its
//! reserves are at one gateway. The groups are made in two steps:
//!
//! 1. `related_lines` collects the lines that are connected by common routes. Unrelated lines may be at any gateways.
//! 2. `deal` splits each collection into as many groups as possible, so that they can spread over the gateways. If it
//!    makes several groups, each has at least two lines, and at least one of every provider.

use std::collections::BTreeMap;
use std::net::IpAddr;

use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_model::{OutboundTrunk, Revision, TrunkId};

/// The fewest lines of a group: a line, and its reserve.
const MIN_LINES: usize = 2;

/// The groups of the lines in one catalog.
#[derive(Default)]
pub struct LineGroups {
    revision: Revision,
    /// The first line in the group of each line that a route set names.
    leaders: BTreeMap<TrunkId, TrunkId>,
    /// The first source address among the lines of a group, by its first line.
    source_ips: BTreeMap<TrunkId, IpAddr>,
}

impl LineGroups {
    /// Takes time in proportion to the targets of all route sets.
    #[must_use]
    pub fn of(catalog: &ClusterCatalog) -> Self {
        let mut leaders = BTreeMap::new();
        let mut source_ips = BTreeMap::new();
        for lines in catalog.of_each_project().flat_map(related_lines) {
            for group in deal(&lines) {
                if let Some(ip) = group.iter().find_map(|line| line.spec.source_ip()) {
                    source_ips.insert(group[0].id.clone(), ip);
                }
                leaders.extend(
                    group
                        .iter()
                        .map(|line| (line.id.clone(), group[0].id.clone())),
                );
            }
        }
        Self {
            revision: catalog.revision(),
            leaders,
            source_ips,
        }
    }

    /// The revision of the catalog.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The text by which the gateway of a line is chosen. It is the same for all lines of a group.
    #[must_use]
    pub fn key<'a>(&'a self, line: &'a TrunkId) -> &'a str {
        self.leaders.get(line).unwrap_or(line).as_str()
    }

    /// The source address of a line in the same group. That line cannot follow the others, so they follow its address.
    #[must_use]
    pub fn source_ip(&self, line: &TrunkId) -> Option<IpAddr> {
        self.source_ips.get(self.leaders.get(line)?).copied()
    }
}

/// The lines, in lists that share no route with each other. Each list is sorted by id.
fn related_lines(catalog: &ProjectCatalog) -> impl Iterator<Item = Vec<&OutboundTrunk>> {
    let line = |id| catalog.outbound_trunk(id).filter(|one| one.spec.is_line());
    let may_have_lines = |id: &&TrunkId| {
        catalog
            .outbound_trunk(id)
            .is_none_or(|one| one.spec.is_line())
    };
    let mut related = DisjointSets::default();
    for route in catalog.route_sets().flat_map(|set| &set.spec.routes) {
        let targets = route.targets.iter().map(|target| &target.id);
        related.union(targets.filter(may_have_lines));
    }
    // A set among the targets of a route stands for all of its own targets.
    let nested = catalog.route_sets().filter(|set| related.contains(&set.id));
    for set in nested.collect::<Vec<_>>() {
        related.union(
            set.spec
                .target_ids()
                .filter(may_have_lines)
                .chain([&set.id]),
        );
    }
    let mut lines = BTreeMap::<_, Vec<_>>::new();
    for id in related.parents.keys() {
        let of_root = lines.entry(related.root(id)).or_default();
        of_root.extend(line(id).map(|line| &**line));
    }
    lines.into_values()
}

fn deal<'a>(lines: &[&'a OutboundTrunk]) -> Vec<Vec<&'a OutboundTrunk>> {
    let mut by_provider = BTreeMap::<_, Vec<_>>::new();
    for line in lines {
        by_provider
            .entry(&line.spec.address)
            .or_default()
            .push(*line);
    }
    let fewest = by_provider.values().map(Vec::len).min().unwrap_or(0);
    let count = fewest.min(lines.len() / MIN_LINES).max(1);
    let mut groups = vec![Vec::new(); count];
    for (index, line) in by_provider.into_values().flatten().enumerate() {
        groups[index % count].push(line);
    }
    groups
}

/// Union-find over the ids of lines and route sets.
#[derive(Default)]
struct DisjointSets<'a> {
    /// A root is its own parent.
    parents: BTreeMap<&'a TrunkId, &'a TrunkId>,
}

impl<'a> DisjointSets<'a> {
    fn contains(&self, id: &TrunkId) -> bool {
        self.parents.contains_key(id)
    }

    fn root(&self, mut id: &'a TrunkId) -> &'a TrunkId {
        while let Some(parent) = self.parents.get(id).filter(|parent| **parent != id) {
            id = parent;
        }
        id
    }

    fn union(&mut self, ids: impl Iterator<Item = &'a TrunkId>) {
        let mut first = None;
        for id in ids {
            let root = self.root(id);
            let common = *first.get_or_insert(root);
            // The id itself is moved too, which keeps the paths short.
            self.parents.extend([(root, common), (id, common)]);
        }
    }
}
