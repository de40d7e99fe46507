//! A WebRTC participant that talks until it leaves.

use std::time::{Duration, Instant, UNIX_EPOCH};

use anyhow::{Context as _, Result, bail};
use tandem_wire::livekit_rtc::signal_request::Message;
use tandem_wire::livekit_rtc::{LeaveRequest, Ping};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::{interval, timeout};
use webrtc::peer_connection::RTCSessionDescription;

use crate::TIMEOUT;
use crate::connection::Connection;
use crate::reception::Reception;
use crate::signalling::{Response, Server, Signalling};
use crate::speech::frame_timer;

const PING_INTERVAL: Duration = Duration::from_secs(5);

/// The other members of a participant's room.
#[derive(Clone, Copy, PartialEq)]
pub enum Others {
    Caller,
    Participants(usize),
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
        reception: &Reception,
    ) -> Result<Self> {
        let mut connection = Connection::new(reception.clone()).await?;
        let sections = match others {
            Others::Caller => 1,
            Others::Participants(count) => count,
        };
        let offer = connection.offer(sections).await?;
        let mut is_connected = connection.is_connected.clone();
        let start = Instant::now();
        let client = Client {
            signalling: timeout(TIMEOUT, Signalling::join(server, room, offer)).await??,
            connection,
            // Stamps do not survive transcoding.
            is_stamped: others != Others::Caller,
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

struct Client {
    signalling: Signalling,
    connection: Connection,
    is_stamped: bool,
    awaits_answer: bool,
    /// `Some(0)` if the server has requested an offer without new sections.
    requested_sections: Option<usize>,
}

impl Client {
    async fn run(mut self, mut stopped: oneshot::Receiver<()>) -> Result<()> {
        let mut frames = frame_timer();
        let mut pings = interval(PING_INTERVAL);
        loop {
            tokio::select! {
                _ = frames.tick() => self.connection.send_frame(self.is_stamped).await?,
                _ = pings.tick() => self.ping().await?,
                response = self.signalling.receive() => self.handle(response?).await?,
                _ = &mut stopped => break,
            }
        }
        self.signalling
            .send(Message::Leave(LeaveRequest::default()))
            .await?;
        Ok(self.connection.peer.close().await?)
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
        let peer = &self.connection.peer;
        if let Some(answer) = response.answer {
            peer.set_remote_description(RTCSessionDescription::answer(answer.sdp)?)
                .await?;
            self.awaits_answer = false;
        } else if let Some(trickle) = response.trickle {
            peer.add_ice_candidate(serde_json::from_str(&trickle.candidate_init)?)
                .await?;
        } else if let Some(sections) = response.sections {
            *self.requested_sections.get_or_insert(0) += sections.num_audios as usize;
        } else if let Some(leave) = response.leave {
            bail!("removed by the server: {:?}", leave.reason());
        }
        if !self.awaits_answer
            && let Some(sections) = self.requested_sections.take()
        {
            let offer = self.connection.offer(sections).await?;
            self.signalling.send(Message::Offer(offer)).await?;
            self.awaits_answer = true;
        }
        Ok(())
    }
}
