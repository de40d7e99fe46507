//! Reads a connection string of libpq: a URL, or a list of `name=value`.
//!
//! The library knows few of the options for TLS. So these are taken out first, and it parses the rest.

use std::collections::BTreeMap;
use std::str::FromStr;
use std::sync::LazyLock;

use percent_encoding::percent_decode_str;
use regex_lite::{Captures, Regex};
use tokio_postgres::Config;
use tokio_postgres::config::SslNegotiation;

use super::postgres_tls::{ClientFiles, SslMode, TlsOptions};
use crate::StoreError;

/// The options that are read here.
const OWN_OPTIONS: [&str; 7] = [
    "gssencmode",
    "ssl",
    "sslcert",
    "sslkey",
    "sslmode",
    "sslrootcert",
    "sslsni",
];

/// One `name=value` of a list. The value may be in single quotes, and a backslash escapes the next character.
static PAIR: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?s)([^\s=]+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|[^\s\\])+))").expect("valid")
});
static ESCAPE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(?s)\\(.)").expect("valid"));

/// The servers of a connection string, and how to log in there. It has no `Debug`, because of its password.
#[derive(Clone)]
pub(crate) struct PostgresUrl {
    /// Its `ssl_mode` is unused.
    pub(super) config: Config,
    pub(super) tls: TlsOptions,
}

impl PostgresUrl {
    pub(crate) fn check_files(&self) -> Result<(), StoreError> {
        match self.tls.read_files() {
            Ok(_) => Ok(()),
            Err(error) => Err(StoreError::Other(error.with_path())),
        }
    }
}

impl FromStr for PostgresUrl {
    type Err = StoreError;

    fn from_str(text: &str) -> Result<Self, StoreError> {
        let mut own = OwnOptions::default();
        let rest = if text.starts_with("postgres://") || text.starts_with("postgresql://") {
            own.take_from_url(text)
        } else {
            own.take_from_list(text)
        };
        let mut config: Config = rest
            .parse()
            .map_err(|error| malformed(&StoreError::from(error).to_string()))?;
        if config.get_hosts().is_empty() {
            for address in config.get_hostaddrs().to_vec() {
                config.host(address.to_string());
            }
        }
        if config.get_hosts().is_empty() || config.get_user().is_none() {
            return Err(malformed("the host or the user is missing"));
        }
        config.application_name("tandem");
        let tls = own.to_tls().map_err(StoreError::Other)?;
        if config.get_ssl_negotiation() == SslNegotiation::Direct && tls.mode < SslMode::Require {
            let problem = "sslnegotiation=direct always uses TLS: add sslmode=verify-full";
            return Err(StoreError::Other(problem.to_owned()));
        }
        Ok(Self { config, tls })
    }
}

fn malformed(problem: &str) -> StoreError {
    StoreError::Other(format!(
        "{problem}: write postgres://USER:PASSWORD@HOST:5432/DATABASE"
    ))
}

/// Where the hosts of a URL begin. A password may have a `?` or a `/`, and an option an `@`.
fn hosts_offset(url: &str) -> usize {
    let start = url.find("://").map_or(0, |scheme| scheme + "://".len());
    let is_option = |before: &str| {
        before
            .split_once('?')
            .is_some_and(|(place, query)| place.contains('/') && query.contains('='))
    };
    match url[start..].split_once('@') {
        Some((login, _)) if !is_option(login) => start + login.len() + 1,
        Some(_) | None => start,
    }
}

/// The last value of each of [`OWN_OPTIONS`].
#[derive(Default)]
struct OwnOptions(BTreeMap<String, String>);

impl OwnOptions {
    /// Returns the URL without them.
    fn take_from_url(&mut self, url: &str) -> String {
        let hosts_at = hosts_offset(url);
        let Some((place, query)) = url[hosts_at..].split_once('?') else {
            return url.to_owned();
        };
        let decode = |text| percent_decode_str(text).decode_utf8_lossy();
        let mut others: Vec<_> = query
            .split('&')
            .filter(|pair| {
                !pair
                    .split_once('=')
                    .is_some_and(|(name, value)| self.take(&decode(name), &decode(value)))
            })
            .collect();
        let (mut hosts, path) = place.split_at(place.find('/').unwrap_or(place.len()));
        // The library would add this port to the default one of the host.
        let with_port;
        if let Some(port) = others.iter().find_map(|pair| pair.strip_prefix("port="))
            && !hosts.is_empty()
            && !hosts.contains(',')
        {
            let end = hosts.rfind(':').filter(|_| !hosts.ends_with(']'));
            with_port = format!("{}:{port}", &hosts[..end.unwrap_or(hosts.len())]);
            hosts = &with_port;
            others.retain(|pair| !pair.starts_with("port="));
        }
        // The library ends the user's name at the first `@`, wherever that is.
        let query = others.join("&").replace('@', "%40");
        format!("{}{hosts}{path}?{query}", &url[..hosts_at])
    }

