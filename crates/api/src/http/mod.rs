//! The HTTP server: routes, Twirp, the watch as events, and backups.

mod backup;
mod console;
mod events;
mod page;
mod recording;
pub(crate) mod router;
pub(crate) mod state;
mod twirp;
