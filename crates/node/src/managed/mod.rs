//! Nodes that found a cluster with `--init` or join one with `--join`. The cluster manages their ids and certificates.
//!
//! [`prepare`] runs before the node starts, and completes its configuration. In the running node, [`found`]
//! finishes a new cluster, and [`Presence`] keeps the node a member.

mod files;
mod founding;
mod invitation;
mod join_secrets;
mod overrides;
mod own_address;
mod prepare;
mod presence;
mod public_ip;
mod switch;

pub use files::NodeFiles;
pub use founding::found;
pub use invitation::{CredentialSource, Invitation};
pub use join_secrets::accepted_secrets;
pub use overrides::{Advertised, Overrides};
pub use prepare::{Entry, Managed, Prepared, load_for_joining, load_for_restore, prepare};
pub use presence::Presence;
pub(crate) use public_ip::ask_stun;

/// Warns before logging has started. A closed standard error does not stop the node.
pub(crate) fn warn(text: &str) {
    use std::io::Write as _;

    let _ = writeln!(tandem_cli::Terminal::stderr(), "warning: {text}");
}
