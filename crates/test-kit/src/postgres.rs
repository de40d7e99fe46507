//! Debian's PostgreSQL server, for one test.

use std::fs::{self, Permissions};
use std::net::TcpStream;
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
    /// PgBouncer and its port.
    pooler: Option<(Child, u16)>,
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
            pooler: None,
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
        let port = self.pooler.as_ref().map_or(self.port, |(_, port)| *port);
        format!("postgres://tandem@127.0.0.1:{port}/postgres")
    }

    /// Puts PgBouncer in transaction mode at [`Self::url`]. All its clients share one session.
    #[must_use]
    pub fn with_pooler(mut self) -> Self {
        let port = free_port();
        let settings = format!(
            "[databases]\npostgres = host=127.0.0.1 port={} user=tandem\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n\
             unix_socket_dir =\nauth_type = any\npool_mode = transaction\ndefault_pool_size = 1\n",
            self.port
        );
        fs::write(self.dir.path().join("pool.ini"), settings).expect("written");
        let pooler = self
            .command("/usr/sbin/pgbouncer")
            .args(["-q", "pool.ini"])
            .spawn();
        self.pooler = Some((pooler.expect("started"), port));
        wait_until("Debian's pgbouncer listens", || {
            TcpStream::connect(("127.0.0.1", port)).is_ok()
        });
        self
    }

    /// Makes a standby that has the present state, and gets no later change.
    pub fn make_standby(&self) {
        let copied = self
            .command("pg_basebackup")
            .args([
                "--no-sync",
                "-c",
                "fast",
                "-D",
                "standby",
                "-d",
                &self.url(),
            ])
            .status();
        assert!(
            copied.is_ok_and(|status| status.success()),
            "pg_basebackup has failed"
        );
    }

    /// Replaces the server with its standby, at the same port.
    pub fn fail_over(&mut self) {
        self.stop();
        let data = self.dir.path().join("data");
        fs::remove_dir_all(&data).expect("removed");
        fs::rename(self.dir.path().join("standby"), data).expect("a standby");
        self.resume();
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
        if let Some((mut pooler, _)) = self.pooler.take() {
            let _ = pooler.kill();
            let _ = pooler.wait();
        }
        self.stop();
    }
}
