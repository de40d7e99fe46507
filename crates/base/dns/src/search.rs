use hickory_resolver::proto::rr::Name;
use hickory_resolver::system_conf::read_system_conf;

use crate::hosts_file::in_hosts_file;

/// The most domains that are searched, as in resolv.conf(5).
const MAX_DOMAINS: usize = 6;
/// Kubernetes sets `ndots:5`. With that, the name of each carrier would first be tried in every search domain.
const MAX_NDOTS: usize = 2;

/// The search domains that complete a short host name, such as that of a Kubernetes service; none by default.
#[derive(Clone, Default, Debug)]
pub struct SearchList {
    domains: Vec<String>,
    ndots: usize,
}

impl SearchList {
    /// A name with fewer than `ndots` dots is tried in the domains first, and other names last. Values above 2 count as 2.
    pub fn new(domains: impl IntoIterator<Item = String>, ndots: usize) -> Self {
        let domains = domains
            .into_iter()
            .map(|domain| domain.trim_end_matches('.').to_ascii_lowercase())
            .filter(|domain| !domain.is_empty())
            .take(MAX_DOMAINS)
            .collect();
        Self {
            domains,
            ndots: ndots.min(MAX_NDOTS),
        }
    }

    /// The list of `/etc/resolv.conf`; empty if that file is unusable.
    #[must_use]
    pub fn from_system() -> Self {
        let Ok((config, options)) = read_system_conf() else {
            return Self::default();
        };
        // `domain` is the older spelling of a list with one entry.
        let domain = config.domain().filter(|_| config.search().is_empty());
        let domains = config.search().iter().chain(domain);
        Self::new(domains.map(Name::to_ascii), options.ndots)
    }

    /// The full names that a host name may stand for, in the order in which to try them. A name that ends with a dot, or
    /// that `/etc/hosts` lists, only stands for itself.
    #[must_use]
    pub fn candidates(&self, host: &str) -> Vec<String> {
        if self.domains.is_empty() || host.ends_with('.') || !in_hosts_file(host).is_empty() {
            return vec![host.to_owned()];
        }
        let mut names: Vec<String> = self
            .domains
            .iter()
            .map(|domain| format!("{host}.{domain}"))
            .collect();
        let is_short = host.matches('.').count() < self.ndots;
        names.insert(if is_short { names.len() } else { 0 }, host.to_owned());
        names
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_of_candidates() {
        for (ndots, host, expected) in [
            (0, "pbx", "pbx pbx.a.test pbx.test"),
            (1, "pbx", "pbx.a.test pbx.test pbx"),
            (1, "pbx.b", "pbx.b pbx.b.a.test pbx.b.test"),
            (5, "pbx.b", "pbx.b.a.test pbx.b.test pbx.b"),
            (5, "pbx.b.c", "pbx.b.c pbx.b.c.a.test pbx.b.c.test"),
            (5, "pbx.", "pbx."),
        ] {
            let search = SearchList::new(["A.test.", ".", "test"].map(str::to_owned), ndots);
            assert_eq!(search.candidates(host).join(" "), expected, "{ndots}");
        }
    }
}
