//! Moves legs (the audio of one call each) between shards (media threads), because all legs of a room must be on one
//! thread. The router sends `Await` to the new shard and `Move` to the old one, which passes the leg on with `Adopt`.
//! From `Await` until `Adopt`, the new shard keeps the leg's commands, and then applies them. A *stay* lasts from
//! `Await` until the leg moves on or is closed.

use std::collections::{HashMap, VecDeque};

use ahash::RandomState;

use crate::command::Command;
use crate::fork::MAX_TAPS;
use crate::id::LegId;
use crate::leg::Leg;
use crate::player::{PROMPT_BOUND, Toward};
use crate::queue::Sender;

/// Legs that are moving between this shard and others.
pub(crate) struct Handover {
    shards: Vec<Sender<Command>>,
    /// Commands for legs that are on their way to this shard.
    awaited: HashMap<LegId, KeptCommands, RandomState>,
    /// Commands for which another shard's queue was full. Waiting for the other shard could cause a deadlock.
    unsent: VecDeque<(usize, Command)>,
}

/// The commands of a leg that is on its way.
///
/// A leg may be sent on, and back, before it has arrived, so there can be several stays on this shard. For each stay,
/// only commands that affect the final state are kept. That bounds their number.
#[derive(Default)]
struct KeptCommands {
    commands: Vec<Command>,
    /// The index in `commands` at which the last stay begins.
    stay: usize,
}

impl Handover {
    pub(crate) fn new(shards: Vec<Sender<Command>>) -> Self {
        Self {
            shards,
            awaited: HashMap::default(),
            unsent: VecDeque::new(),
        }
    }

    /// Keeps the commands of a leg from now on, until it arrives.
    pub(crate) fn awaits(&mut self, leg: LegId) {
        self.awaited.entry(leg).or_default();
    }

    /// Keeps a command if its leg is on its way. Returns it otherwise.
    pub(crate) fn pass_or_keep(&mut self, command: Command) -> Option<Command> {
        let Some(kept) = command.leg().and_then(|leg| self.awaited.get_mut(&leg)) else {
            return Some(command);
        };
        if matches!(command, Command::Relayed(..) | Command::Datagram(..)) {
            // Audio is not kept. The jitter buffer treats it as packet loss.
            return None;
        }
        kept.push(command);
        None
    }

    /// Returns the commands for a leg that has arrived.
    pub(crate) fn take_kept(&mut self, leg: LegId) -> Vec<Command> {
        self.awaited.remove(&leg).unwrap_or_default().commands
    }

    /// Sends a leg to the shard that awaits it.
    pub(crate) fn hand_over(&mut self, id: LegId, leg: Option<Box<Leg>>, to: usize) {
        self.unsent.push_back((to, Command::Adopt(id, leg)));
        self.flush();
    }

    /// Sends audio to another shard. A congested shard loses it.
    pub(crate) fn deliver(&self, to: usize, command: Command) {
        let _ = self.shards[to].try_send(command);
    }

    /// Wakes the shards that have been delivered packets.
    pub(crate) fn wake(&self) {
        self.shards.iter().for_each(Sender::wake);
    }

    /// Sends commands until a queue is full.
    pub(crate) fn flush(&mut self) {
        while let Some((to, command)) = self.unsent.pop_front() {
            if let Err(command) = self.shards[to].try_send(command) {
                self.unsent.push_front((to, command));
                return;
            }
        }
    }

    /// Whether no command is waiting to be sent.
    pub(crate) fn is_idle(&self) -> bool {
        self.unsent.is_empty()
    }

    /// Whether no leg is moving to or from this shard.
    pub(crate) fn is_settled(&self) -> bool {
        self.unsent.is_empty() && self.awaited.is_empty()
    }
}

impl KeptCommands {
    fn push(&mut self, command: Command) {
        let kind = Kind::of(&command);
        match kind {
            Kind::Early
            | Kind::Start
            | Kind::Agreement
            | Kind::Trust
            | Kind::Pause
            | Kind::Route
            | Kind::Relay
            | Kind::SignalToPeer
            | Kind::SignalToRoom
            | Kind::Music
            | Kind::Playback
            | Kind::Fork
            | Kind::Noise
            | Kind::Speech
            | Kind::Beep
            | Kind::Machine
            | Kind::Listen
            | Kind::Role
            | Kind::Sensitive
            | Kind::Track
            | Kind::Record
            | Kind::Mute
            | Kind::Unheard
            | Kind::Deafen => {
                let stay = self.commands.split_off(self.stay);
                // The new command replaces earlier ones of the same kind.
                let others = stay.into_iter().filter(|old| Kind::of(old) != kind);
                self.commands.extend(others);
            }
            // The leg itself has the same limits.
            Kind::Prompt | Kind::Dial if self.count(kind) == PROMPT_BOUND => return,
            Kind::Tap if self.count(kind) == 2 * MAX_TAPS => return,
            Kind::Stay => self.stay = self.commands.len() + 1,
            Kind::Prompt | Kind::Dial | Kind::Tap | Kind::Port | Kind::End => {}
        }
        self.commands.push(command);
    }

    /// The commands of this kind in the last stay.
    fn count(&self, kind: Kind) -> usize {
        let stay = &self.commands[self.stay..];
        stay.iter().filter(|old| Kind::of(old) == kind).count()
    }
}

