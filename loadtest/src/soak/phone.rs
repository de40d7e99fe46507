use std::collections::VecDeque;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use tokio::net::UdpSocket;
use tokio::time::{Instant, timeout_at};

use super::account::authorization;
use super::media::{MediaMode, MediaSockets};
use super::policy::PhonePolicy;
use super::sdp::{self, Description, Direction};
use crate::sip::{Dialog, Incoming, Response, T1, T2, TIMER_B};

const ALLOW: &str = "Allow: INVITE, ACK, CANCEL, BYE, OPTIONS, UPDATE, REFER, NOTIFY, INFO\r\n";
/// The timeout for an expected request from the node.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum number of repeats of an offer that collided with one from the node (RFC 3261 §14.1).
const MAX_GLARES: usize = 3;
/// The number of responses kept for retransmitted requests.
const KEPT_RESPONSES: usize = 8;
/// The maximum length of a SIP datagram from the node.
const MAX_DATAGRAM: usize = 8192;

/// A message from the node within a call.
pub(super) enum Event {
    /// The method of a request, which has been answered already.
    Request(String),
    Response(Response),
    /// A retransmission, or a message of no interest.
    Other,
}

/// A SIP phone over UDP with one call.
pub(super) struct Phone {
    node: SocketAddr,
    sip: UdpSocket,
    address: SocketAddr,
    media: MediaSockets,
    dialog: Dialog,
    pub(super) policy: PhonePolicy,
    /// Recent requests, by method and Via, with their responses.
    responses: VecDeque<(String, String)>,
    /// Whether the call has ended, by a BYE from either side.
    is_over: bool,
    /// The user of its account.
    user: Option<String>,
}

impl Phone {
    pub(super) async fn new(node: SocketAddr, policy: PhonePolicy) -> anyhow::Result<Self> {
        let sip = UdpSocket::bind((node.ip(), 0)).await?;
        let address = sip.local_addr()?;
        Ok(Self {
            node,
            media: MediaSockets::bind(node.ip()).await?,
            sip,
            address,
            dialog: Dialog::new(address),
            policy,
            responses: VecDeque::new(),
            is_over: false,
            user: None,
        })
    }

    /// The phone's SIP address.
    pub(super) fn address(&self) -> SocketAddr {
        self.address
    }

    /// Registers between calls. An expiry of 0 removes the binding.
    pub(super) async fn register(&mut self, user: &str, expires_s: u32) -> anyhow::Result<()> {
        self.user = Some(user.to_owned());
        self.begin_dialog(user);
        let lines = format!("Expires: {expires_s}\r\n");
        let response = self.request("REGISTER", &lines, "", "").await?;
        ensure!(response.status == 200, "REGISTER got {}", response.status);
        self.dialog = Dialog::new(self.address);
        Ok(())
    }

    fn begin_dialog(&mut self, to: &str) {
        let call_id = format!("{:x}@{}", rand::random::<u64>(), self.address);
        let number = format!("+1555{:05}", self.address.port());
        let user = self.user.as_deref().unwrap_or(&number);
        self.dialog.call(call_id, user, to, self.node);
    }

    /// Calls a number of the node, and waits for the answer.
    pub(super) async fn call(&mut self, number: &str) -> anyhow::Result<()> {
        self.begin_dialog(number);
        self.offer("INVITE", Direction::Both).await?;
        self.sends(MediaMode::Voice);
        Ok(())
    }

    /// Answers the next call from the node.
    pub(super) async fn answer(&mut self) -> anyhow::Result<()> {
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        while !self.dialog.is_confirmed() {
            let event = self.next(deadline).await?;
            ensure!(event.is_some(), "the node did not call, or sent no ACK");
        }
        self.sends(MediaMode::Voice);
        Ok(())
    }

    /// Moves media to new ports with an offer by INVITE or UPDATE.
    pub(super) async fn move_media(&mut self, method: &str) -> anyhow::Result<()> {
        let sends = self.media.sends();
        self.media = MediaSockets::bind(self.node.ip()).await?;
        self.offer(method, Direction::Both).await?;
        self.sends(sends);
        Ok(())
    }

    /// Sends an offer, by INVITE or UPDATE.
    pub(super) async fn offer(&mut self, method: &str, direction: Direction) -> anyhow::Result<()> {
        for _ in 0..=MAX_GLARES {
            let body = self.description(direction);
            let response = self.request(method, "", "application/sdp", &body).await?;
            match response.status {
                200..=299 => {
                    let remote = sdp::media_address(&response.body);
                    self.media.remote = Some(remote.context("the answer has no audio")?);
                    return Ok(());
                }
                491 => self.stay(T1).await?,
                status => bail!("the node refused an offer by {method}: {status}"),
            }
        }
        bail!("the node refused an offer by {method} with 491 again and again")
    }

    /// Ends the call.
    pub(super) async fn hang_up(&mut self) -> anyhow::Result<()> {
        let response = self.request("BYE", "", "", "").await?;
        self.is_over = true;
        ensure!(response.status == 200, "BYE got {}", response.status);
        Ok(())
    }

    /// Waits until the node ends the call.
    pub(super) async fn ended(&mut self) -> anyhow::Result<()> {
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        while !self.is_over {
            let event = self.next(deadline).await?;
            ensure!(event.is_some(), "the node did not end the call");
        }
        Ok(())
    }

    /// Waits for a request from the node.
    pub(super) async fn expect(&mut self, method: &str) -> anyhow::Result<()> {
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        loop {
            match self.next(deadline).await? {
                Some(Event::Request(one)) if one == method => return Ok(()),
                Some(Event::Request(_) | Event::Response(_) | Event::Other) => {}
                None => bail!("the node sent no {method}"),
            }
        }
    }

