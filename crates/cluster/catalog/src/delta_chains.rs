//! Counts the deltas that the log has stored for each object since it last stored the whole object.

use imbl::OrdMap;

/// The lengths of the chains of deltas, by a hash of the object's id. Cloning it is cheap.
///
/// The leader ends a long chain, which would be slow to read. A count that is lost only makes one chain longer.
#[derive(Clone, Default, Debug)]
pub struct DeltaChains(OrdMap<u32, u32>);

impl DeltaChains {
    /// Whether the last version of every object is stored whole.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The number of deltas since the last whole version.
    #[must_use]
    pub fn length(&self, key: u32) -> u32 {
        self.0.get(&key).copied().unwrap_or_default()
    }

    /// Counts one more delta.
    pub fn lengthen(&mut self, key: u32) {
        self.0.insert(key, self.length(key).saturating_add(1));
    }

    /// Ends the chain of an object that was stored whole, or deleted.
    pub fn end(&mut self, key: u32) {
        // `remove` copies the shared nodes of the map even if the key is absent.
        if self.0.contains_key(&key) {
            self.0.remove(&key);
        }
    }

    /// The keys and lengths for a snapshot, by ascending key.
    pub fn iter(&self) -> impl Iterator<Item = (u32, u32)> {
        self.0.iter().map(|(key, length)| (*key, *length))
    }
}

impl FromIterator<(u32, u32)> for DeltaChains {
    fn from_iter<I: IntoIterator<Item = (u32, u32)>>(lengths: I) -> Self {
        Self(lengths.into_iter().collect())
    }
}
