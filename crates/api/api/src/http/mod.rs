//! The HTTP server: routes, Twirp, the watch as events, and backups.

mod backup;
mod console;
mod events;
mod page;
mod recording;
pub(crate) mod router;
mod sign_in;
pub(crate) mod state;
mod twirp;
mod whoami;