    /// Stays in the call for this time, and answers requests from the node.
    pub(super) async fn stay(&mut self, time: Duration) -> anyhow::Result<()> {
        let until = Instant::now() + time;
        while self.next(until).await?.is_some() {}
        Ok(())
    }

    /// Sets the kind of media that the phone sends.
    pub(super) fn sends(&mut self, sends: MediaMode) {
        self.media.start(sends);
    }

    /// Sends a request, and again with the credentials of the phone's account if it is challenged.
    pub(super) async fn request(
        &mut self,
        method: &str,
        lines: &str,
        content_type: &str,
        body: &str,
    ) -> anyhow::Result<Response> {
        let response = self.transact(method, lines, content_type, body).await?;
        let Some(user) = self.user.as_ref().filter(|_| response.status == 401) else {
            return Ok(response);
        };
        let lines = authorization(&response.challenge, user, method, self.dialog.target())? + lines;
        self.transact(method, &lines, content_type, body).await
    }

    /// Sends a request, repeats it until the final response, and acknowledges that of an INVITE.
    async fn transact(
        &mut self,
        method: &str,
        lines: &str,
        content_type: &str,
        body: &str,
    ) -> anyhow::Result<Response> {
        let lines = match method {
            "INVITE" | "UPDATE" => format!("{ALLOW}{lines}{}", self.policy.session_lines()),
            _ => format!("{ALLOW}{lines}"),
        };
        let text = self.dialog.request(method, &lines, content_type, body);
        let began = Instant::now();
        let mut interval = T1;
        let mut is_proceeding = false;
        while began.elapsed() < TIMER_B {
            self.send(&text, self.node).await?;
            let again = if is_proceeding {
                began + TIMER_B
            } else {
                Instant::now() + interval
            };
            while let Some(event) = self.next(again).await? {
                let Event::Response(response) = event else {
                    continue;
                };
                if !self.dialog.is_answer(&response, method) {
                    continue;
                }
                if response.status >= 200 {
                    return Ok(response);
                }
                is_proceeding = true;
            }
            interval = (interval * 2).min(T2);
        }
        bail!("the node did not answer {method}")
    }

    /// Waits for the next message from the node, and sends media in the meantime. `None` if `until` passes first.
    async fn next(&mut self, until: Instant) -> anyhow::Result<Option<Event>> {
        let mut buffer = [0; MAX_DATAGRAM];
        loop {
            let wake = self
                .media
                .next_packet()
                .map_or(until, |next| next.min(until));
            match timeout_at(wake, self.sip.recv_from(&mut buffer)).await {
                Ok(received) => {
                    let (count, peer) = received?;
                    return self.handle(&buffer[..count], peer).await.map(Some);
                }
                Err(_) if until <= Instant::now() => return Ok(None),
                Err(_) => self.media.send_due().await?,
            }
        }
    }

    async fn handle(&mut self, octets: &[u8], peer: SocketAddr) -> anyhow::Result<Event> {
        if peer != self.node {
            // Such as RTP for the media socket that had this port before.
            return Ok(Event::Other);
        }
        let message = Incoming::parse(octets).context("the node sent no SIP")?;
        if !self.dialog.is_of_call(&message) {
            // The message is for a phone that vanished and had the same port.
            return Ok(Event::Other);
        }
        if let Some(status) = message.status {
            let response = Response::of(&message, status);
            // Each copy of the final response to an INVITE needs an ACK.
            if let Some(ack) = self.dialog.take(&response) {
                self.send(&ack, self.node).await?;
            }
            return Ok(Event::Response(response));
        }
        let method = message.method().to_owned();
        if method == "ACK" {
            self.dialog.confirmed();
            return Ok(Event::Request(method));
        }
        let key = format!(
            "{method} {}",
            message.header("Via", "v").unwrap_or_default()
        );
        if let Some((_, response)) = self.responses.iter().find(|(known, _)| *known == key) {
            self.send(response, peer).await?;
            return Ok(Event::Other);
        }
        let response = self.respond(&message, &method)?;
        self.send(&response, peer).await?;
        if self.responses.len() == KEPT_RESPONSES {
            self.responses.pop_front();
        }
        self.responses.push_back((key, response));
        ensure!(
            !self.is_over || self.policy.expects_bye,
            "the node ended the call: {}",
            message.header("Reason", "").unwrap_or("no reason")
        );
        Ok(Event::Request(method))
    }

    /// The response to a request from the node.
    fn respond(&mut self, message: &Incoming<'_>, method: &str) -> anyhow::Result<String> {
        if let Some((status, lines)) = self.policy.refusal(message, method) {
            return Ok(message.answer(status, "", &lines, ""));
        }
        self.is_over |= method == "BYE";
        let status = match method {
            "REFER" => "202 Accepted",
            _ => "200 OK",
        };
        let mut tag = "";
        if method == "INVITE" && !self.dialog.is_begun() {
            tag = Dialog::TAG;
            self.dialog.accept(message)?;
        }
        let contact = format!("Contact: <sip:phone@{}>\r\n", self.address);
        let lines = contact + &PhonePolicy::session_answer(message);
        let body = match sdp::media_address(message.body()) {
            Some(remote) => {
                self.media.remote = Some(remote);
                self.description(Direction::Both)
            }
            None => String::new(),
        };
        Ok(message.answer(status, tag, &lines, &body))
    }

    fn description(&mut self, direction: Direction) -> String {
        let description = Description {
            ip: self.address.ip(),
            port: self.media.port(),
            version: self.dialog.next_version(),
            direction,
        };
        description.to_string()
    }

    async fn send(&self, text: &str, to: SocketAddr) -> anyhow::Result<()> {
        self.sip.send_to(text.as_bytes(), to).await?;
        Ok(())
    }
}
