//! The list of a node's pools.

macro_rules! kinds {
    ($($variant:ident = $unit:literal, $owner:literal, $size:literal, $refusal:literal;)+) => {
        /// The resource in a [`Pool`](crate::Pool).
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum PoolKind {
            $(#[doc = $unit] $variant,)+
        }

        #[cfg(test)]
        const TABLE: &str = concat!(
            "| Pool | Owner of a unit | Size at each node | Rejection |\n|---|---|---|---|\n",
            $("| ", $unit, " | ", $owner, " | ", $size, " | ", $refusal, " |\n",)+
        );
    };
}

kinds! {
    Streams = "Media streams", "The API key, or else the rule", "`streams.max_streams`", "`too-many-streams`";
    Callbacks = "Requests for routes and TwiML, and status callbacks", "The API key; for the request of a rule, the server's host and port", "8,192", "As if the server had failed";
    Retries = "Status callbacks that wait for their next attempt", "The API key; for the request of a rule, the server's host and port", "4,096", "The callback is not repeated";
    PromptLoads = "Files and speech of prompts that are being fetched or decoded", "The API key, or else the rule", "128", "The prompt waits for 15 s, and then has `prompt-failed`";
    PromptMemory = "Memory of long prompts and of their files, in MiB", "The API key, or else the rule", "512", "`prompt-failed`";
    Watchers = "Readers of `Watch`, of `WatchCalls`, and of `WatchGateways`", "The API key or person", "256 each", "`resource_exhausted`";
    SignIns = "Requests to the identity provider", "The client's address, with the step of the sign-in", "128", "429";
    SipLookups = "DNS look-ups of SIP servers", "The name; the API key if its request has chosen the name", "1,024", "The call is not placed";
    TrunkLookups = "DNS look-ups for the OPTIONS and REGISTER of trunks", "The project, which gets at most 16", "512", "The look-up waits";
    Probes = "OPTIONS to trunks without a response yet", "The project, which gets at most 64", "4,096", "The request waits";
    EmergencyPorts = "RTP ports of emergency calls", "The account and its project, which each get at most half", "`rtp.ports`", "503 with `no-port`";
}

#[cfg(test)]
mod tests {
    use super::TABLE;

    /// Writes the table, and fails if that has changed it.
    #[test]
    fn documented_pool_reference_is_current() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/api-limits.md");
        let page = std::fs::read_to_string(path).unwrap();
        let table = &page[page.find("| Pool |").unwrap()..];
        let table = &table[..=table.find("\n\n").unwrap()];
        if table != TABLE {
            std::fs::write(path, page.replace(table, TABLE)).unwrap();
            panic!("the table of pools was outdated, and is written again");
        }
    }
}
