//! Gives the same URLs to `psql` and to the store.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown};
use std::path::PathBuf;
use std::process::Command;

use tandem_call_log::CallQuery;
use tandem_call_store::{PostgresConfig, Scope, Search, Table};
use tandem_test_kit::{PostgresServer, require};
use tempfile::TempDir;

use crate::records::call;
use crate::support::Node;

/// The first leaves the option out.
const MODES: [&str; 7] = [
    "",
    "disable",
    "allow",
    "prefer",
    "require",
    "verify-ca",
    "verify-full",
];
const NEW_KEY: &str = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Login {
    Fails,
    Plain,
    Tls,
}

/// A server, the certificates `ca` and `other-ca`, and a store. The URLs have the user `app`.
struct Setup {
    server: PostgresServer,
    dir: TempDir,
    node: Option<Node>,
}

impl Setup {
    async fn start() -> Self {
        require("openssl");
        let server = PostgresServer::start();
        // A reader fails, and ends its connection, until a first record has created the tables.
        let postgres = PostgresConfig::new(&server.url(), None).unwrap();
        let node = Node::start(None)
            .await
            .restart_after(|config| config.postgres = Some(postgres))
            .await;
        node.end(&call(1));
        assert_eq!(node.all().await, [1]);
        let setup = Self {
            server,
            dir: tempfile::tempdir().unwrap(),
            node: Some(node),
        };
        let _ = setup
            .server
            .query("CREATE ROLE app LOGIN SUPERUSER PASSWORD 'sesame'");
        setup.self_sign("ca", "ca");
        setup.self_sign("other-ca", "other-ca");
        setup
    }

    fn openssl(&self, words: &str) {
        let output = Command::new("openssl")
            .args(words.split_whitespace())
            .current_dir(self.dir.path())
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
    }

    fn self_sign(&self, file: &str, name: &str) {
        self.openssl(&format!(
            "req -x509 {NEW_KEY} -subj /CN={name} -keyout {file}.key -out {file}.pem"
        ));
    }

    /// Without a SAN, OpenSSL before 3.2 makes X.509 version 1.
    fn issue(&self, file: &str, name: &str, san: Option<&str>) {
        let extension = san.map_or(String::new(), |san| format!("-addext subjectAltName={san}"));
        self.openssl(&format!(
            "req -new {NEW_KEY} -subj /CN={name} {extension} -keyout {file}.key -out request.pem"
        ));
        self.openssl(&format!(
            "x509 -req -in request.pem -CA ca.pem -CAkey ca.key -copy_extensions copy -out {file}.pem"
        ));
    }

    fn path(&self, file: &str) -> String {
        self.dir.path().join(file).display().to_string()
    }

    /// Restarts the server with the certificate `server`, and with this line of `pg_hba.conf` for `app`.
    fn serve(&mut self, rule: &str) {
        let data = PathBuf::from(self.server.query("SHOW data_directory"));
        let owner = data.metadata().unwrap().uid();
        for file in ["server.pem", "server.key", "ca.pem"] {
            fs::copy(self.path(file), data.join(file)).unwrap();
            fs::set_permissions(data.join(file), Permissions::from_mode(0o600)).unwrap();
            chown(data.join(file), Some(owner), None).unwrap();
        }
        let rules = format!("host all tandem all trust\n{rule}\n");
        fs::write(data.join("pg_hba.conf"), rules).unwrap();
        for setting in [
            "ssl=on",
            "ssl_cert_file='server.pem'",
            "ssl_ca_file='ca.pem'",
        ] {
            let _ = self.server.query(&format!("ALTER SYSTEM SET {setting}"));
        }
        self.server.stop();
        self.server.resume();
    }

    fn url(&self, query: &str) -> String {
        let url = self.server.url().replace("tandem@", "app:sesame@");
        format!("{url}?connect_timeout=20{query}")
    }

    fn psql(&self, url: &str) -> Login {
        let sql = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
        let output = Command::new("psql")
            .args(["-XAtw", "-c", sql, url])
            .env("HOME", self.dir.path())
            .output()
            .unwrap();
        login(String::from_utf8_lossy(&output.stdout).trim())
    }

    /// Also returns the store's error.
    async fn store(&mut self, url: &str) -> (Login, String) {
        let postgres = PostgresConfig::new(url, None).unwrap();
        let node = self.node.take().unwrap();
        let mut since = String::new();
        let node = node
            .restart_after(|config| {
                config.postgres = Some(postgres);
                // The connections of the former store may still be listed.
                since = self.server.query("SELECT now()");
            })
            .await;
        let mut reader = node.store().reader(Scope::Shared).await;
        let search = Search::new(Table::Calls, &CallQuery::default(), None, 1);
        reader.search(search).await;
        let problems = reader.problems().join("; ");
        let uses_tls = self.server.query(&format!(
            "SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) \
             WHERE application_name = 'tandem' AND backend_start > '{since}'"
        ));
        self.node = Some(node);
        (login(&uses_tls), problems)
    }

