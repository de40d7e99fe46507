//! A transaction user that makes calls and reports their progress to the test.

use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use crossbeam_channel::{Receiver, Sender, bounded};
use tandem_sip_io::{CommandSender, Config, Listener, Locals, SipIo, Tls, TransactionUser, start};
use tandem_sip_proto::{
    ClientTx, Dialog, Endpoint, Event, Failure, Flow, HostName, Invitation, Method, RefusedBy,
    Reply, Transport, Uac, UacEvent, UacPolicy,
};
use tandem_test_kit::{TIMEOUT, wait_until};

const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                   m=audio 40000 RTP/AVP 0\r\n";

pub(crate) enum UacCommand {
    Call(Box<Invitation>, UacPolicy, Vec<Flow>),
    Cancel,
    HangUp,
}

/// A report to the test.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Report {
    Progress(u16),
    Answered(Transport),
    Refused(u16),
    /// All targets have failed.
    Failed(Failure),
    /// The status of the response to our BYE.
    Ended(u16),
}

struct ReportingUac {
    uac: Option<Uac>,
    dialog: Option<Dialog>,
    bye: Option<ClientTx>,
    reports: Sender<Report>,
}

impl ReportingUac {
    fn report(&self, report: Report) {
        self.reports.send(report).expect("the test listens");
    }

    fn drain(&mut self) {
        let mut reports = Vec::new();
        while let Some(event) = self.uac.as_mut().and_then(Uac::poll_event) {
            match event {
                UacEvent::Progress(message) => reports.push(Report::Progress(message.status())),
                UacEvent::Answered(answered) => {
                    reports.push(Report::Answered(answered.flow.transport));
                    self.dialog = Some(answered.dialog);
                }
                UacEvent::Refused(refused) => reports.push(match refused.cause {
                    RefusedBy::Failure(failure) => Report::Failed(failure),
                    RefusedBy::Peer
                    | RefusedBy::NoAnswer
                    | RefusedBy::Digest(_)
                    | RefusedBy::Us
                    | RefusedBy::BrokenAnswer => Report::Refused(refused.status),
                }),
                UacEvent::Redirected { .. } => panic!("the policy follows none"),
            }
        }
        reports.into_iter().for_each(|report| self.report(report));
    }
}

impl TransactionUser for ReportingUac {
    type Command = UacCommand;

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        match event {
            Event::Response {
                tx, message, flow, ..
            } => {
                if self.bye == Some(tx) {
                    return self.report(Report::Ended(message.status()));
                }
                if let Some(uac) = &mut self.uac {
                    uac.handle_response(tx, message, flow, endpoint, now);
                }
            }
            Event::ClientFailed { tx, failure, .. } => {
                if self.bye == Some(tx) {
                    return self.report(Report::Ended(failure.status()));
                }
                if let Some(uac) = &mut self.uac {
                    uac.handle_failure(tx, failure, endpoint, now);
                }
            }
            Event::Request { tx, .. } => endpoint.respond(tx, &Reply::new(481), now),
            Event::Cancelled { .. }
            | Event::Declined { .. }
            | Event::Accepted { .. }
            | Event::AckTimedOut { .. }
            | Event::ServerFailed { .. } => {}
        }
        self.drain();
    }

    fn handle_command(&mut self, command: UacCommand, endpoint: &mut Endpoint, now: Instant) {
        match command {
            UacCommand::Call(invitation, policy, targets) => {
                let mut uac = Uac::new(*invitation, policy, 1, 1).expect("an invitation");
                uac.place(targets, endpoint, now);
                self.uac = Some(uac);
            }
            UacCommand::Cancel => self.uac.as_mut().expect("a call").cancel(endpoint, now),
            UacCommand::HangUp => {
                let dialog = self.dialog.as_mut().expect("an answered call");
                let (bye, flow) = dialog.request(Method::Bye, &[]);
                self.bye = Some(endpoint.request(&bye, flow, now));
            }
        }
        self.drain();
    }

    fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(uac) = &mut self.uac {
            uac.handle_timeout(endpoint, now);
        }
        self.drain();
    }

    fn poll_timeout(&self) -> Option<Instant> {
        self.uac.as_ref().and_then(Uac::poll_timeout)
    }
}

/// The test's handle to a [`ReportingUac`].
pub(crate) struct UacHandle {
    sip: SipIo<UacCommand>,
    command_sender: CommandSender<UacCommand>,
    reports: Receiver<Report>,
    pub(crate) locals: Locals,
}

impl UacHandle {
    pub(crate) fn new() -> Self {
        Self::over(&[Transport::Udp, Transport::Tcp], None)
    }

    pub(crate) fn over(transports: &[Transport], tls: Option<Tls>) -> Self {
        let address: SocketAddr = ([127, 0, 0, 1], 0).into();
        let listeners = transports.iter().map(|transport| Listener {
            transport: *transport,
            address,
        });
        let config = Config {
            tls,
            ..Config::new(listeners.collect())
        };
        let (sender, reports) = bounded(64);
        let sip = start(config, |_, _| ReportingUac {
            uac: None,
            dialog: None,
            bye: None,
            reports: sender,
        })
        .expect("listens");
        Self {
            command_sender: sip.command_sender(),
            locals: sip.locals(),
            sip,
            reports,
        }
    }

    pub(crate) fn flow(&self, transport: Transport, peer: SocketAddr) -> Flow {
        self.flow_to(transport, peer, "sip.example.com")
    }

    pub(crate) fn flow_to(&self, transport: Transport, peer: SocketAddr, name: &str) -> Flow {
        let flow = self.locals.flow(transport, peer, name);
        flow.expect("it listens")
    }

    pub(crate) fn call(&self, targets: Vec<Flow>) {
        self.call_with(invitation(0), UacPolicy::default(), targets);
    }

    pub(crate) fn call_with(&self, invitation: Invitation, policy: UacPolicy, targets: Vec<Flow>) {
        self.send(UacCommand::Call(Box::new(invitation), policy, targets));
    }

    pub(crate) fn send(&self, command: UacCommand) {
        assert!(
            self.command_sender.post(command).is_ok(),
            "the queue has room"
        );
    }

    /// The next report, except for progress.
    pub(crate) fn outcome(&self) -> Report {
        loop {
            let report = self.progress();
            if !matches!(report, Report::Progress(_)) {
                return report;
            }
        }
    }

    pub(crate) fn progress(&self) -> Report {
        self.reports.recv_timeout(TIMEOUT).expect("a report")
    }

    /// Waits until this many connections are open.
    pub(crate) fn await_connections(&self, count: usize) {
        wait_until(&format!("{count} connections are open"), || {
            self.sip.snapshot().connections == count
        });
    }

    pub(crate) fn end(self) {
        self.sip.shutdown();
    }
}

/// An INVITE with `padding` additional octets in its body.
pub(crate) fn invitation(padding: usize) -> Invitation {
    let padding = format!("a=pad:{}\r\n", "x".repeat(padding));
    Invitation {
        uri: b"sip:service@127.0.0.1".to_vec(),
        from: "\"Tandem\" <sip:+4930111@127.0.0.1>".to_owned(),
        to: b"<sip:service@127.0.0.1>".to_vec(),
        call_id: "outbound-1".to_owned(),
        local_tag: "t1".to_owned(),
        headers: Vec::new(),
        body: Some(("application/sdp", Bytes::from(format!("{SDP}{padding}")))),
        host: HostName::default(),
    }
}
