//! The message and the remedy for a node that cannot start or go on.

use std::io::{self, ErrorKind};

use tandem_cli::CliError;
use tandem_tasks::CriticalPanic;

/// States each cause once, and chooses the remedy by the error of the operating system.
#[must_use]
pub fn start_error(error: &anyhow::Error) -> CliError {
    let mut message = error.to_string();
    for cause in error.chain().map(ToString::to_string) {
        // Many errors have the text of their source in their own.
        if !message.contains(&cause) {
            message = format!("{message}: {cause}");
        }
    }
    let kind = error
        .chain()
        .find_map(|cause| cause.downcast_ref())
        .map(io::Error::kind);
    let remedy = match kind {
        Some(ErrorKind::AddrInUse) => {
            "stop the program that has this port, which `ss -tulpn` shows, or change that setting"
        }
        Some(ErrorKind::AddrNotAvailable) => {
            "listen on 0.0.0.0 or an address of `ip address`; behind NAT, the public one belongs in --public-ip or advertised_ip"
        }
        Some(ErrorKind::PermissionDenied) if message.contains("listen") => {
            "a port below 1024 needs CAP_NET_BIND_SERVICE: use the systemd unit, or run \
             `sudo setcap cap_net_bind_service=+ep $(command -v tandem)`"
        }
        Some(ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem) => {
            "give the node's user access to this path, or choose another; --data-dir sets storage.dir"
        }
        Some(ErrorKind::StorageFull) => "free space in storage.dir",
        None if error.is::<CriticalPanic>() => {
            "start the node again, and report this bug with the lines around `panicked at` in its log"
        }
        Some(_) | None => {
            "correct this, and start the node again; `tandem config show` explains every setting"
        }
    };
    CliError::new(message, remedy)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busy_port_is_stated_once() {
        let error = tandem_api::ServeError::Bind {
            setting: "http.listen",
            address: ([127, 0, 0, 1], 80).into(),
            source: ErrorKind::AddrInUse.into(),
        };
        let CliError::Failed {
            message, remedy, ..
        } = start_error(&error.into())
        else {
            panic!("it has no remedy");
        };
        assert_eq!(
            message,
            "http.listen: cannot listen on 127.0.0.1:80: address in use"
        );
        assert!(remedy.starts_with("stop the program"));
    }
}