    /// Tries each mode with each of these values of `sslrootcert`, and returns the logins of `verify-full`.
    async fn compare(&mut self, roots: &[&str]) -> Vec<Login> {
        let mut strictest = Vec::new();
        for root in roots {
            for mode in MODES {
                let mut query = String::new();
                if !mode.is_empty() {
                    query += &format!("&sslmode={mode}");
                }
                if !root.is_empty() {
                    query += &format!("&sslrootcert={}", self.path(root));
                }
                let url = self.url(&query);
                // Unlike psql, the store then checks the certificate, and no public CA has signed it.
                let is_exception = mode == "require" && root.is_empty();
                let expected = if is_exception {
                    Login::Fails
                } else {
                    self.psql(&url)
                };
                let (found, problems) = self.store(&url).await;
                assert_eq!(found, expected, "{url}: {problems}");
                if mode == "verify-full" {
                    strictest.push(found);
                }
            }
        }
        strictest
    }
}

fn login(uses_tls: &str) -> Login {
    match uses_tls {
        "t" => Login::Tls,
        "f" => Login::Plain,
        other => {
            assert_eq!(other, "", "the connections differ");
            Login::Fails
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn server_without_tls() {
    let mut setup = Setup::start().await;
    assert_eq!(setup.compare(&["", "ca.pem"]).await, [Login::Fails; 2]);
    assert_eq!(setup.psql(&setup.url("")), Login::Plain);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn server_with_private_ca() {
    let mut setup = Setup::start().await;
    setup.issue("server", "db", Some("IP:127.0.0.1"));
    setup.serve("host all app all trust");
    assert_eq!(
        setup.compare(&["", "ca.pem", "other-ca.pem"]).await,
        [Login::Fails, Login::Tls, Login::Fails]
    );

    let required = setup.url("&sslmode=require");
    assert_eq!(setup.psql(&required), Login::Tls);
    for url in [required, setup.url("&sslrootcert=system")] {
        let (found, problems) = setup.store(&url).await;
        assert_eq!(found, Login::Fails);
        assert!(problems.contains("CA in sslrootcert"), "{problems}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn server_with_wrong_name_that_insists_on_tls() {
    let mut setup = Setup::start().await;
    setup.issue("server", "127.0.0.1", Some("DNS:db.test,IP:127.0.0.9"));
    setup.serve("hostssl all app all trust");
    assert_eq!(setup.compare(&["", "ca.pem"]).await, [Login::Fails; 2]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn server_that_refuses_tls_to_the_user() {
    let mut setup = Setup::start().await;
    setup.issue("server", "db", Some("IP:127.0.0.1"));
    setup.serve("hostnossl all app all trust");
    assert_eq!(setup.compare(&["ca.pem"]).await, [Login::Fails]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn certificates_of_the_manual() {
    let mut setup = Setup::start().await;
    setup.self_sign("server", "127.0.0.1");
    setup.serve("hostssl all app all trust");
    let expected = [Login::Tls, Login::Fails];
    assert_eq!(setup.compare(&["server.pem", "ca.pem"]).await, expected);

    setup.issue("server", "127.0.0.1", None);
    setup.serve("hostssl all app all trust");
    // The same name as the true CA, with another key.
    setup.self_sign("other-ca", "ca");
    assert_eq!(setup.compare(&["ca.pem", "other-ca.pem"]).await, expected);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn options_of_hosted_databases() {
    let mut setup = Setup::start().await;
    setup.issue("server", "project:instance", None);
    setup.issue("client", "app", None);
    setup.serve("hostssl all app all scram-sha-256 clientcert=verify-ca");
    let port = setup.server.query("SHOW port");
    let [ca, cert, key] = ["ca.pem", "client.pem", "client.key"].map(|file| setup.path(file));
    let common = format!(
        "hostaddr=127.0.0.1 port={port} user=app password=sesame dbname=postgres connect_timeout=20 sslrootcert={ca}"
    );
    let client = format!("sslcert={cert} sslkey={key}");
    for (options, expected) in [
        ("sslmode=verify-ca".to_owned(), Login::Fails),
        (format!("sslmode=verify-ca {client}"), Login::Tls),
        (
            format!("sslmode=require channel_binding=require {client}"),
            Login::Tls,
        ),
        (
            format!("sslmode=verify-full host=project:instance {client}"),
            Login::Tls,
        ),
        (
            format!("sslmode=verify-full host=project:other {client}"),
            Login::Fails,
        ),
    ] {
        let list = format!("{common} {options}");
        assert_eq!(setup.psql(&list), expected, "{list}");
        let (found, problems) = setup.store(&list).await;
        assert_eq!(found, expected, "{list}: {problems}");
    }
}
