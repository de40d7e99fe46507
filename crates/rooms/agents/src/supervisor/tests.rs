//! A supervisor and a model of livekit-server, in simulated time.

use super::*;

const AGENT: &str = "agent-1";

struct Room {
    supervisor: Supervisor,
    dispatch: ListedDispatch,
    agent: ParticipantSid,
    now: Instant,
    is_alone: bool,
    is_connected: bool,
    agent_answers: bool,
    agent_speaks: bool,
}

impl Room {
    fn new(name: &str) -> Self {
        let agent = AgentDispatch {
            agent_name: name.into(),
            ..AgentDispatch::default()
        };
        let now = Instant::now();
        Self {
            supervisor: Supervisor::new(std::slice::from_ref(&agent), Duration::from_secs(2), now),
            dispatch: ListedDispatch {
                id: DispatchId::from_random(1),
                agent,
                identities: Vec::new(),
            },
            agent: ParticipantSid::from_random(1),
            now,
            is_alone: true,
            is_connected: true,
            agent_answers: true,
            agent_speaks: false,
        }
    }

    /// An agent joins, whose job is not listed yet.
    fn join(mut self) -> Self {
        self.supervisor.add_agent(
            &self.agent,
            AGENT,
            &self.dispatch.agent.agent_name,
            self.now,
        );
        self.is_alone = false;
        assert_eq!(self.run(1), []);
        self
    }

    /// Returns the reason of each replacement.
    fn run(&mut self, seconds: u32) -> Vec<JobError> {
        let mut faults = Vec::new();
        for _ in 0..seconds * 10 {
            self.now += Duration::from_millis(100);
            if self.agent_speaks {
                self.supervisor.audio_received(&self.agent, self.now);
            }
            self.supervisor.handle_timeout(self.is_connected, self.now);
            while let Some(action) = self.supervisor.poll_action() {
                match action {
                    Action::List => self.supervisor.update_dispatches(
                        std::slice::from_ref(&self.dispatch),
                        self.is_alone,
                        self.now,
                    ),
                    Action::Probe(identity) if self.agent_answers => {
                        self.supervisor.probe_answered(&identity, self.now)
                    }
                    Action::Probe(identity) | Action::Remove(identity) => {
                        assert_eq!(&*identity, AGENT)
                    }
                    Action::Replace(id, fault) => {
                        assert_eq!(id, self.dispatch.id);
                        self.dispatch.id = DispatchId::try_new(format!("{id}+")).expect("short");
                        faults.push(fault);
                    }
                }
            }
        }
        faults
    }
}

#[test]
fn dispatch_is_repeated_until_an_agent_joins() {
    let mut room = Room::new("parrot");
    assert_eq!(room.run(5), []);
    assert_eq!(room.run(57), vec![JobError::NoWorker; 10]);
    assert_eq!(room.join().run(60), []);
}

#[test]
fn automatic_dispatch_is_repeated_only_for_a_lone_caller() {
    let mut room = Room::new("");
    assert_eq!(room.run(6), [JobError::NoWorker]);
    room.is_alone = false;
    assert_eq!(room.run(60), []);
}

#[test]
fn agent_without_audio_and_answers_is_replaced() {
    let mut room = Room::new("parrot").join();
    room.agent_answers = false;
    room.agent_speaks = true;
    assert_eq!(room.run(60), []);
    room.agent_speaks = false;
    assert_eq!(room.run(1), []);
    assert_eq!(room.run(1), [JobError::WorkerLost]);
}

#[test]
fn own_outage_replaces_no_agent() {
    let mut room = Room::new("parrot").join();
    room.agent_answers = false;
    room.is_connected = false;
    assert_eq!(room.run(10), []);
    room.agent_answers = true;
    room.is_connected = true;
    assert_eq!(room.run(10), []);
}

#[test]
fn agent_that_never_answers_probes_stays() {
    let mut room = Room::new("parrot");
    room.agent_answers = false;
    assert_eq!(room.join().run(60), []);
}

#[test]
fn only_failures_restart_and_only_by_policy() {
    for (has_failed, policy, restarts) in [
        (true, 0, 1),
        (false, 0, 0),
        (true, Dispatch::RESTART_NEVER, 0),
    ] {
        let mut room = Room::new("parrot");
        room.dispatch.agent.restart_policy = policy;
        let mut room = room.join();
        room.supervisor
            .remove_agent(&room.agent, has_failed, room.now);
        assert_eq!(room.run(5).len(), restarts, "{has_failed}, {policy}");
    }
}

#[test]
fn job_without_an_agent_restarts_four_times() {
    let mut room = Room::new("parrot");
    room.dispatch.identities.push(AGENT.into());
    assert_eq!(room.run(19), []);
    assert_eq!(room.run(600), vec![JobError::NotJoined; 4]);
}
