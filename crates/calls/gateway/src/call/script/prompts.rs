//! Loads the prompts of a script, and plays them on the call's leg.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use tandem_audio::Sound;
use tandem_model::{CallId, CallbackUrl, HttpMethod, PoolOwner, ReasonCode, Residency, StepKind};
use tandem_prompts::{LoadedSound, PromptError, Speech, SpeechRequester};
use tandem_rtp_io::Playback;
use tandem_twiml::Prompt;

use super::recordings;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::callbacks::PendingCallback;
use crate::command::ScriptEvent;
use crate::services::Services;
use crate::slot::Slot;
use crate::timeline::Timeline;

/// The most texts that are spoken ahead: the next one, and the one that has just become due.
const MAX_PREPARED: usize = 2;

/// The prompt that one call plays.
#[derive(Default)]
pub(super) struct Prompter {
    /// Numbers the prompts, because an event of a stopped one may already be in the mailbox.
    sequence: u32,
    loading: Option<PendingCallback>,
    /// The texts that are spoken ahead, oldest first.
    preparing: VecDeque<PendingCallback>,
    /// The sound of the present or the last prompt.
    loaded: Option<Arc<LoadedSound>>,
}

/// The call that a prompt is loaded for.
#[derive(Clone)]
pub(super) struct Listener {
    pub(super) call: CallId,
    pub(super) slot: Slot,
    /// The API key or the rule, in whose share of the node's pools the prompt counts.
    pub(super) owner: PoolOwner,
    pub(super) residency: Residency,
    pub(super) timeline: Timeline,
}

impl Prompter {
    /// Plays a prompt, at once or after [`ScriptEvent::Prompt`].
    pub(super) fn play(
        &mut self,
        prompt: Prompt,
        is_repeat: bool,
        listener: Listener,
        media: &CallMedia,
        node: LocalNode<'_>,
    ) {
        self.sequence = self.sequence.wrapping_add(1);
        match (&prompt, &self.loaded) {
            (Prompt::Music, _) => self.start(Sound::music(), media, node.services),
            (Prompt::Beep, _) => self.start(Sound::beep(), media, node.services),
            (Prompt::File(_), Some(loaded)) if is_repeat => {
                self.start(loaded.sound().clone(), media, node.services)
            }
            (Prompt::File(_) | Prompt::Text(_), _) => {
                let sequence = self.sequence;
                let services = node.services.clone();
                let sender = node.command_sender.clone();
                let task = async move {
                    let loaded = load(&prompt, &listener, &services).await.map_err(|error| {
                        tracing::warn!(call = %listener.call, %error, "a prompt has failed");
                        error.reason()
                    });
                    ScriptEvent::Prompt(sequence, loaded).post(listener.slot, &sender);
                };
                self.loading = Some(node.services.callbacks.spawn("prompt", task));
            }
        }
    }

    /// Speaks a text into the node's cache, so that no pause precedes it.
    pub(super) fn prepare(&mut self, prompt: Prompt, listener: Listener, services: &Services) {
        if self.preparing.len() == MAX_PREPARED {
            self.preparing.pop_front();
        }
        let own = services.clone();
        // A failure is reported when the prompt is due.
        let task = async move { drop(load(&prompt, &listener, &own).await) };
        self.preparing
            .push_back(services.callbacks.spawn("next prompt", task));
    }

    /// Plays a prompt that has been loaded, and returns its length; `None` if the script no longer waits for it.
    pub(super) fn handle_loaded(
        &mut self,
        sequence: u32,
        loaded: Result<Speech, ReasonCode>,
        call: &CallId,
        media: &CallMedia,
        services: &Services,
    ) -> Result<Option<Duration>, ReasonCode> {
        if !self.is_current(sequence) {
            return Ok(None);
        }
        self.loading = None;
        let speech = loaded?;
        self.start(sound_of(&speech, call, services), media, services);
        let length = speech.sound.sound().duration();
        self.loaded = Some(speech.sound);
        Ok(Some(length))
    }

    pub(super) fn is_current(&self, sequence: u32) -> bool {
        sequence == self.sequence
    }

    pub(super) fn stop(&mut self, media: &CallMedia, services: &Services) {
        self.sequence = self.sequence.wrapping_add(1);
        self.loading = None;
        self.loaded = None;
        media.with_leg(services, |media, leg| media.set_playback(leg, None));
    }

    fn start(&self, sound: Sound, media: &CallMedia, services: &Services) {
        let playback = Playback {
            sound,
            id: self.sequence,
        };
        media.with_leg(services, |media, leg| {
            media.set_playback(leg, Some(playback))
        });
    }
}

/// Notes in the call's record all that the caller will not hear as it was written.
pub(super) fn sound_of(speech: &Speech, call: &CallId, services: &Services) -> Sound {
    for notice in &speech.notices {
        services.notice(call, *notice);
    }
    speech.sound.sound().clone()
}

async fn load(
    prompt: &Prompt,
    listener: &Listener,
    services: &Services,
) -> Result<Speech, PromptError> {
    let sound = match prompt {
        Prompt::Text(text) => {
            let requester = SpeechRequester {
                owner: listener.owner.clone(),
                residency: listener.residency.clone(),
                meter: services.speech_meter(&listener.call),
            };
            return services.prompts.speak(text, &requester).await;
        }
        Prompt::File(url) => {
            let request =
                listener
                    .timeline
                    .begin(StepKind::AudioFile, HttpMethod::Get, url.endpoint());
            let loaded = load_file(url, listener, services).await;
            request.finish(|step| loaded.inspect_err(|error| error.describe(step)))?
        }
        Prompt::Music | Prompt::Beep => return Err(PromptError::Internal),
    };
    Ok(Speech {
        sound,
        notices: Vec::new(),
    })
}

async fn load_file(
    url: &CallbackUrl,
    listener: &Listener,
    services: &Services,
) -> Result<Arc<LoadedSound>, PromptError> {
    let Listener { call, owner, .. } = listener;
    match recordings::read_own(url, call, services).await {
        Some(file) => services.prompts.decode(file, owner).await,
        None => services.prompts.fetch(url, call.project(), owner).await,
    }
}
