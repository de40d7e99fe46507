use super::*;

const CONFIG: CallConfig = CallConfig {
    answer: AnswerPolicy::WhenHeard,
    asks_pin: false,
    ring_interval: Duration::from_secs(1),
    ringing_timeout: Duration::from_secs(180),
    ringing_timeout_status: 480,
    max_duration: Duration::from_secs(3600),
    digit_timeout: Duration::from_secs(10),
};

struct Script {
    call: InboundCall,
    now: Instant,
}

impl Script {
    fn new(config: CallConfig) -> Self {
        let now = Instant::now();
        Self {
            call: InboundCall::new(config, now),
            now,
        }
    }

    fn outputs(&mut self) -> Vec<Output> {
        std::iter::from_fn(|| self.call.poll_output()).collect()
    }

    fn after(&mut self, input: Input) -> Vec<Output> {
        self.call.handle_input(input, self.now);
        self.outputs()
    }

    fn wait(&mut self, time: Duration) -> Vec<Output> {
        let until = self.now + time;
        let mut outputs = Vec::new();
        while let Some(at) = self.call.poll_timeout().filter(|at| *at <= until) {
            self.now = at;
            self.call.handle_timeout(at);
            outputs.extend(self.outputs());
        }
        self.now = until;
        outputs
    }

    fn dial(&mut self, symbols: &str) -> Vec<Output> {
        symbols
            .chars()
            .flat_map(|symbol| self.after(Input::Digit(symbol)))
            .collect()
    }
}

fn with_pin() -> Script {
    let mut script = Script::new(CallConfig {
        asks_pin: true,
        ..CONFIG
    });
    assert_eq!(
        script.outputs(),
        [Output::Answer, Output::Play(PinPrompt::EnterPin)]
    );
    assert_eq!(script.after(Input::Acked), []);
    script
}

#[test]
fn rings_until_another_participant_enters() {
    let mut script = Script::new(CONFIG);
    assert_eq!(script.outputs(), [Output::Enter, Output::Ring]);
    let ringing = script.after(Input::Entered { heard: false });
    assert_eq!(ringing, [Output::Status(CallStatus::Ringing)]);
    assert_eq!(
        script.wait(Duration::from_secs(3)),
        [Output::Ring, Output::Ring, Output::Ring]
    );
    assert_eq!(script.after(Input::Heard), [Output::Answer]);
    let acked = script.after(Input::Acked);
    assert_eq!(acked, [Output::Status(CallStatus::Active)]);
    assert_eq!(script.wait(Duration::from_secs(10)), []);
    let over = script.after(Input::Bye);
    let expected = [
        Output::Status(CallStatus::Hangup),
        Output::Release(ReasonCode::CallerHangup),
    ];
    assert_eq!(over, expected);
    assert_eq!(
        script.after(Input::Bye),
        [],
        "nothing happens to a call that is over"
    );
}

#[test]
fn rings_only_after_its_routing() {
    let mut script = Script::new(CONFIG);
    assert_eq!(script.call.poll_output(), Some(Output::Enter));
    assert_eq!(script.after(Input::Routing), []);
    assert_eq!(script.wait(Duration::from_secs(2)), []);
    let routed = script.after(Input::Routed(RouteOutcome::Enter));
    assert_eq!(routed, [Output::Enter, Output::Ring]);
}

#[test]
fn answers_at_once_if_configured() {
    let mut script = Script::new(CallConfig {
        answer: AnswerPolicy::AtOnce,
        ..CONFIG
    });
    script.outputs();
    let answered = script.after(Input::Entered { heard: false });
    assert_eq!(answered, [Output::Answer]);
}

#[test]
fn ringing_timeout_in_empty_room() {
    let mut script = Script::new(CallConfig {
        ringing_timeout: Duration::from_secs(2),
        ..CONFIG
    });
    script.outputs();
    script.after(Input::Entered { heard: false });
    let reason = ReasonCode::RingingTimeout;
    let refused = [
        Output::Ring,
        Output::Refuse {
            status: 480,
            reason,
        },
        Output::Release(reason),
    ];
    assert_eq!(script.wait(Duration::from_secs(5)), refused);
}

#[test]
fn cancel_before_and_after_answer() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    script.after(Input::Entered { heard: true });
    assert_eq!(script.after(Input::Cancelled), []);

    let mut script = Script::new(CONFIG);
    script.outputs();
    let reason = ReasonCode::Cancelled;
    let ended = [
        Output::Refuse {
            status: 487,
            reason,
        },
        Output::Release(reason),
    ];
    assert_eq!(script.after(Input::Cancelled), ended);
}

