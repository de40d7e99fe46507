//! Divides a bounded table among projects, without taking anything away from them.

use ahash::HashMap;
use tandem_model::ProjectId;

/// One unit in this many is kept for small owners.
const RESERVED_PART: usize = 8;

/// How many of `size` units an owner that has `held` of them must leave free: as many as it has, and at most an eighth.
/// So the largest owner is rejected first, and an owner without any units only by a full table.
#[must_use]
pub fn units_to_leave(held: usize, size: usize) -> usize {
    held.min(size.div_ceil(RESERVED_PART))
}

/// The number of entries that each project has in a table. The size of the table bounds the memory.
#[derive(Default, Debug)]
pub struct ProjectShares {
    by_project: HashMap<ProjectId, usize>,
    total: usize,
}

impl ProjectShares {
    /// Whether a table of `size` entries has room for another one of this project. The operator's own project may fill it.
    #[must_use]
    pub fn has_room(&self, project: ProjectId, size: usize) -> bool {
        let free = size.saturating_sub(self.total);
        if project.is_default() {
            return free > 0;
        }
        free > units_to_leave(self.count(project), size)
    }

    /// Counts an entry if [`Self::has_room`], and returns whether it has.
    pub fn try_add(&mut self, project: ProjectId, size: usize) -> bool {
        let has_room = self.has_room(project, size);
        if has_room {
            self.add(project);
        }
        has_room
    }

    /// Counts an entry, also beyond the project's share.
    pub fn add(&mut self, project: ProjectId) {
        *self.by_project.entry(project).or_default() += 1;
        self.total += 1;
    }

    /// Stops counting an entry. Ignored if the project has none.
    pub fn remove(&mut self, project: ProjectId) {
        let Some(count) = self.by_project.get_mut(&project) else {
            return;
        };
        *count -= 1;
        self.total -= 1;
        if *count == 0 {
            self.by_project.remove(&project);
        }
    }

    /// The entries of one project.
    #[must_use]
    pub fn count(&self, project: ProjectId) -> usize {
        self.by_project.get(&project).copied().unwrap_or(0)
    }

    /// Whether a project has less than half of the average. A cache can spare all such projects, because together they
    /// have less than half of its entries.
    #[must_use]
    pub fn is_small(&self, project: ProjectId) -> bool {
        2 * self.count(project) * self.by_project.len() < self.total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn greedy_project_leaves_room_for_others() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut shares = ProjectShares::default();
        let taken = [bob, ann, ProjectId::DEFAULT]
            .map(|project| (0..100).filter(|_| shares.try_add(project, 80)).count());
        assert_eq!(taken, [70, 5, 5]);
        assert!(shares.is_small(ann) && !shares.is_small(bob));
        (0..6).for_each(|_| shares.remove(bob));
        assert!(shares.has_room(ann, 80) && !shares.has_room(bob, 80));
    }
}
