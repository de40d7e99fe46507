//! Decides which audio may go to the recogniser, when, and for how long.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::Request;
use tandem_audio::wav_header;
use tandem_health::{Check, Incident};
use tandem_http_client::HttpClient;
use tandem_model::{PoolOwner, Residency, Transcript};
use tandem_pools::{Permit, Pool, PoolKind, Turns};
use tandem_tasks::Spawner;
use tandem_telemetry::instruments;
use tokio::sync::watch;
use tokio::time::{Instant, timeout, timeout_at};

use crate::form::Form;
use crate::recogniser::send;
use crate::retry::Retries;
use crate::{Recogniser, TranscriptionError, TranscriptionMeter};

/// One quick retry for an unreachable server, because the caller waits in silence.
const UTTERANCE_RETRY_PAUSES: &[Duration] = &[Duration::from_millis(100)];
const MESSAGE_RETRY_PAUSES: &[Duration] = &[Duration::from_millis(500), Duration::from_secs(2)];
/// The most messages that are being recorded, wait, or are being transcribed.
const MAX_MESSAGES: usize = 1_024;
/// Messages get one in so many requests, so that they never keep a caller waiting for one.
const MESSAGE_SHARE_DIVISOR: usize = 4;
/// How long a message waits for its request.
const MAX_MESSAGE_WAIT: Duration = Duration::from_secs(300);
/// At 16 kHz this takes 15 MB of memory. OpenAI accepts 25 MB, and Twilio transcribes two minutes.
const MAX_MESSAGE_LENGTH: Duration = Duration::from_secs(480);

type Outcome = Result<Option<Transcript>, TranscriptionError>;

/// The speech recognition of one node. Clones share the limits. The default has no recogniser.
#[derive(Clone, Default)]
pub struct Transcriber(Option<Arc<Shared>>);

struct Shared {
    http: Arc<HttpClient>,
    recogniser: Recogniser,
    /// An utterance takes a turn first, and then a unit of `requests`.
    turns: Turns,
    requests: Pool,
    /// The request of a message takes a unit here first, and then one of `requests`.
    message_requests: Pool,
    messages: Pool,
    /// Each [`PendingMessage`] has a receiver, so the shutdown can wait for the last one.
    is_stopped: watch::Sender<bool>,
}

/// One utterance of a caller.
#[derive(Clone, Copy)]
pub struct TranscriptionRequest<'a> {
    /// One channel.
    pub samples: &'a [i16],
    /// In hertz.
    pub sample_rate: u32,
    /// A tag such as `en-GB`. If it is empty or `multi`, the recogniser detects the language.
    pub language: &'a str,
    /// Likely phrases, with commas between them. Only 800 bytes are sent.
    pub hints: &'a str,
    /// The request counts in this owner's share.
    pub owner: &'a PoolOwner,
    /// The regions that the call must never leave.
    pub residency: &'a Residency,
    /// The limits and the bill of the call's project.
    pub meter: &'a Arc<dyn TranscriptionMeter>,
}

/// A message that has been accepted for transcription, from the beginning of its recording.
pub struct PendingMessage {
    shared: Arc<Shared>,
    owner: PoolOwner,
    meter: Arc<dyn TranscriptionMeter>,
    is_stopped: watch::Receiver<bool>,
    _permit: Permit,
}

impl Transcriber {
    /// Without `recogniser`, every request fails with [`TranscriptionError::NotConfigured`].
    #[must_use]
    pub fn new(http: Arc<HttpClient>, recogniser: Option<Recogniser>, tasks: &Spawner) -> Self {
        Self(recogniser.map(|recogniser| Arc::new(Shared::new(http, recogniser, tasks))))
    }

    /// Checks that a call in these regions can be transcribed, before its caller is asked to speak.
    ///
    /// # Errors
    /// [`TranscriptionError::NotConfigured`], [`TranscriptionError::OutsideRegions`] and [`TranscriptionError::Denied`].
    pub fn check(
        &self,
        residency: &Residency,
        meter: &dyn TranscriptionMeter,
    ) -> Result<(), TranscriptionError> {
        self.shared()?.check(residency, meter)
    }

    /// Returns the words of an utterance within [`Recogniser::timeout`]; `None` if it has none. Dropping the future cancels
    /// only a request that has not been sent.
    ///
    /// # Errors
    /// [`TranscriptionError`]. Failures of the recogniser are logged.
    pub async fn transcribe(&self, request: TranscriptionRequest<'_>) -> Outcome {
        let began = Instant::now();
        let outcome = self.shared()?.transcribe_utterance(request).await;
        report("utterance", &outcome, began);
        outcome
    }

