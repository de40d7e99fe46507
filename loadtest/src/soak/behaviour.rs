use std::time::Duration;

use anyhow::ensure;
use clap::ValueEnum;
use rand::Rng as _;
use rand::rngs::StdRng;
use tokio::time::Instant;
use tokio::try_join;

use super::Plan;
use super::api::Api;
use super::media::MediaMode;
use super::phone::Phone;
use super::policy::PhonePolicy;
use super::sdp::Direction;

/// The content type of a NOTIFY about a transfer (RFC 3515 §2.4.5).
const SIPFRAG: &str = "message/sipfrag;version=2.0";
/// The duration of registrations, in seconds.
const EXPIRES_S: u32 = 60;

/// Behaviour of a phone in a call. Only the calls of phones that vanish may be ended by the node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum, Debug)]
pub enum Behaviour {
    /// Talks and hangs up.
    Talk,
    /// Holds the call in three ways, without media, for longer than the media timeout.
    Hold,
    /// Sends RTCP alone, then nothing, each for longer than the media timeout.
    Mute,
    /// Refuses every second session refresh.
    RefuseRefreshes,
    /// Receives a call, and requests credentials before it accepts the INVITE and the BYE.
    Challenge,
    /// Receives a call, and is transferred.
    Transfer,
    /// Sends new offers repeatedly, every second time from new ports.
    ReOffer,
    /// Stops without a BYE.
    Vanish,
    /// Registers, and calls another registered phone, whose call the node must end with the caller's.
    Registered,
}

/// One call of a phone.
pub(super) struct Call<'a> {
    pub(super) plan: &'a Plan,
    /// The call's own room, for calls that the node places.
    pub(super) room: String,
    /// The called number. Two phones share a number and a room.
    pub(super) number: String,
    /// The accounts of caller and callee.
    pub(super) users: [String; 2],
    pub(super) ends_at: Instant,
    pub(super) random: &'a mut StdRng,
}

impl Call<'_> {
    /// Makes the call. An error is a fault of the node.
    pub(super) async fn run(mut self, behaviour: Behaviour) -> anyhow::Result<()> {
        let policy = PhonePolicy {
            refuses_refreshes: behaviour == Behaviour::RefuseRefreshes,
            challenges: behaviour == Behaviour::Challenge,
            refreshes: self.random.random_range(0..5) * 2,
            ..PhonePolicy::default()
        };
        let mut phone = Phone::new(self.plan.sip, policy).await?;
        let api = Api::new(self.plan.http);
        if matches!(behaviour, Behaviour::Challenge | Behaviour::Transfer) {
            try_join!(api.call(phone.address(), &self.room), phone.answer())?;
        } else if behaviour != Behaviour::Registered {
            phone.call(&self.number).await?;
        }
        phone.stay(self.talk_time()).await?;
        match behaviour {
            Behaviour::Talk => {}
            Behaviour::Hold => self.hold(&mut phone).await?,
            Behaviour::Mute => self.mute(&mut phone).await?,
            Behaviour::RefuseRefreshes => self.outlast_refreshes(&mut phone).await?,
            Behaviour::ReOffer => self.offer_again(&mut phone).await?,
            Behaviour::Challenge => {
                phone.policy.expects_bye = true;
                return try_join!(api.remove(&self.room), phone.ended()).map(drop);
            }
            Behaviour::Transfer => {
                phone.policy.expects_bye = true;
                return try_join!(api.transfer(&self.room), follow(&mut phone)).map(drop);
            }
            Behaviour::Registered => return self.call_account(phone).await,
            Behaviour::Vanish => return Ok(()),
        }
        phone.hang_up().await
    }

    async fn call_account(&mut self, mut caller: Phone) -> anyhow::Result<()> {
        let mut callee = Phone::new(self.plan.sip, PhonePolicy::default()).await?;
        let time = self.talk_time();
        let [from, to] = &self.users;
        try_join!(
            caller.register(from, EXPIRES_S),
            callee.register(to, EXPIRES_S)
        )?;
        try_join!(caller.call(to), callee.answer())?;
        try_join!(caller.stay(time), callee.stay(time))?;
        callee.policy.expects_bye = true;
        try_join!(caller.hang_up(), callee.ended())?;
        try_join!(caller.register(from, 0), callee.register(to, 0)).map(drop)
    }

    async fn hold(&mut self, phone: &mut Phone) -> anyhow::Result<()> {
        let holds = [
            ("INVITE", Direction::SendOnly),
            ("UPDATE", Direction::Inactive),
            ("INVITE", Direction::NoAddress),
        ];
        for (method, direction) in holds {
            phone.sends(MediaMode::Nothing);
            phone.offer(method, direction).await?;
            phone.stay(self.silence()).await?;
            phone.offer(method, Direction::Both).await?;
            phone.sends(MediaMode::Voice);
            phone.stay(self.talk_time()).await?;
        }
        Ok(())
    }

    async fn mute(&mut self, phone: &mut Phone) -> anyhow::Result<()> {
        for sends in [MediaMode::Reports, MediaMode::Nothing, MediaMode::Voice] {
            phone.sends(sends);
            phone.stay(self.silence()).await?;
        }
        Ok(())
    }

    async fn outlast_refreshes(&mut self, phone: &mut Phone) -> anyhow::Result<()> {
        let before = phone.policy.refreshes;
        let time = self.left(PhonePolicy::SESSION * 2);
        phone.stay(time).await?;
        let has_refreshed = phone.policy.refreshes > before;
        ensure!(
            has_refreshed || time < PhonePolicy::SESSION,
            "the node did not refresh the session"
        );
        Ok(())
    }

    async fn offer_again(&mut self, phone: &mut Phone) -> anyhow::Result<()> {
        for method in ["INVITE", "UPDATE", "INVITE", "UPDATE"] {
            phone.offer(method, Direction::Both).await?;
            phone.stay(self.talk_time()).await?;
            phone.move_media(method).await?;
            phone.stay(self.talk_time()).await?;
        }
        Ok(())
    }

    /// A random time between half the media timeout and one and a half times the media timeout.
    fn talk_time(&mut self) -> Duration {
        let share = self.random.random_range(0.5..1.5);
        self.left(self.plan.media_timeout.mul_f64(share))
    }

    /// A time longer than the media timeout and the check that follows it.
    fn silence(&mut self) -> Duration {
        self.left(self.plan.media_timeout * 2 + NODE_CHECK)
    }

    /// This time, or the rest of the test if that is shorter.
    fn left(&self, time: Duration) -> Duration {
        time.min(self.ends_at.saturating_duration_since(Instant::now()))
    }
}

/// The time for which the node waits for a response from a silent peer.
const NODE_CHECK: Duration = Duration::from_secs(8);

/// Accepts a transfer, reports its success, and waits for the end of the call.
async fn follow(phone: &mut Phone) -> anyhow::Result<()> {
    phone.expect("REFER").await?;
    for (state, status) in [
        ("active;expires=60", "100 Trying"),
        ("terminated;reason=noresource", "200 OK"),
    ] {
        let lines = format!("Event: refer\r\nSubscription-State: {state}\r\n");
        let body = format!("SIP/2.0 {status}\r\n");
        let response = phone.request("NOTIFY", &lines, SIPFRAG, &body).await?;
        ensure!(response.status == 200, "NOTIFY got {}", response.status);
    }
    phone.ended().await
}