#[test]
fn bye_waits_for_ack() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    script.after(Input::Entered { heard: true });
    assert_eq!(
        script.after(Input::HangupRequested(ReasonCode::Removed)),
        []
    );
    let ended = [
        Output::Status(CallStatus::Hangup),
        Output::Hangup(ReasonCode::Removed),
        Output::Release(ReasonCode::Removed),
    ];
    assert_eq!(script.after(Input::Acked), ended);
}

#[test]
fn missing_ack_ends_call() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    script.after(Input::Entered { heard: true });
    let ended = script.after(Input::AckTimedOut);
    assert_eq!(ended.last(), Some(&Output::Release(ReasonCode::NoAck)));
    assert!(ended.contains(&Output::Hangup(ReasonCode::NoAck)));
}

#[test]
fn missing_ack_is_reported_before_missing_media() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    script.after(Input::Entered { heard: true });
    assert_eq!(script.after(Input::MediaTimedOut), []);
    let ended = script.after(Input::AckTimedOut);
    assert_eq!(ended.last(), Some(&Output::Release(ReasonCode::NoAck)));
}

#[test]
fn correct_pin_enters_room() {
    let mut script = with_pin();
    script.after(Input::PromptPlayed(PinPrompt::EnterPin));
    assert_eq!(
        script.dial("1234#"),
        [Output::CheckPin(Some("1234".to_owned()))]
    );
    assert!(!script.call.has_passed_pin());
    let told = script.after(Input::PinChecked(PinCheck::Opens));
    assert_eq!(told, [Output::Play(PinPrompt::Joining)]);
    assert!(script.call.has_passed_pin());
    assert_eq!(
        script.after(Input::PromptPlayed(PinPrompt::Joining)),
        [Output::Enter]
    );
    let active = script.after(Input::Entered { heard: false });
    assert_eq!(active, [Output::Status(CallStatus::Active)]);
}

#[test]
fn digits_during_prompt_count() {
    let mut script = with_pin();
    assert_eq!(script.dial("12"), []);
    script.after(Input::PromptPlayed(PinPrompt::EnterPin));
    assert_eq!(script.dial("#"), [Output::CheckPin(Some("12".to_owned()))]);
}

#[test]
fn wrong_pin_ends_call() {
    for dialled in ["9999#", "12345678901234567"] {
        let mut script = with_pin();
        let mut told = script.dial(dialled);
        if told.pop() == Some(Output::CheckPin(Some("9999".to_owned()))) {
            told = script.after(Input::PinChecked(PinCheck::Wrong));
        } else {
            told = vec![Output::Play(PinPrompt::WrongPin)];
        }
        assert_eq!(told, [Output::Play(PinPrompt::WrongPin)]);
        let ended = script.after(Input::PromptPlayed(PinPrompt::WrongPin));
        assert!(ended.contains(&Output::Hangup(ReasonCode::WrongPin)));
    }
}

#[test]
fn pin_timeout() {
    let mut script = with_pin();
    assert_eq!(
        script.wait(Duration::from_secs(30)),
        [],
        "the prompt is still playing"
    );
    script.after(Input::PromptPlayed(PinPrompt::EnterPin));
    script.dial("1");
    let ended = script.wait(Duration::from_secs(11));
    assert!(ended.contains(&Output::Hangup(ReasonCode::PinTimeout)));
}

#[test]
fn no_timer_while_waiting_for_ack() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    script.after(Input::Entered { heard: true });
    assert_eq!(script.wait(Duration::from_secs(7200)), []);
    assert_eq!(script.call.poll_timeout(), None);
    let ended = script.after(Input::Acked);
    assert!(ended.contains(&Output::Hangup(ReasonCode::MaxDuration)));
}

#[test]
fn max_duration_ends_call() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    script.after(Input::Entered { heard: true });
    script.after(Input::Acked);
    let ended = script.wait(Duration::from_secs(3600));
    assert!(ended.contains(&Output::Hangup(ReasonCode::MaxDuration)));
}

const WAIT_TIMEOUT: Duration = Duration::from_secs(300);

