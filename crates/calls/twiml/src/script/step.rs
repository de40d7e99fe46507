//! The verb that is running.

use std::time::Instant;

use super::StreamId;
use super::conferring::Conferring;
use super::conversing::Conversing;
use super::dialling::Dialling;
use super::gathering::Gathering;
use super::playback::Playback;
use super::voicemail::Voicemail;
use crate::{RecordingSpec, Refer, Target, Verb};

#[derive(Default)]
pub(super) enum Step {
    #[default]
    None,
    /// A document is being fetched. Another process would run this verb to get it.
    Fetching(Box<Verb>),
    Connected {
        stream: StreamId,
        action: Option<Target>,
        since: Instant,
    },
    Conversing(Box<Conversing>),
    Playing(Playback),
    Gathering(Gathering),
    Recording(Voicemail),
    Dialling(Dialling),
    Conferring(Box<Conferring>),
    Referring(Box<Refer>),
    PausingUntil(Instant),
}

impl Step {
    pub(super) fn playback(&mut self) -> Option<&mut Playback> {
        match self {
            Self::Playing(playback) => Some(playback),
            Self::Gathering(gathering) => Some(&mut gathering.playback),
            Self::Recording(voicemail) => Some(&mut voicemail.playback),
            Self::Conferring(conferring) => Some(&mut conferring.playback),
            Self::None | Self::Fetching(_) | Self::Connected { .. } => None,
            Self::Conversing(_)
            | Self::Dialling(_)
            | Self::Referring(_)
            | Self::PausingUntil(_) => None,
        }
    }

    /// The recording of a `<Dial>` or a conference, as another process would begin it.
    pub(super) fn dial_recording(&mut self) -> Option<&mut Option<RecordingSpec>> {
        if let Self::Dialling(dialling) = self {
            return Some(&mut dialling.verb.options.recording);
        }
        let Self::Conferring(conferring) = self else {
            return None;
        };
        Some(&mut conferring.verb.options.recording)
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        match self {
            Self::PausingUntil(end) => Some(*end),
            Self::Conversing(conversing) => conversing.poll_timeout(),
            Self::Playing(playback) => playback.poll_timeout(),
            Self::Gathering(gathering) => gathering.poll_timeout(),
            Self::Recording(voicemail) => voicemail.poll_timeout(),
            Self::Dialling(dialling) => dialling.poll_timeout(),
            Self::Conferring(conferring) => Some(conferring.poll_timeout()),
            Self::None | Self::Fetching(_) | Self::Connected { .. } | Self::Referring(_) => None,
        }
    }
}