    /// Reserves a place for a message whose recording begins, so that a rejection still reaches the call's record.
    ///
    /// # Errors
    /// As [`Self::check`], and [`TranscriptionError::Busy`].
    pub fn accept_message(
        &self,
        owner: PoolOwner,
        residency: &Residency,
        meter: Arc<dyn TranscriptionMeter>,
    ) -> Result<PendingMessage, TranscriptionError> {
        let shared = self.shared()?;
        shared.check(residency, &*meter)?;
        let permit = shared
            .messages
            .try_acquire(&owner)
            .ok_or(TranscriptionError::Busy)?;
        Ok(PendingMessage {
            shared: Arc::clone(shared),
            owner,
            meter,
            is_stopped: shared.is_stopped.subscribe(),
            _permit: permit,
        })
    }

    /// Gives the pending messages `grace` to finish. The rest fail with [`TranscriptionError::Stopping`].
    pub async fn shutdown(&self, grace: Duration) {
        let Some(shared) = &self.0 else {
            return;
        };
        // Each late message reports its own failure.
        let _ = timeout(grace, shared.is_stopped.closed()).await;
        shared.is_stopped.send_replace(true);
    }

    fn shared(&self) -> Result<&Arc<Shared>, TranscriptionError> {
        self.0.as_ref().ok_or(TranscriptionError::NotConfigured)
    }
}

impl Shared {
    fn new(http: Arc<HttpClient>, recogniser: Recogniser, tasks: &Spawner) -> Self {
        let max_requests = recogniser.max_requests;
        Self {
            http,
            turns: Turns::new(
                recogniser.project_requests,
                recogniser.timeout,
                tasks.clone(),
            ),
            recogniser,
            requests: Pool::new(PoolKind::Transcriptions, max_requests),
            message_requests: Pool::new(
                PoolKind::Transcriptions,
                max_requests.div_ceil(MESSAGE_SHARE_DIVISOR),
            ),
            messages: Pool::new(PoolKind::TranscribedMessages, MAX_MESSAGES),
            is_stopped: watch::Sender::new(false),
        }
    }

    fn check(
        &self,
        residency: &Residency,
        meter: &dyn TranscriptionMeter,
    ) -> Result<(), TranscriptionError> {
        if !residency.allows(self.recogniser.location.as_ref()) {
            return Err(TranscriptionError::OutsideRegions);
        }
        meter.check().map_err(TranscriptionError::Denied)
    }

    async fn transcribe_utterance(self: &Arc<Self>, request: TranscriptionRequest<'_>) -> Outcome {
        self.check(request.residency, &**request.meter)?;
        let deadline = Instant::now() + self.recogniser.timeout;
        let form = Form::new(
            &self.recogniser.model,
            request.language,
            request.hints,
            self.recogniser.reports_confidence,
        );
        let upload = self.recogniser.request(form, &request.to_wav())?;
        let mut retries = Retries::new(UTTERANCE_RETRY_PAUSES, deadline);
        loop {
            match self.send_in_turn(upload.clone(), request, deadline).await {
                Err(error) => retries.wait(error).await?,
                text => return text,
            }
        }
    }

    /// Each attempt has its own turn, so a pause keeps no other call waiting, and ends when the caller hangs up.
    async fn send_in_turn(
        self: &Arc<Self>,
        upload: Request<Bytes>,
        request: TranscriptionRequest<'_>,
        deadline: Instant,
    ) -> Outcome {
        let turn = busy_after(deadline, self.turns.acquire(request.owner)).await?;
        let permit = busy_after(deadline, self.requests.acquire(request.owner)).await?;
        let shared = Arc::clone(self);
        let meter = Arc::clone(request.meter);
        let length = request.length();
        let text = turn.run(async move {
            let _permit = permit;
            send(upload, &shared.recogniser.model, &shared.http)
                .await
                .inspect(|_| meter.count(length))
        });
        timeout_at(deadline, text)
            .await
            .ok()
            .flatten()
            .unwrap_or(Err(TranscriptionError::Timeout(self.recogniser.timeout)))
    }

    /// A message may keep the server for minutes, so its response time cannot show whether the server keeps up.
    fn max_message_requests(&self, owner: &PoolOwner) -> usize {
        if owner.project().is_default() {
            return usize::MAX;
        }
        self.recogniser.project_requests.div_ceil(2)
    }
}

