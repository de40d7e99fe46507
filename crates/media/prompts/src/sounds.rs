//! Computes sounds, and keeps the recent ones.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use moka::future::Cache;
use sha2::{Digest as _, Sha256};
use tandem_audio::{Sound, SoundError};
use tandem_model::PoolOwner;
use tandem_pools::{Permit, Pool, PoolKind};

use crate::PromptError;
use crate::worker::Worker;

/// The samples in the cache: 35 minutes of audio in 64 MiB.
const CACHE_SAMPLES: u64 = 32 << 20;
/// How long an unused sound is kept. A text may have personal data, so this is short.
const CACHE_IDLE_TIME: Duration = Duration::from_secs(600);
/// The bytes in a unit of the pool of memory, which hold half a minute of sound. Less takes no unit, because a call plays only one
/// prompt, and few are being fetched.
const UNIT_LEN: usize = 1 << 20;
const MEMORY_UNITS: usize = 512;
/// The longest text and the largest files that count as short work, in bytes. Each is about a quarter of a minute.
const MAX_SHORT_TEXT_LEN: usize = 200;
const MAX_SHORT_WAV_LEN: usize = 256 << 10;
const MAX_SHORT_MP3_LEN: usize = 64 << 10;

/// A sound, and its part of the node's memory for prompts. Keep it for as long as the sound is played.
pub struct LoadedSound {
    sound: Sound,
    _memory: Vec<Permit>,
}

/// The units of memory for one sound or file.
pub(crate) struct Reservation<'a> {
    pool: &'a Pool,
    owner: &'a PoolOwner,
    units: Vec<Permit>,
}

/// Names a sound by a hash of its source, so that the cache has no texts.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct SoundKey([u8; 32]);

pub(crate) struct Sounds {
    cache: Cache<SoundKey, Arc<LoadedSound>>,
    memory: Pool,
    /// A greeting never waits for a page of text or ten minutes of music. More threads would take the processors of the media threads.
    short_texts: Worker,
    long_texts: Worker,
    short_files: Worker,
    long_files: Worker,
}

impl LoadedSound {
    /// The audio.
    #[must_use]
    pub fn sound(&self) -> &Sound {
        &self.sound
    }
}

impl fmt::Debug for LoadedSound {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.sound.fmt(formatter)
    }
}

impl Reservation<'_> {
    /// Returns whether the owner may hold this many bytes.
    pub(crate) fn grow_to(&mut self, len: usize) -> bool {
        while self.units.len() < len / UNIT_LEN {
            let Some(unit) = self.pool.try_acquire(self.owner) else {
                return false;
            };
            self.units.push(unit);
        }
        true
    }
}

impl SoundKey {
    /// Hashing a large file would hold up the other tasks of its thread.
    pub(crate) async fn of_file(file: &Bytes) -> Result<Self, PromptError> {
        let file = file.clone();
        let hashed = tokio::task::spawn_blocking(move || Self::new("file", &file));
        hashed.await.map_err(|_| PromptError::Internal)
    }

    /// `kind` tells equal bytes of different sources apart.
    pub(crate) fn new(kind: &str, source: &[u8]) -> Self {
        Self(
            Sha256::new_with_prefix(kind)
                .chain_update(source)
                .finalize()
                .into(),
        )
    }
}

impl Sounds {
    pub(crate) fn new() -> Self {
        let weight = |_: &SoundKey, loaded: &Arc<LoadedSound>| {
            // An entry without audio still takes memory.
            u32::try_from(loaded.sound.samples().len())
                .map_or(u32::MAX, |len| len.max(Sound::RATE / 10))
        };
        let cache = Cache::builder()
            .weigher(weight)
            .max_capacity(CACHE_SAMPLES)
            .time_to_idle(CACHE_IDLE_TIME);
        Self {
            cache: cache.build(),
            memory: Pool::new(PoolKind::PromptMemory, MEMORY_UNITS),
            short_texts: Worker::new(),
            long_texts: Worker::new(),
            short_files: Worker::new(),
            long_files: Worker::new(),
        }
    }

    pub(crate) fn reserve<'a>(&'a self, owner: &'a PoolOwner) -> Reservation<'a> {
        Reservation {
            pool: &self.memory,
            owner,
            units: Vec::new(),
        }
    }

    pub(crate) async fn get(&self, key: SoundKey) -> Option<Arc<LoadedSound>> {
        self.cache.get(&key).await
    }

    /// Runs `load` unless the sound is cached. Requests for the same sound at the same time share one run.
    pub(crate) async fn get_or_load(
        &self,
        key: SoundKey,
        owner: &PoolOwner,
        load: impl Future<Output = Result<Sound, PromptError>>,
    ) -> Result<Arc<LoadedSound>, PromptError> {
        let loading = async {
            let sound = load.await?;
            let mut memory = self.reserve(owner);
            if !memory.grow_to(size_of_val(sound.samples())) {
                return Err(PromptError::Busy);
            }
            Ok(Arc::new(LoadedSound {
                sound,
                _memory: memory.units,
            }))
        };
        let loaded = self.cache.try_get_with(key, loading).await;
        loaded.map_err(Arc::unwrap_or_clone)
    }

    pub(crate) async fn synthesize(
        &self,
        text: &str,
        rate: u16,
        owner: &PoolOwner,
    ) -> Result<Sound, PromptError> {
        let text = text.to_owned();
        let worker = if text.len() > MAX_SHORT_TEXT_LEN {
            &self.long_texts
        } else {
            &self.short_texts
        };
        worker
            .run(owner, move || Sound::from_text_at_speed(&text, rate))
            .await
    }

    /// Runs a job that only copies samples.
    pub(crate) async fn assemble(
        &self,
        owner: &PoolOwner,
        job: impl FnOnce() -> Result<Sound, SoundError> + Send + 'static,
    ) -> Result<Sound, PromptError> {
        Ok(self.short_files.run(owner, job).await??)
    }

    pub(crate) async fn decode(
        &self,
        file: Bytes,
        owner: &PoolOwner,
    ) -> Result<Sound, PromptError> {
        let max_short_len = if file.starts_with(b"RIFF") {
            MAX_SHORT_WAV_LEN
        } else {
            MAX_SHORT_MP3_LEN
        };
        let worker = if file.len() > max_short_len {
            &self.long_files
        } else {
            &self.short_files
        };
        Ok(worker.run(owner, move || Sound::from_file(&file)).await??)
    }
}
