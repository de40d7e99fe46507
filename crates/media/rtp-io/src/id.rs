/// Identifies a leg: the audio of one call, bot or WebRTC track.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct LegId(pub u64);

/// Identifies a mix: the audio of one room.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct MixId(pub u64);

impl MixId {
    /// The index of the mix's media thread, among this many.
    pub(crate) fn shard(self, shards: usize) -> usize {
        usize::try_from(self.0 % shards as u64).expect("below the number of shards")
    }
}
