//! The scenarios of `loadtest/scripts/agents`. They leave their calls open, because the script ends the server.

use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tokio::time::sleep;

use crate::caller::{Caller, Voice};
use crate::cost::Cost;
use crate::direction::Direction;
use crate::participant::{Others, Participant};
use crate::source::Source;
use crate::speech::{DECODED_OPUS, DECODED_PCMU};
use crate::tape::Tape;
use crate::{Load, room_prefix};

/// Time for jitter buffers to settle, and for the server to finish the work of the last join.
const SETTLE_TIME: Duration = Duration::from_secs(2);

/// Calls with one server.
pub struct Calls<'a> {
    load: &'a Load,
    sip: SocketAddr,
    prefix: String,
    cost: Cost,
}

/// A caller or a participant, with its packets.
struct Party<T> {
    _client: T,
    tape: Tape,
}

impl<'a> Calls<'a> {
    pub async fn new(load: &'a Load, sip: SocketAddr) -> Result<Self> {
        load.warm_up(sip).await?;
        Ok(Self {
            load,
            sip,
            prefix: room_prefix(),
            cost: Cost::new(load.server_pid[0])?,
        })
    }

    /// An agent joins the room of each answered call, as after a dispatch. Calls that get 503 are counted.
    pub async fn agents(&self) -> Result<Value> {
        let offered = self.load.rooms.into();
        let calls = self.load.ramp(offered, async |room| {
            let Some(caller) = self.call(room, Voice::Speech).await? else {
                return Ok(None);
            };
            Ok(Some((caller, self.join(room, Others::Caller).await)))
        });
        let calls: Vec<_> = calls.await?.into_iter().flatten().collect();
        let tapes = calls
            .iter()
            .flat_map(|(one, other)| [&one.tape, &other.tape]);
        let (mut report, elapsed) = self.measure(tapes, calls.len()).await?;
        let mut to_agents = Direction::new(elapsed);
        let mut to_callers = Direction::new(elapsed);
        for (caller, agent) in &calls {
            to_agents.add(&agent.tape, Some(&caller.source()));
            to_callers.add(&caller.tape, Some(&agent.source()));
        }
        report["refused"] = (offered - calls.len()).into();
        report["to_clients"] = to_agents.report();
        report["to_callers"] = to_callers.report();
        Ok(report)
    }

    /// A program plays the agents. It gets the names of the rooms, prints a line when it has joined them all, and must
    /// end when its standard input closes.
    pub async fn program(&self, command: &[String]) -> Result<Value> {
        let rooms = self.load.rooms.into();
        let mut program = Command::new(&command[0])
            .args(&command[1..])
            .args((0..rooms).map(|room| self.room(room)))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .with_context(|| format!("cannot start {}", command[0]))?;
        let mut output = BufReader::new(program.stdout.take().context("no output")?);
        let length = output.read_line(&mut String::new())?;
        ensure!(length > 0, "{} ended before it joined", command[0]);
        let callers = self
            .load
            .ramp(rooms, async |room| self.call(room, Voice::Speech).await);
        let callers = callers.await?;
        let program_cost = async {
            sleep(SETTLE_TIME).await;
            let duration = Duration::from_secs(self.load.seconds);
            Cost::new(program.id())?.measure(duration, rooms).await
        };
        let reports = tokio::try_join!(self.measure_callers(callers, None), program_cost);
        program.kill()?;
        program.wait()?;
        let (mut report, program_cost) = reports?;
        report["program"] = program_cost;
        Ok(report)
    }

    /// One caller speaks, and `size` others in the room send silence.
    pub async fn conference(&self, size: usize) -> Result<Value> {
        let speaker = self.speaker().await?;
        let callers = self
            .load
            .ramp(size, async |_| self.call(0, Voice::Silence).await);
        self.measure_callers(callers.await?, Some(&speaker)).await
    }

    /// One caller speaks, and `size` WebRTC participants listen.
    pub async fn listeners(&self, size: usize) -> Result<Value> {
        let speaker = self.speaker().await?;
        let listeners = self
            .load
            .ramp(size, async |_| Ok(self.join(0, Others::Speaker).await));
        let listeners = listeners.await?;
        let tapes = listeners.iter().map(|listener| &listener.tape);
        let (mut report, elapsed) = self.measure(tapes.clone(), size).await?;
        let source = speaker.source();
        let mut to_listeners = Direction::new(elapsed);
        for tape in tapes {
            to_listeners.add(tape, Some(&source));
        }
        report["to_clients"] = to_listeners.report();
        Ok(report)
    }

    async fn measure_callers(
        &self,
        offered: Vec<Option<Party<Caller>>>,
        speaker: Option<&Party<Caller>>,
    ) -> Result<Value> {
        let tapes = offered.iter().flatten().map(|caller| &caller.tape);
        let answered = tapes.clone().count();
        let (mut report, elapsed) = self.measure(tapes.clone(), answered).await?;
        let source = speaker.map(Party::<Caller>::source);
        let mut to_callers = Direction::new(elapsed);
        for tape in tapes {
            to_callers.add(tape, source.as_ref());
        }
        report["refused"] = (offered.len() - answered).into();
        report["to_callers"] = to_callers.report();
        Ok(report)
    }

    /// Records the steady state. Returns its cost and its duration.
    async fn measure(
        &self,
        tapes: impl Iterator<Item = &Tape> + Clone,
        calls: usize,
    ) -> Result<(Value, Duration)> {
        ensure!(calls > 0, "the server refused all calls");
        sleep(SETTLE_TIME).await;
        let start = Instant::now();
        tapes.clone().for_each(|tape| tape.set_recording(true));
        let duration = Duration::from_secs(self.load.seconds);
        let mut report = self.cost.measure(duration, calls).await?;
        tapes.for_each(|tape| tape.set_recording(false));
        report["calls"] = calls.into();
        Ok((report, start.elapsed()))
    }

    async fn speaker(&self) -> Result<Party<Caller>> {
        let speaker = self.call(0, Voice::Speech).await?;
        speaker.context("the server refused the speaker")
    }

    async fn call(&self, room: usize, voice: Voice) -> Result<Option<Party<Caller>>> {
        let tape = Tape::default();
        let caller = Caller::call(self.sip, &self.room(room), voice, tape.clone()).await?;
        Ok(caller.map(|_client| Party { _client, tape }))
    }

    /// A participant that cannot join has an empty tape, so all its packets count as lost.
    async fn join(&self, room: usize, others: Others) -> Party<Option<Participant>> {
        let tape = Tape::default();
        let room = self.room(room);
        let joined = Participant::join(&self.load.server, &room, others, tape.clone()).await;
        let joined = joined.inspect_err(|error| eprintln!("a participant did not join: {error:#}"));
        Party {
            _client: joined.ok(),
            tape,
        }
    }

    fn room(&self, index: usize) -> String {
        format!("{}{index}", self.prefix)
    }
}

impl Party<Caller> {
    fn source(&self) -> Source {
        Source::new(self.tape.content().sent.clone(), &DECODED_PCMU)
    }
}

impl Party<Option<Participant>> {
    fn source(&self) -> Source {
        Source::new(self.tape.content().sent.clone(), &DECODED_OPUS)
    }
}
