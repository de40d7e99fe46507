//! A WebRTC participant that talks or listens until it leaves.

use std::time::{Duration, Instant, UNIX_EPOCH};

use anyhow::{Context as _, Result, bail};
use rtc::peer_connection::sdp::RTCSessionDescription;
use rtc::sansio::Protocol as _;
use tandem_wire::livekit_rtc::signal_request::Message;
use tandem_wire::livekit_rtc::{LeaveRequest, Ping};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::{interval, timeout};

use crate::TIMEOUT;
use crate::connection::Connection;
use crate::microphone::Microphone;
use crate::observer::Observer;
use crate::signalling::{Response, Server, Signalling};
use crate::speech::{FRAME_TIME, random_timer};

const PING_INTERVAL: Duration = Duration::from_secs(5);
/// How often the connection of a listener runs its timers. That of a speaker does so with each frame.
const LISTENER_TICK: Duration = Duration::from_millis(100);

/// The other members of a participant's room.
#[derive(Clone, Copy, PartialEq)]
pub enum Others {
    Caller,
    Participants(usize),
    /// One speaker. The participant is hidden and publishes nothing, as in the audience of a webinar.
    Speaker,
}

pub struct Participant {
    /// From the WebSocket request to the end of the DTLS handshake.
    pub join_time: Duration,
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

impl Participant {
    /// Returns once media can flow. Later errors are printed, and end the participant's speech.
    pub async fn join(
        server: &Server,
        room: &str,
        others: Others,
        observer: impl Observer,
    ) -> Result<Self> {
        let mut connection = Connection::new().await?;
        let microphone = match others {
            Others::Caller => Some(Microphone::add_to(&mut connection.peer, false)?),
            Others::Participants(_) => Some(Microphone::add_to(&mut connection.peer, true)?),
            Others::Speaker => None,
        };
        let sections = match others {
            Others::Caller | Others::Speaker => 1,
            Others::Participants(count) => count,
        };
        let offer = connection.offer(sections)?;
        let mut is_connected = connection.is_connected.subscribe();
        let start = Instant::now();
        let signalling = Signalling::join(
            server,
            room,
            offer,
            microphone.is_some(),
            others == Others::Caller,
        );
        let client = Client {
            signalling: timeout(TIMEOUT, signalling).await??,
            connection,
            microphone,
            observer,
            awaits_answer: true,
            requested_sections: None,
        };
        let (stop, stopped) = oneshot::channel();
        let task = tokio::spawn(async {
            if let Err(error) = client.run(stopped).await {
                eprintln!("a participant failed: {error:#}");
            }
        });
        let connected = timeout(TIMEOUT, is_connected.wait_for(|connected| *connected));
        connected.await.context("ICE or DTLS did not finish")??;
        Ok(Self {
            join_time: start.elapsed(),
            stop,
            task,
        })
    }

    pub async fn leave(self) -> Result<()> {
        drop(self.stop);
        Ok(self.task.await?)
    }
}

struct Client<O> {
    signalling: Signalling,
    connection: Connection,
    microphone: Option<Microphone>,
    observer: O,
    awaits_answer: bool,
    /// `Some(0)` if the server has requested an offer without new sections.
    requested_sections: Option<usize>,
}

impl<O: Observer> Client<O> {
    async fn run(mut self, mut stopped: oneshot::Receiver<()>) -> Result<()> {
        let mut ticks = match self.microphone {
            Some(_) => random_timer(FRAME_TIME),
            None => random_timer(LISTENER_TICK),
        };
        let mut pings = interval(PING_INTERVAL);
        loop {
            tokio::select! {
                biased;
                _ = ticks.tick() => self.tick().await?,
                datagram = self.connection.socket.receive() => self.connection.receive(datagram?, &mut self.observer)?,
                _ = pings.tick() => self.ping().await?,
                response = self.signalling.receive() => self.handle(response?).await?,
                _ = &mut stopped => break,
            }
            self.connection.flush().await?;
        }
        self.signalling
            .send(Message::Leave(LeaveRequest::default()))
            .await?;
        self.connection.peer.close()?;
        self.connection.flush().await
    }

    async fn tick(&mut self) -> Result<()> {
        if let Some(microphone) = &mut self.microphone
            && *self.connection.is_connected.borrow()
        {
            let frame = microphone.write_frame(&mut self.connection.peer)?;
            self.observer.sending(frame);
            self.connection.flush().await?;
        }
        Ok(self.connection.peer.handle_timeout(Instant::now())?)
    }

    async fn ping(&mut self) -> Result<()> {
        let timestamp = UNIX_EPOCH.elapsed()?.as_millis().try_into()?;
        let ping = Ping {
            timestamp,
            ..Default::default()
        };
        self.signalling.send(Message::PingReq(ping)).await
    }

    async fn handle(&mut self, response: Response) -> Result<()> {
        let peer = &mut self.connection.peer;
        if let Some(answer) = response.answer {
            if let Some(microphone) = &mut self.microphone {
                microphone.follow(&answer.sdp);
            }
            let answer = RTCSessionDescription::answer(answer.sdp)?;
            peer.set_remote_description(Instant::now(), answer)?;
            self.awaits_answer = false;
        } else if let Some(trickle) = response.trickle {
            peer.add_remote_candidate(serde_json::from_str(&trickle.candidate_init)?)?;
        } else if let Some(sections) = response.sections {
            *self.requested_sections.get_or_insert(0) += sections.num_audios as usize;
        } else if let Some(leave) = response.leave {
            bail!("removed by the server: {:?}", leave.reason());
        }
        if !self.awaits_answer
            && let Some(sections) = self.requested_sections.take()
        {
            let offer = self.connection.offer(sections)?;
            self.signalling.send(Message::Offer(offer)).await?;
            self.awaits_answer = true;
        }
        Ok(())
    }
}
