//! `tandem login`, `logout` and `whoami`. The node talks to the identity provider, so a command needs only its URL.

mod browser;
mod device;
pub(super) mod login;
pub(super) mod logout;
pub(super) mod whoami;