impl TranscriptionRequest<'_> {
    fn length(self) -> Duration {
        Duration::from_secs(self.samples.len() as u64) / self.sample_rate.max(1)
    }

    fn to_wav(self) -> Bytes {
        let mut wav = wav_header(1, self.sample_rate, size_of_val(self.samples));
        wav.extend(self.samples.iter().copied().flat_map(i16::to_le_bytes));
        wav.into()
    }
}

impl PendingMessage {
    /// Returns the words of the ended recording; `None` if it has none. The recogniser detects the language.
    ///
    /// `read_wav` runs only when a request is free, so that waiting messages take no memory. `residency` may have become
    /// narrower during the recording.
    ///
    /// # Errors
    /// [`TranscriptionError`], which is also logged.
    pub async fn transcribe(
        self,
        read_wav: impl Future<Output = Option<Bytes>>,
        length: Duration,
        residency: &Residency,
    ) -> Outcome {
        let began = Instant::now();
        let mut is_stopped = self.is_stopped.clone();
        let outcome = tokio::select! {
            outcome = self.send(read_wav, length, residency) => outcome,
            _ = is_stopped.wait_for(|is_stopped| *is_stopped) => Err(TranscriptionError::Stopping),
        };
        report("message", &outcome, began);
        outcome
    }

    async fn send(
        &self,
        read_wav: impl Future<Output = Option<Bytes>>,
        length: Duration,
        residency: &Residency,
    ) -> Outcome {
        let Self {
            shared,
            owner,
            meter,
            ..
        } = self;
        shared.check(residency, &**meter)?;
        // In whole seconds, because a recording ends a moment after its `maxLength`.
        if length.as_secs() > MAX_MESSAGE_LENGTH.as_secs() {
            return Err(TranscriptionError::TooLong(MAX_MESSAGE_LENGTH));
        }
        let deadline = Instant::now() + MAX_MESSAGE_WAIT;
        let message_turn = shared
            .message_requests
            .acquire_up_to(owner, shared.max_message_requests(owner));
        let _message_permit = busy_after(deadline, message_turn).await?;
        let _permit = busy_after(deadline, shared.requests.acquire(owner)).await?;
        // The messages before this one may have used up the day's minutes.
        meter.check().map_err(TranscriptionError::Denied)?;
        let limit = shared.recogniser.timeout + length;
        let mut retries = Retries::new(MESSAGE_RETRY_PAUSES, Instant::now() + limit);
        let text = async {
            let wav = read_wav.await.ok_or(TranscriptionError::NoRecording)?;
            let model = &shared.recogniser.model;
            // No callback has the confidence of a message, and its `logprobs` could exceed the limit of a response.
            let upload = shared
                .recogniser
                .request(Form::new(model, "", "", false), &wav)?;
            // The request has a copy, and a message takes megabytes.
            drop(wav);
            loop {
                match send(upload.clone(), model, &shared.http).await {
                    Err(error) => retries.wait(error).await?,
                    text => return text.inspect(|_| meter.count(length)),
                }
            }
        };
        timeout(limit, text)
            .await
            .unwrap_or(Err(TranscriptionError::Timeout(limit)))
    }
}

async fn busy_after<T>(
    deadline: Instant,
    wait: impl Future<Output = T>,
) -> Result<T, TranscriptionError> {
    timeout_at(deadline, wait)
        .await
        .map_err(|_| TranscriptionError::Busy)
}

const RECOGNISER: Incident<'_> = Incident::new(Check::ServerFailing, "transcription.url")
    .with_remedy("Check that the server at transcription.url runs, and transcription.model and transcription.api_key.");

fn report(source: &'static str, outcome: &Outcome, began: Instant) {
    let label = match outcome {
        Ok(Some(_)) => "text",
        Ok(None) => "empty",
        Err(error) => {
            tracing::warn!(source, %error, "speech was not recognised");
            error.reason().code()
        }
    };
    instruments::transcription(source, label, began.elapsed());
    match outcome {
        Ok(_) => RECOGNISER.resolve(),
        Err(error @ TranscriptionError::ModelRejected { .. }) => RECOGNISER
            .with_remedy("Set transcription.model to a model that the server offers.")
            .raise(error),
        Err(error) if error.is_of_server() => RECOGNISER.raise(error),
        Err(_) => {}
    }
}

#[cfg(test)]
mod tests;
