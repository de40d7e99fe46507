//! The prompts of one node.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures::future::try_join_all;
use moka::future::Cache;
use tandem_audio::Sound;
use tandem_http_client::HttpClient;
use tandem_model::{CallbackUrl, PoolOwner, ProjectId, ReasonCode, Residency};
use tandem_pools::{Pool, PoolKind, Turns};
use tandem_ssml::{Phrase, SpokenText, Voices};
use tandem_tasks::Spawner;
use tokio::time::{timeout, timeout_at};

use crate::files::{KnownFile, download};
use crate::passage::{Clip, Passage};
use crate::sounds::{SoundKey, Sounds};
use crate::{LoadedSound, PromptError, SpeechMeter, SpeechService};

/// The time for fetching and decoding a file, or for the built-in voice.
const LOAD_TIMEOUT: Duration = Duration::from_secs(15);
/// The time for the speech service. The caller hears silence meanwhile, and the built-in voice afterwards.
const SPEECH_TIMEOUT: Duration = Duration::from_secs(5);
/// The most prompts that are being loaded.
const MAX_LOADS: usize = 128;
/// The most of those of one owner from one server, so that a slow one does not hold up the other files of its owner.
const MAX_LOADS_PER_SERVER: usize = MAX_LOADS / 4;
/// The most URLs whose last response is remembered.
const MAX_KNOWN_FILES: u64 = 4_096;

/// Speaks texts and fetches files. Clones share the cache and the limits.
///
/// The *owner* of a prompt is its API key or rule. No owner can take all loads or all memory.
#[derive(Clone)]
pub struct Prompts(Arc<Inner>);

struct Inner {
    http: Arc<HttpClient>,
    voices: Voices<SpeechService>,
    sounds: Sounds,
    /// By a hash of the project and the URL, so that each project has a private cache (RFC 9111 §1).
    files: Cache<SoundKey, KnownFile>,
    loads: Pool,
    loads_by_server: Pool,
    /// Each speech server is a part of the owner.
    speech_turns: Turns,
}

/// The call that a text is spoken for.
#[derive(Clone)]
pub struct SpeechRequester {
    /// The text counts in this owner's share.
    pub owner: PoolOwner,
    /// The regions that the call must never leave.
    pub residency: Residency,
    /// The limits and the bill of the call's project.
    pub meter: Arc<dyn SpeechMeter>,
}

/// A spoken text.
#[derive(Debug)]
pub struct Speech {
    /// The audio.
    pub sound: Arc<LoadedSound>,
    /// The notices for the call's record, if the caller does not hear all as it was written.
    pub notices: Vec<ReasonCode>,
}

impl Prompts {
    /// With an empty table of `voices`, the built-in voice speaks. Each project may always have `project_requests` under way
    /// at each speech server, and gets more while the server keeps up.
    #[must_use]
    pub fn new(
        http: Arc<HttpClient>,
        voices: Voices<SpeechService>,
        project_requests: usize,
        tasks: &Spawner,
    ) -> Self {
        Self(Arc::new(Inner {
            http,
            voices,
            sounds: Sounds::new(),
            files: Cache::new(MAX_KNOWN_FILES),
            loads: Pool::new(PoolKind::PromptLoads, MAX_LOADS),
            // It only counts. `loads` is the bound.
            loads_by_server: Pool::new(PoolKind::PromptLoads, usize::MAX),
            speech_turns: Turns::new(project_requests, SPEECH_TIMEOUT, tasks.clone()),
        }))
    }

    /// Speaks a text. The built-in voice replaces a speech server that fails, or that the requester may not use. Sounds are reused
    /// only within their project, because the speed of a cached one would tell another project what has been said.
    ///
    /// # Errors
    /// [`PromptError`] if this node is too busy, or the text lasts more than ten minutes.
    pub async fn speak(
        &self,
        text: &SpokenText,
        requester: &SpeechRequester,
    ) -> Result<Speech, PromptError> {
        let clips = Vec::from_iter(
            text.phrases()
                .into_iter()
                .map(|phrase| self.clip(phrase, requester)),
        );
        let passage = Passage::new(try_join_all(clips).await?);
        let notices = passage.notices().chain(text.notice()).collect();
        if let Some(sound) = passage.as_single() {
            return Ok(Speech { sound, notices });
        }
        let sounds = &self.0.sounds;
        let owner = &requester.owner;
        let key = passage.key();
        let load = sounds.assemble(owner, move || passage.join());
        let sound = within(LOAD_TIMEOUT, sounds.get_or_load(key, owner, load)).await?;
        Ok(Speech { sound, notices })
    }

    /// Fetches WAV or MP3 from a URL that an API client or its application has chosen. A response is reused only within
    /// its project.
    ///
    /// # Errors
    /// [`PromptError`].
    pub async fn fetch(
        &self,
        url: &CallbackUrl,
        project: ProjectId,
        owner: &PoolOwner,
    ) -> Result<Arc<LoadedSound>, PromptError> {
        within(LOAD_TIMEOUT, self.fetch_unless_fresh(url, project, owner)).await
    }

    /// Decodes WAV or MP3 that this node has read.
    ///
    /// # Errors
    /// [`PromptError`].
    pub async fn decode(
        &self,
        file: Bytes,
        owner: &PoolOwner,
    ) -> Result<Arc<LoadedSound>, PromptError> {
        let sounds = &self.0.sounds;
        let key = SoundKey::of_file(&file).await?;
        within(
            LOAD_TIMEOUT,
            sounds.get_or_load(key, owner, sounds.decode(file, owner)),
        )
        .await
    }