/// A caller that has just begun to wait.
fn waiting(music: Option<&str>, fallback: Option<&str>) -> Script {
    let mut script = Script::new(CONFIG);
    script.call.set_wait_policy(&WaitPolicy {
        announcement: None,
        music: music.map(Box::from),
        timeout: Some(WAIT_TIMEOUT),
        silence: None,
        fallback: fallback.map(|name| tandem_model::Fallback::Agent(name.into())),
    });
    assert!(
        script
            .after(Input::Entered { heard: false })
            .contains(&Output::BeginWait)
    );
    assert_eq!(script.call.is_answered(), music.is_some());
    script
}

#[test]
fn ringing_timeout_follows_the_fallback() {
    let mut script = waiting(None, Some("other"));
    assert!(script.wait(WAIT_TIMEOUT).contains(&Output::FallBack));
    let later = script.wait(CONFIG.ringing_timeout);
    assert!(!later.contains(&Output::FallBack));
    assert_eq!(
        later.last(),
        Some(&Output::Release(ReasonCode::RingingTimeout))
    );
}

#[test]
fn only_the_first_failed_bot_leads_to_the_fallback() {
    let failure = Input::BotFailed(ReasonCode::TwimlInvalid);
    let mut script = waiting(None, Some("other"));

    assert_eq!(script.after(failure.clone()), [Output::FallBack]);

    let last = script.after(failure).pop();
    assert_eq!(last, Some(Output::Release(ReasonCode::TwimlInvalid)));
}

#[test]
fn silent_agent_is_abandoned_once_and_only_for_a_fallback() {
    for (fallback, first) in [(Some("other"), vec![Output::AbandonAgent]), (None, vec![])] {
        let mut script = waiting(None, fallback);
        script.after(Input::Heard);
        script.after(Input::Acked);

        assert_eq!(script.after(Input::AgentSilent), first);
        assert_eq!(script.after(Input::AgentSilent), []);
    }
}

#[test]
fn silence_after_a_failed_bot_has_an_end() {
    let mut script = waiting(None, Some("other"));
    script.after(Input::Heard);
    script.after(Input::Acked);
    script.after(Input::Unattended);
    script.after(Input::BotFailed(ReasonCode::TwimlInvalid));

    let later = script.wait(Duration::from_secs(60));

    assert!(later.contains(&Output::Hangup(ReasonCode::WaitTimeout)));
}

#[test]
fn wait_has_no_timeout_while_a_second_party_rings() {
    let mut script = waiting(Some("default"), Some("other"));
    script.after(Input::Acked);

    script.after(Input::SuspendWait(true));
    assert_eq!(script.wait(2 * WAIT_TIMEOUT), []);

    script.after(Input::SuspendWait(false));
    assert_eq!(script.wait(WAIT_TIMEOUT / 2), []);
    assert!(script.wait(WAIT_TIMEOUT / 2).contains(&Output::FallBack));
}

#[test]
fn wait_resumes_after_a_lost_agent() {
    let mut script = waiting(Some("default"), None);
    script.after(Input::Acked);
    assert_eq!(script.after(Input::Heard), [Output::EndWait]);
    assert_eq!(script.wait(2 * WAIT_TIMEOUT), []);
    assert_eq!(script.after(Input::Unattended), [Output::BeginWait]);
    assert!(
        script
            .wait(WAIT_TIMEOUT)
            .contains(&Output::Hangup(ReasonCode::WaitTimeout))
    );
}

#[test]
fn no_180_before_an_immediate_answer() {
    let now = Instant::now();
    let mut call = InboundCall::new(CONFIG, now);
    assert_eq!(call.poll_output(), Some(Output::Enter));
    call.handle_input(Input::Entered { heard: true }, now);
    let outputs: Vec<_> = std::iter::from_fn(|| call.poll_output()).collect();
    assert_eq!(outputs, [Output::Answer]);
}

#[test]
fn call_is_active_only_with_its_ack() {
    let mut script = Script::new(CONFIG);
    script.outputs();
    assert_eq!(
        script.after(Input::Entered { heard: true }),
        [Output::Answer]
    );
    assert_eq!(
        script.after(Input::Acked),
        [Output::Status(CallStatus::Active)]
    );
    assert_eq!(script.after(Input::Acked), [], "the ACK of a re-INVITE");
}

#[test]
fn refused_call_is_not_answered_in_its_last_moment() {
    let mut script = Script::new(CONFIG);
    script.after(Input::Entered { heard: false });
    assert_eq!(script.after(Input::EndRequested(603)), []);
    assert_eq!(script.after(Input::Heard), []);
    let reason = ReasonCode::EndRequested;
    assert_eq!(
        script.wait(Duration::from_millis(200)),
        [
            Output::Refuse {
                status: 603,
                reason
            },
            Output::Release(reason)
        ]
    );
}