    /// Returns the list without them.
    fn take_from_list(&mut self, list: &str) -> String {
        PAIR.replace_all(list, |pair: &Captures<'_>| {
            let value = pair.get(2).or(pair.get(3)).map_or("", |one| one.as_str());
            if self.take(&pair[1], &ESCAPE.replace_all(value, "$1")) {
                " ".to_owned()
            } else {
                pair[0].to_owned()
            }
        })
        .into_owned()
    }

    /// Returns whether the option is one of them.
    fn take(&mut self, name: &str, value: &str) -> bool {
        // libpq accepts this option of JDBC.
        let (name, value) = match (name, value) {
            ("ssl", "true") => ("sslmode", "require"),
            other => other,
        };
        let is_own = OWN_OPTIONS.contains(&name);
        if is_own {
            self.0.insert(name.to_owned(), value.to_owned());
        }
        is_own
    }

    /// An empty value counts as none.
    fn get(&self, name: &str) -> Option<&str> {
        self.0
            .get(name)
            .map(String::as_str)
            .filter(|value| !value.is_empty())
    }

    fn to_tls(&self) -> Result<TlsOptions, String> {
        if self.0.contains_key("ssl") {
            return Err("ssl can only be true: write sslmode in its place".to_owned());
        }
        if !matches!(self.get("gssencmode"), None | Some("disable" | "prefer")) {
            return Err(
                "gssencmode: GSSAPI is not supported: remove it, and use sslmode".to_owned(),
            );
        }
        let client = match (self.get("sslcert"), self.get("sslkey")) {
            (Some(cert), Some(key)) => Some(ClientFiles {
                cert: cert.into(),
                key: key.into(),
            }),
            (None, None) => None,
            _ => return Err("only one of sslcert and sslkey is set: set both".to_owned()),
        };
        Ok(TlsOptions {
            mode: self.mode()?,
            root_cert: self
                .get("sslrootcert")
                .filter(|file| *file != "system")
                .map(Into::into),
            client,
            sends_name: self.get("sslsni").is_none_or(|value| value == "1"),
        })
    }

    fn mode(&self) -> Result<SslMode, String> {
        let is_system = self.get("sslrootcert") == Some("system");
        // An empty mode is an error, because it may be an unset variable that was to demand TLS.
        let Some(text) = self.0.get("sslmode") else {
            return Ok(if is_system {
                SslMode::VerifyFull
            } else {
                SslMode::Prefer
            });
        };
        // The text is not quoted: after a wrong separator, it may go on with the password.
        let mode = text.parse().map_err(|_| {
            "sslmode is unknown: write disable, allow, prefer, require, verify-ca or verify-full"
        })?;
        if is_system && mode != SslMode::VerifyFull {
            return Err(format!(
                "sslmode={text} is too weak for sslrootcert=system, because anybody can get a public certificate: write sslmode=verify-full"
            ));
        }
        Ok(mode)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn strings_of_hosted_databases() {
        for (text, mode, root_cert) in [
            (
                "host=db.eu-west-1.rds.amazonaws.com port=5432 dbname=d user=u sslrootcert=global-bundle.pem sslmode=verify-full",
                SslMode::VerifyFull,
                Some("global-bundle.pem"),
            ),
            (
                "sslmode=verify-ca sslrootcert=server-ca.pem sslcert=client-cert.pem sslkey=client-key.pem hostaddr=192.0.2.1 port=5432 user=u dbname=d",
                SslMode::VerifyCa,
                Some("server-ca.pem"),
            ),
            (
                "postgresql://u:p@/d?host=/cloudsql/project:region:instance",
                SslMode::Prefer,
                None,
            ),
            (
                "postgresql://u:p@ep-a.aws.neon.tech/d?sslmode=require&channel_binding=require&options=endpoint%3Dep-a",
                SslMode::Require,
                None,
            ),
            (
                "postgresql://u:p@ep-a.aws.neon.tech/d?sslrootcert=system",
                SslMode::VerifyFull,
                None,
            ),
            (
                "postgresql://postgres.ref:p@aws-0.pooler.supabase.com:6543/postgres?gssencmode=disable",
                SslMode::Prefer,
                None,
            ),
            (
                "postgres://u%40s:p@s.postgres.database.azure.com/d?ssl=true&sslrootcert=%2Fmy%20ca.pem",
                SslMode::Require,
                Some("/my ca.pem"),
            ),
            (
                r"host=h sslrootcert = 'it\'s here.pem' user=u",
                SslMode::Prefer,
                Some("it's here.pem"),
            ),
        ] {
            let tls = text.parse::<PostgresUrl>().expect(text).tls;
            assert_eq!(tls.mode, mode, "{text}");
            assert_eq!(tls.root_cert.as_deref(), root_cert.map(Path::new));
        }
    }

    #[test]
    fn password_is_no_option() {
        for (text, password) in [
            ("postgres://u:a?sslmode=disable@h/d", "a?sslmode=disable"),
            (
                "host=h user=u password='a sslmode=disable'",
                "a sslmode=disable",
            ),
        ] {
            let url: PostgresUrl = text.parse().expect(text);
            assert_eq!(url.tls.mode, SslMode::Prefer);
            assert_eq!(url.config.get_password(), Some(password.as_bytes()));
        }
    }

    #[test]
    fn user_and_port_may_be_options() {
        for host in ["h", "h:1", "[::1]"] {
            let text = format!("postgres://{host}/d?user=u@s&port=5433&sslmode=verify-full");
            let url: PostgresUrl = text.parse().expect(host);
            assert_eq!(url.tls.mode, SslMode::VerifyFull);
            assert_eq!(url.config.get_user(), Some("u@s"));
            assert_eq!(url.config.get_ports(), [5433]);
        }
    }

    #[test]
    fn wrong_options_name_their_remedy() {
        for (query, words) in [
            ("sslmode=", "write disable, allow"),
            ("sslmode=require;password=sesame", "write disable, allow"),
            ("sslmode=require&sslrootcert=system", "sslmode=verify-full"),
            ("sslcert=a.pem", "set both"),
            ("ssl=false", "write sslmode"),
            ("gssencmode=require", "not supported"),
            ("sslnegotiation=direct", "add sslmode"),
            ("sslcrl=a.crl", "sslcrl"),
        ] {
            let parsed = format!("postgres://u:sesame@h/d?{query}").parse::<PostgresUrl>();
            let error = parsed.err().expect(query).to_string();
            assert!(
                error.contains(words) && !error.contains("sesame"),
                "{error}"
            );
        }
    }
}