/// Groups commands that replace each other.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Early,
    Start,
    Agreement,
    Trust,
    Pause,
    /// Each step builds on the one before, and a call takes a second or more for two of them.
    Port,
    Route,
    Relay,
    Prompt,
    Music,
    Playback,
    Fork,
    Tap,
    Dial,
    SignalToPeer,
    SignalToRoom,
    Noise,
    Speech,
    Beep,
    Machine,
    Listen,
    Role,
    Sensitive,
    Track,
    Record,
    Mute,
    Deafen,
    Unheard,
    /// Begins a stay on this shard.
    Stay,
    /// Ends a stay on this shard.
    End,
}

impl Kind {
    fn of(command: &Command) -> Self {
        match command {
            Command::Early(_) | Command::EarlySending(_) => Self::Early,
            Command::Start(_) => Self::Start,
            Command::Update(..) | Command::UpdateWebRtc(..) => Self::Agreement,
            Command::Trust(..) => Self::Trust,
            Command::PauseSending(..) => Self::Pause,
            Command::ChangePort(..) => Self::Port,
            Command::Join(..) | Command::Leave(_) | Command::Echo(_) => Self::Route,
            Command::Play(..) => Self::Prompt,
            Command::Music(..) => Self::Music,
            Command::Playback(..) => Self::Playback,
            Command::Fork(..) => Self::Fork,
            Command::Tap(..) | Command::RecordLeg(..) => Self::Tap,
            Command::Dial(..) => Self::Dial,
            Command::Signal(_, Toward::Peer, _) => Self::SignalToPeer,
            Command::Signal(_, Toward::Room, _) => Self::SignalToRoom,
            Command::SuppressNoise(_) => Self::Noise,
            Command::AwaitSpeech(_) | Command::AwaitSound(_) => Self::Speech,
            Command::AwaitBeep(..) => Self::Beep,
            Command::DetectMachine(..) => Self::Machine,
            Command::Listen(..) => Self::Listen,
            Command::SetRole(..) => Self::Role,
            Command::SetSensitive(..) => Self::Sensitive,
            Command::SetTrack(..) => Self::Track,
            Command::Record(..) => Self::Record,
            Command::Mute(..) => Self::Mute,
            Command::Deafen(..) => Self::Deafen,
            Command::SetUnheard(..) => Self::Unheard,
            Command::Attach(..) => Self::Relay,
            Command::Await(_) => Self::Stay,
            Command::Open(..)
            | Command::OpenRelayed(..)
            | Command::OpenStream(..)
            | Command::Relayed(..)
            | Command::Datagram(..)
            | Command::Close(_)
            | Command::Move(..)
            | Command::Adopt(..)
            | Command::Read(_)
            | Command::Stop => Self::End,
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_audio::Prompt;

    use super::*;
    use crate::MixId;
    use crate::player::Clip;

    const LEG: LegId = LegId(7);

    fn kept(commands: impl IntoIterator<Item = Command>) -> Vec<String> {
        let mut kept = KeptCommands::default();
        for command in commands {
            kept.push(command);
        }
        let name = |command: &Command| match command {
            Command::Start(_) => "start".to_owned(),
            Command::Join(_, mix) => format!("join {}", mix.0),
            Command::Leave(_) => "leave".to_owned(),
            Command::Play(..) => "play".to_owned(),
            Command::Close(_) => "close".to_owned(),
            Command::Await(_) => "await".to_owned(),
            Command::Move(_, to) => format!("move {to}"),
            Command::Open(..)
            | Command::OpenRelayed(..)
            | Command::OpenStream(..)
            | Command::Tap(..)
            | Command::Early(_)
            | Command::EarlySending(_)
            | Command::Dial(..)
            | Command::Music(..)
            | Command::Playback(..)
            | Command::Fork(..)
            | Command::Trust(..)
            | Command::PauseSending(..)
            | Command::ChangePort(..)
            | Command::Signal(..)
            | Command::SuppressNoise(_)
            | Command::AwaitSpeech(_)
            | Command::AwaitSound(_)
            | Command::AwaitBeep(..)
            | Command::DetectMachine(..)
            | Command::Listen(..)
            | Command::SetRole(..)
            | Command::SetSensitive(..)
            | Command::SetTrack(..)
            | Command::Record(..)
            | Command::RecordLeg(..)
            | Command::Mute(..)
            | Command::Deafen(..)
            | Command::SetUnheard(..)
            | Command::Attach(..)
            | Command::Relayed(..)
            | Command::Datagram(..)
            | Command::Update(..)
            | Command::UpdateWebRtc(..)
            | Command::Echo(_)
            | Command::Adopt(..)
            | Command::Read(_)
            | Command::Stop => panic!("no test sends this command"),
        };
        kept.commands.iter().map(name).collect()
    }

    #[test]
    fn only_the_last_command_of_each_kind_is_kept() {
        let commands = [
            Command::Join(LEG, MixId(1)),
            Command::Start(LEG),
            Command::Leave(LEG),
            Command::Join(LEG, MixId(3)),
            Command::Start(LEG),
            Command::Close(LEG),
        ];
        assert_eq!(kept(commands), ["join 3", "start", "close"]);
    }

    #[test]
    fn every_stay_keeps_its_own_commands() {
        let commands = [
            Command::Join(LEG, MixId(1)),
            Command::Move(LEG, 0),
            Command::Await(LEG),
            Command::Join(LEG, MixId(3)),
            Command::Join(LEG, MixId(5)),
        ];
        assert_eq!(kept(commands), ["join 1", "move 0", "await", "join 5"]);
    }

    #[test]
    fn kept_prompts_are_limited() {
        let plays = (0..100).map(|_| Command::Play(LEG, Clip::Prompt(Prompt::Joining)));
        assert_eq!(kept(plays).len(), PROMPT_BOUND);
    }
}
