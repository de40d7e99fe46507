//! The address behind a setting, for UDP. A TCP client needs none of this, because it looks its name up for each connection.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tandem_health::{Check, Incident};
use tandem_tasks::{Spawner, coarse_sleep};
use tokio::sync::watch;

/// The time between two look-ups. The system's resolver tells no TTL, so this is the shortest one in use.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(1);

/// The socket address to which a `host:port` of the configuration leads at present. Clones share it.
#[derive(Clone, Debug)]
pub struct ResolvedAddress(watch::Receiver<Option<SocketAddr>>);

impl ResolvedAddress {
    /// Starts a task that keeps looking `target` up, unless its host is an IP address. `setting` names it in the log.
    ///
    /// The task asks the system's resolver, as the connections between nodes do, so that both see a change at the same time.
    #[must_use]
    pub fn follow(setting: &'static str, target: &str, tasks: &Spawner) -> Self {
        if let Ok(address) = target.parse::<SocketAddr>() {
            return address.into();
        }
        let (sender, receiver) = watch::channel(None);
        let mut follower = Follower {
            setting,
            target: target.to_owned(),
            sender,
            is_failing: false,
        };
        tasks.spawn("resolver of a setting", async move {
            loop {
                #[expect(
                    clippy::disallowed_methods,
                    reason = "the operator chooses this name, and it takes one thread at most"
                )]
                let found = tokio::net::lookup_host(&follower.target)
                    .await
                    .map(Vec::from_iter);
                follower.update(&found);
                coarse_sleep(LOOKUP_INTERVAL).await;
            }
        });
        Self(receiver)
    }

    /// `None` until the name has resolved once. While look-ups fail, the last address stays.
    #[must_use]
    pub fn current(&self) -> Option<SocketAddr> {
        *self.0.borrow()
    }

    /// Waits until the name has resolved once, or its task has ended.
    pub async fn resolved(&self) {
        let _ = self.0.clone().wait_for(Option::is_some).await;
    }
}

impl From<SocketAddr> for ResolvedAddress {
    fn from(address: SocketAddr) -> Self {
        Self(watch::channel(Some(address)).1)
    }
}

struct Follower {
    setting: &'static str,
    target: String,
    sender: watch::Sender<Option<SocketAddr>>,
    is_failing: bool,
}

impl Follower {
    fn update(&mut self, found: &io::Result<Vec<SocketAddr>>) {
        let was_failing = std::mem::replace(&mut self.is_failing, found.is_err());
        let failure = format!("the name in {} does not resolve", self.setting);
        Incident::new(Check::ServerFailing, self.setting).report(&failure, found);
        let current = *self.sender.borrow();
        match found.as_deref() {
            // Servers rotate the addresses of a name, which is no reason to change.
            Ok(all) if current.is_some_and(|current| all.contains(&current)) => {}
            Ok([address, ..]) => {
                tracing::info!(setting = self.setting, host = self.target, %address, "a name has a new address");
                self.sender.send_replace(Some(*address));
            }
            Err(error) if !was_failing => {
                tracing::warn!(setting = self.setting, host = self.target, %error, "a name does not resolve, and is tried again");
            }
            Ok([]) | Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_changes_only_when_its_name_has_lost_it() {
        let [old, new] = [1, 2].map(|host| SocketAddr::from(([192, 0, 2, host], 7883)));
        let mut follower = Follower {
            setting: "cluster.advertised",
            target: "eu-0:7883".to_owned(),
            sender: watch::Sender::new(None),
            is_failing: false,
        };
        let address = ResolvedAddress(follower.sender.subscribe());
        let failure = || Err(io::ErrorKind::NotFound.into());
        for (found, expected) in [
            (failure(), None),
            (Ok(vec![old]), Some(old)),
            (Ok(vec![new, old]), Some(old)),
            (failure(), Some(old)),
            (Ok(vec![new]), Some(new)),
        ] {
            follower.update(&found);
            assert_eq!(address.current(), expected);
        }
    }
}