    async fn clip(
        &self,
        phrase: Phrase<'_>,
        requester: &SpeechRequester,
    ) -> Result<Clip, PromptError> {
        let Inner { voices, sounds, .. } = &*self.0;
        let owner = &requester.owner;
        let project = owner.project();
        let rate = phrase.rate();
        let clip = |key, sound, notices| Clip {
            key,
            sound,
            gain_db: phrase.gain_db(),
            pause: phrase.pause(),
            notices,
        };
        if phrase.is_beep() {
            let key = SoundKey::new("beep", &[]);
            let sound = sounds
                .get_or_load(key, owner, async { Ok(Sound::beep()) })
                .await?;
            return Ok(clip(key, sound, Vec::new()));
        }

        let (service, mut wording) = voices.choose(phrase);
        let mut notices = wording.notices().to_vec();
        if let Some(service) = service {
            match self
                .speak_at(service, wording.text(), rate, requester)
                .await
            {
                Ok((key, sound)) => return Ok(clip(key, sound, notices)),
                Err(notice) => notices.push(notice),
            }
            wording = voices.built_in_wording(phrase);
            notices.extend(wording.notices());
        }

        let text = wording.text();
        let key = SoundKey::new("built-in", format!("{project} {rate} {text}").as_bytes());
        let load = sounds.synthesize(text, rate, owner);
        let sound = within(LOAD_TIMEOUT, sounds.get_or_load(key, owner, load)).await?;
        Ok(clip(key, sound, notices))
    }

    /// The error is the notice that says why the built-in voice must speak.
    async fn speak_at(
        &self,
        service: &SpeechService,
        text: &str,
        rate: u16,
        requester: &SpeechRequester,
    ) -> Result<(SoundKey, Arc<LoadedSound>), ReasonCode> {
        let SpeechRequester {
            owner,
            residency,
            meter,
        } = requester;
        if !residency.allows(service.location.as_ref()) {
            return Err(ReasonCode::SpeechOutsideRegions);
        }
        // Before the cache, so that a caller does not hear two voices by turns.
        meter.check()?;
        let source = format!("{} {:?} {rate} {text}", owner.project(), service.identity());
        let key = SoundKey::new("service", source.as_bytes());
        let deadline = tokio::time::Instant::now() + SPEECH_TIMEOUT;
        let load = async {
            let turn = timeout_at(
                deadline,
                self.0
                    .speech_turns
                    .acquire(&owner.part(service.url.as_str())),
            )
            .await
            .map_err(|_| PromptError::NoTurn)?;
            let permit = self.0.loads.acquire(owner).await;
            let service = service.clone();
            let text = text.to_owned();
            let http = Arc::clone(&self.0.http);
            let meter = Arc::clone(meter);
            let request = async move {
                let wav = service.request(&text, rate, &http).await?;
                service.report_success();
                meter.count(text.chars().count());
                Ok((wav, permit))
            };
            let (wav, _permit) = turn.run(request).await.unwrap_or(Err(PromptError::Late))?;
            self.0.sounds.decode(wav, owner).await
        };
        let loaded = timeout_at(deadline, self.0.sounds.get_or_load(key, owner, load)).await;
        match loaded.unwrap_or(Err(PromptError::Late)) {
            Ok(sound) => Ok((key, sound)),
            Err(PromptError::NoTurn) => Err(ReasonCode::SpeechBusy),
            Err(error) => {
                tracing::warn!(url = ?service.url, voice = %service.voice, %error, "the speech service has failed");
                service.report_failure(&error);
                Err(ReasonCode::SpeechFailed)
            }
        }
    }

    async fn fetch_unless_fresh(
        &self,
        url: &CallbackUrl,
        project: ProjectId,
        owner: &PoolOwner,
    ) -> Result<Arc<LoadedSound>, PromptError> {
        let Inner {
            http,
            sounds,
            files,
            ..
        } = &*self.0;
        let url_key = SoundKey::new("url", format!("{project} {url}").as_bytes());
        let known = self.known(url_key).await;
        if let Some((file, sound)) = &known
            && file.is_fresh(Instant::now())
        {
            return Ok(Arc::clone(sound));
        }
        let server = url
            .endpoint()
            .as_str()
            .split('/')
            .nth(2)
            .unwrap_or_default();
        let _turn_at_server = self
            .0
            .loads_by_server
            .acquire_up_to(&owner.part(server), MAX_LOADS_PER_SERVER)
            .await;
        let _turn = self.0.loads.acquire(owner).await;
        let (file, sound) = known.unzip();
        let mut memory = sounds.reserve(owner);
        let Some(response) = download(url, file.as_ref(), http, &mut memory).await? else {
            return sound.ok_or(PromptError::Internal);
        };
        // By its content, so that all callers share one sound, also if the server allows no caching.
        let key = SoundKey::of_file(response.body()).await?;
        let file = KnownFile::new(key, response.headers(), Instant::now());
        let sound = sounds
            .get_or_load(key, owner, sounds.decode(response.into_body(), owner))
            .await?;
        files.insert(url_key, file).await;
        Ok(sound)
    }

    async fn known(&self, url: SoundKey) -> Option<(KnownFile, Arc<LoadedSound>)> {
        let file = self.0.files.get(&url).await?;
        let sound = self.0.sounds.get(file.sound).await?;
        Some((file, sound))
    }
}

async fn within<T>(
    limit: Duration,
    work: impl Future<Output = Result<T, PromptError>>,
) -> Result<T, PromptError> {
    timeout(limit, work).await.unwrap_or(Err(PromptError::Late))
}