const BUSY: Input = Input::Rung(RingOutcome::Failed(486, ReasonCode::Busy));

fn policy_with_music(fallback: Option<&str>) -> WaitPolicy {
    WaitPolicy {
        music: Some("default".into()),
        timeout: Some(WAIT_TIMEOUT),
        fallback: fallback.map(|name| tandem_model::Fallback::Rule(name.into())),
        ..WaitPolicy::default()
    }
}

/// An answered caller whose phones ring again and again.
fn queued(fallback: Option<&str>) -> Script {
    let mut script = Script::new(CONFIG);
    script.call.set_wait_policy(&policy_with_music(fallback));
    script.call.repeat_callees();
    assert!(
        script
            .after(Input::Entered { heard: false })
            .contains(&Output::RingCallees)
    );
    script.after(Input::Acked);
    script
}

#[test]
fn phones_ring_again_until_the_timeout() {
    let mut script = queued(Some("agent"));
    assert_eq!(script.after(BUSY), []);
    assert_eq!(script.wait(RING_PAUSE), [Output::RingCallees]);
    assert_eq!(
        script.wait(WAIT_TIMEOUT - RING_PAUSE),
        [Output::StopCallees, Output::FallBack]
    );
    assert!(!script.call.awaits_callees());
    let release = Output::Release(ReasonCode::WaitTimeout);
    assert_eq!(script.wait(CONFIG.ringing_timeout).last(), Some(&release));

    let mut script = queued(None);
    script.after(BUSY);
    assert_eq!(script.wait(WAIT_TIMEOUT).last(), Some(&release));
}

#[test]
fn phones_do_not_ring_again_for_an_attended_caller_or_a_loop() {
    let mut script = queued(None);
    script.after(BUSY);
    assert_eq!(script.after(Input::Heard), [Output::EndWait]);
    assert_eq!(script.wait(WAIT_TIMEOUT), []);

    let looped = Input::Rung(RingOutcome::Failed(482, ReasonCode::LoopDetected));
    let release = Output::Release(ReasonCode::LoopDetected);
    assert_eq!(queued(None).after(looped).last(), Some(&release));
}

#[test]
fn waiting_caller_outlasts_the_limit_on_equal_calls() {
    let mut script = queued(None);
    script.after(BUSY);
    assert_eq!(script.wait(RING_PAUSE), [Output::RingCallees]);

    let looped = Input::Rung(RingOutcome::Failed(482, ReasonCode::LoopDetected));
    assert_eq!(script.after(looped), []);
    assert!(script.call.awaits_callees());
}

#[test]
fn resumed_caller_keeps_its_timeout_and_its_phones() {
    let mut former = queued(Some("agent"));
    let waited = WAIT_TIMEOUT - RING_PAUSE - Duration::from_secs(1);
    former.wait(waited);
    let mut script = Script {
        call: InboundCall::resumed(CONFIG, former.call.ends_at),
        now: former.now,
    };
    script
        .call
        .resume_callees(former.call.waiting_since().expect("it waits"), true);
    script
        .call
        .set_wait_policy(&policy_with_music(Some("agent")));
    script.after(Input::Entered { heard: false });

    assert_eq!(script.wait(RING_PAUSE), [Output::RingCallees]);
    assert_eq!(
        script.wait(Duration::from_secs(1)),
        [Output::StopCallees, Output::FallBack]
    );
}

#[test]
fn resumed_caller_stays_with_a_callee_that_answers_late() {
    for is_heard in [true, false] {
        let now = Instant::now();
        let mut script = Script {
            call: InboundCall::resumed(CONFIG, now + CONFIG.max_duration),
            now,
        };
        script.call.resume_callees(now, false);
        script.after(Input::Entered { heard: false });
        assert_eq!(script.wait(RING_PAUSE), [Output::RingCallees]);
        if is_heard {
            script.after(Input::Heard);
        }
        assert_eq!(script.after(BUSY).is_empty(), is_heard);
    }
}

#[test]
fn continued_call_begins_again_without_a_second_answer() {
    let mut script = queued(Some("agent"));
    script.after(BUSY);

    let outputs = script.after(Input::Continued { asks_pin: true });

    assert_eq!(
        outputs,
        [Output::EndWait, Output::Play(PinPrompt::EnterPin)]
    );
    assert_eq!(
        script.wait(WAIT_TIMEOUT),
        [],
        "the former wait and its phones are over"
    );
}
