//! Debian's PostgreSQL server, for one test.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use tempfile::TempDir;

use crate::{free_port, require, wait_until};

/// A server on the loopback with an empty database. It ends with the test.
pub struct PostgresServer {
    programs: PathBuf,
    dir: TempDir,
    port: u16,
    process: Option<Child>,
}

impl PostgresServer {
    /// Starts the server. Mark the test with `ignore = "needs PostgreSQL"`.
    #[must_use]
    pub fn start() -> Self {
        // The server's own programs are not on the path.
        require("pg_lsclusters");
        let versions = fs::read_dir("/usr/lib/postgresql").expect("Debian's server");
        let programs = versions.flatten().map(|version| version.path().join("bin"));
        let mut server = Self {
            programs: programs
                .filter(|dir| dir.join("initdb").exists())
                .max()
                .expect("a version"),
            dir: tempfile::tempdir().expect("a folder"),
            port: free_port(),
            process: None,
        };
        fs::set_permissions(server.dir.path(), Permissions::from_mode(0o777)).expect("permitted");
        let mut initdb = server.command("initdb");
        let created = initdb
            .args([
                "--no-sync",
                "-U",
                "tandem",
                "-A",
                "trust",
                "-E",
                "UTF8",
                "data",
            ])
            .status();
        assert!(
            created.is_ok_and(|status| status.success()),
            "initdb has failed"
        );
        server.resume();
        server
    }

    /// The value of `records.postgres_url`.
    #[must_use]
    pub fn url(&self) -> String {
        format!("postgres://tandem@127.0.0.1:{}/postgres", self.port)
    }

    /// Runs a statement, and returns its rows as psql prints them without alignment.
    #[must_use]
    pub fn query(&self, sql: &str) -> String {
        let mut psql = Command::new(self.programs.join("psql"));
        let output = psql
            .args(["-XAt", "-c", sql, &self.url()])
            .output()
            .expect("psql");
        assert!(
            output.status.success(),
            "{}",
            String::from_utf8_lossy(&output.stderr)
        );
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }

    /// Ends the server and all its connections.
    pub fn stop(&mut self) {
        if let Some(mut process) = self.process.take() {
            // SIGINT is the "fast" shutdown, which does not wait for clients.
            let _ = Command::new("kill")
                .args(["-INT", &process.id().to_string()])
                .status();
            let _ = process.wait();
        }
    }

    /// Starts the server again, and waits until it takes connections.
    pub fn resume(&mut self) {
        let port = self.port.to_string();
        let mut postgres = self.command("postgres");
        postgres.args(["-D", "data", "-F", "-h", "127.0.0.1", "-k", "", "-p", &port]);
        self.process = Some(postgres.stderr(Stdio::null()).spawn().expect("started"));
        let mut is_ready = self.command("pg_isready");
        is_ready.args(["-h", "127.0.0.1", "-p", &port]);
        wait_until("PostgreSQL is ready", || {
            is_ready.status().is_ok_and(|status| status.success())
        });
    }

    /// PostgreSQL refuses to run as root.
    fn command(&self, program: &str) -> Command {
        let is_root = Path::new("/proc/self")
            .metadata()
            .is_ok_and(|process| process.uid() == 0);
        let mut command = Command::new("setpriv");
        if is_root {
            command.args(["--reuid=postgres", "--regid=postgres", "--clear-groups"]);
        }
        command.arg(self.programs.join(program));
        command.current_dir(self.dir.path()).stdout(Stdio::null());
        command
    }
}

impl Drop for PostgresServer {
    fn drop(&mut self) {
        self.stop();
    }
}
