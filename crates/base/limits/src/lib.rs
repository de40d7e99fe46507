//! Counts the use of a node by each peer, without I/O and in bounded memory.
//!
//! A [`Source`] names a peer. A [`TokenBucket`] limits its rate, [`Shares`] its part of a pool, and [`Lockout`] its wrong
//! passwords. Peers take turns in a [`FairQueue`]. A [`RecentMap`] holds such state for keys that an attacker chooses.
//! [`LocalSites`] keeps foreign web pages away from a developer's node. [`ThreadLoad`] and [`Headroom`] tell how many more
//! calls the whole node can carry. [`TrustedProxies`] find the peer behind a reverse proxy. [`ProjectShares`] divides a
//! table among projects.

mod fair_queue;
mod headroom;
mod local_sites;
mod lockout;
mod private_clients;
mod project_shares;
mod proxies;
mod recent_map;
mod shares;
mod source;
mod thread_load;
mod token_bucket;

pub use fair_queue::FairQueue;
pub use headroom::{CallCounts, Headroom};
pub use local_sites::{ForeignSite, LocalSites};
pub use lockout::{LockScope, Lockout, LockoutPolicy, Penalty};
pub use private_clients::{PrivateClients, is_private};
pub use project_shares::{ProjectShares, units_to_leave};
pub use proxies::{ProxyHeader, TrustedProxies};
pub use recent_map::RecentMap;
pub use shares::Shares;
pub use source::Source;
pub use thread_load::{ThreadLoad, ThreadTimes};
pub use token_bucket::{Rate, TokenBucket};
