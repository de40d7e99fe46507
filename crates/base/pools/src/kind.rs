//! The list of a node's pools and budgets, and of all other tables and queues that projects share. Add a row for each
//! new one.

use tandem_model::ProjectLimits;

/// The rows after `others:` are tables and queues that share their room by other means than a [`Pool`](crate::Pool).
macro_rules! kinds {
    (
        pools: { $($variant:ident = $unit:literal, $owner:literal, $size:literal, $refusal:literal;)+ }
        others: { $($($cell:literal),+;)+ }
        budgets: { $($budget:ident = $data:literal, $setting:ident $($part:literal)?, $total:literal, $excess:literal;)+ }
    ) => {
        /// The resource in a [`Pool`](crate::Pool).
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum PoolKind {
            $(#[doc = $unit] $variant,)+
        }

        impl PoolKind {
            /// The contents of the pool, in words.
            pub(crate) fn unit(self) -> &'static str {
                match self { $(Self::$variant => $unit,)+ }
            }

            /// The size in words, which name its setting if it has one.
            pub(crate) fn size(self) -> &'static str {
                match self { $(Self::$variant => $size,)+ }
            }
        }

        /// The data in a [`ProjectBudget`](crate::ProjectBudget).
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum BudgetKind {
            $(#[doc = $data] $budget,)+
        }

        impl BudgetKind {
            pub(crate) fn megabytes(self, limits: &ProjectLimits) -> u32 {
                match self { $(Self::$budget => limits.$setting,)+ }
            }
        }

        #[cfg(test)]
        const TABLE: &str = concat!(
            "| Pool | Owner of a unit | Size at each node | Rejection |\n|---|---|---|---|\n",
            $("| ", $unit, " | ", $owner, " | ", $size, " | ", $refusal, " |\n",)+
            $($("| ", $cell, " ",)+ "|\n",)+
            $("| ", $data, " | The project, within its `", stringify!($setting), "`", $($part,)? " | ", $total, " | ", $excess, " |\n",)+
        );
    };
}

kinds! {
    pools: {
        Streams = "Media streams", "The API key, or else the rule", "`streams.max_streams`", "`too-many-streams`";
        Callbacks = "Requests for routes and TwiML, and status callbacks", "The API key; for the request of a rule, the server's host and port", "8,192", "As if the server had failed";
        Retries = "Status callbacks that wait for their next attempt", "The API key; for the request of a rule, the server's host and port", "4,096", "The callback is not repeated";
        PromptLoads = "Files and speech of prompts that are being fetched or decoded", "The API key, or else the rule", "128", "The prompt waits for 15 s, and then has `prompt-failed`";
        PromptMemory = "Memory of long prompts and of their files, in MiB", "The API key, or else the rule", "512", "`prompt-failed`";
        Transcriptions = "Requests to the speech recogniser", "The API key, or else the rule", "`transcription.max_requests`", "The request waits for `transcription.timeout`, and then has `transcription-busy`";
        TranscribedMessages = "Recorded messages that wait for their transcription", "The API key, or else the rule", "1,024. They use at most a quarter of `transcription.max_requests`", "`transcription-busy`";
        Watchers = "Readers of `Watch`, of `WatchCalls`, and of `WatchGateways`", "The API key or person", "256 each", "`resource_exhausted`";
        SignIns = "Requests to the identity provider", "The client's address, with the step of the sign-in", "128", "429";
        SipLookups = "DNS look-ups of SIP servers", "The name; the API key if its request has chosen the name", "1,024", "The call is not placed";
        TrunkLookups = "DNS look-ups for the OPTIONS and REGISTER of trunks", "The project, which gets at most 16", "512", "The look-up waits";
        Probes = "OPTIONS to trunks without a response yet", "The project, which gets at most 64", "4,096", "The request waits";
        WebrtcConnections = "WebRTC connections of clients and agents", "The identity", "10,000", "503";
        EmergencyPorts = "RTP ports of emergency calls", "The account and its project, which each get at most half", "`rtp.ports`", "503 with `no-port`";
        CarrierConnections = "Reserved SIP connections of the carriers of trunks", "The project; in the default project, the network that a trunk lists, or the server", "An eighth of `sip.limits.connections` for the default project, and an eighth for all others", "The connection counts among the other SIP connections";
    }
    others: {
        "Turns at the speech recogniser", "The project; in the default project, the API key or else the rule", "For each owner `transcription.project_requests`, and more while the server keeps up", "The request waits for `transcription.timeout`, and then has `transcription-busy`";
        "Turns at each speech server", "The project; in the default project, the API key or else the rule", "For each owner `speech.project_requests`, and more while the server keeps up", "The text waits for 5 s, and then has the built-in voice and `speech-busy`";
        "Unanswered API requests", "The project. The default project has no limit", "For each project, bodies of 64 MiB, or 256 changes", "`resource_exhausted`";
        "Threads that serve API requests", "The project. The default project has no limit", "For each project, one, and one more for dry runs and the history", "The request waits";
        "Changes that wait for the log", "The project. The default project has no limit", "For each project, one change of objects and one of keys", "The change waits";
        "Calls", "The project. The default project may take all", "`limits.calls`, and what `limits.thread_load` allows", "503 with `overloaded`";
        "RTP ports of other calls, also in quarantine", "The project. The default project may take all", "`rtp.ports`", "503 with `no-port`";
        "Inbound calls without an ACK yet", "The source; a carrier has a share in each project", "Twice the free calls", "503 with `source-limit`, or `overloaded` if the node has unread messages";
        "Calls that wait for a trunk's `calls_per_second`", "The project. Projects take turns", "10,000 for each trunk", "`calls-per-second`";
        "Trunks with OPTIONS or a registration", "The project", "4,096", "The last trunks of the largest project are not monitored";
        "OPTIONS and REGISTER of a customer's trunks", "The project", "200 a second for each project", "The request waits";
        "Other SIP connections", "The source; also the project, if the node has opened them", "`sip.limits.connections`, less the reserved ones in use", "The new one is closed, or the oldest of the largest source";
        "Addresses of the operator's carriers", "The host name, which only the operator chooses", "256 for each name", "The oldest is forgotten";
        "Host names of TLS servers", "The project", "4,096", "The oldest of the largest project is looked up again";
        "SIP messages that wait for their thread", "The source, because the project is not known yet. Only the operator can exempt one", "16 MiB of unknown sources", "The message is dropped, or gets 503";
        "SIP transactions, and the bytes of their messages", "The source. Once a quarter is in use, also the call", "`sip.limits.transactions` and 512 MiB for each SIP thread", "503. A BYE or CANCEL is always served";
        "Wrong SIP passwords", "The user and the source, within a project", "100,000", "The oldest counts are forgotten";
        "Used digest nonces", "None", "100,000 of trunks, and as many of accounts", "The oldest are challenged again";
        "Registrations of phones", "The account, within its project's `objects`", "No common limit", "None for other accounts";
        "Subscriptions of phones (BLF, MWI)", "The project, and in it the account", "200,000 for each SIP thread", "503";
        "Requests of phones that wait for another node, or for the disk", "None", "1,024 and 4,096 for each SIP thread", "The request is served without waiting";
        "Calls whose SIP is relayed between nodes", "The source", "8,192", "The message is dropped";
        "BYEs without a response yet", "None", "16,384 for each SIP thread", "The BYE is sent, but a challenge is not answered";
        "Ids of placed calls, for repeated requests", "None", "65,536", "The oldest are forgotten before their 10 minutes";
        "Rejected calls with a log line and webhooks", "A known source within a project; all unknown sources together", "10 a second for each owner", "The call is not reported";
        "SIP traces of calls in memory", "The project", "32 MiB by default", "The oldest of the larger projects are dropped";
        "Ended calls in memory", "None", "10,000 by default", "The oldest are read from the database";
        "Records of rejected calls that wait for the disk", "The project", "2,000", "The record is not stored";
        "Traces that wait for the disk", "The project", "2,000; 150 traces and 200 KiB a second for each customer", "The call is stored without its trace";
        "Records and traces in the database", "The project. The largest keeps half, and what the others leave", "`records.max_bytes`; for the largest customer, also the free space", "The oldest are deleted";
        "Reads of the database", "The project. A customer gets at most half", "4", "The request waits for 5 s";
        "API requests", "The source within a project, the API key, and the project", "Their `requests_per_second`", "429";
        "API connections", "The source, and the API key if it has a limit", "Half of the open files", "The oldest of the largest source is closed";
        "Rooms, and their names in the directory", "The project, within its `rooms`", "262,144 names", "429";
        "Webhook events before their conversion", "The project; in the default project, the room", "256 MiB", "The newest of the largest owner are dropped";
        "Webhook requests", "The receiver and its project", "32 for a receiver; only one once a customer has 64", "The request waits";
        "Recordings in progress", "The project, within its `concurrent_recordings`", "4,096", "429, or `recording-limit`; 503 at a full node";
        "Uploads to the buckets of requests", "The project; in the default project, the server", "8 for each owner, and 256 MiB", "The upload waits";
        "Agent workers", "The project, within its `workers`", "4,096 in the cluster", "The connection is closed";
        "Caches of DNS answers, tokens and prompts", "None", "Fixed", "The entry is fetched or computed again";
        "Agents with metrics of their own", "None", "100", "The label is `other`";
    }
    budgets: {
        Objects = "Objects and policy tests", object_megabytes, "No common limit", "`invalid_argument`";
        Log = "Changes in the log, each day", log_megabytes_per_day, "A share of the leader's free disk space", "429";
        Metadata = "Metadata and attributes in rooms", metadata_megabytes, "No common limit", "429, or `metadata-limit`";
        Webhooks = "Stored webhook events, and their replicas", webhook_megabytes ", and in it the room", "A share of the free disk space", "The event is dropped, and listed as failed";
        Recordings = "Recordings on disk", recording_megabytes, "A share of the free disk space", "429, or `recording-limit`";
    }
}

#[cfg(test)]
mod tests {
    use super::TABLE;

    /// Writes the table, and fails if that has changed it.
    #[test]
    fn documented_pool_reference_is_current() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../docs/reference/limits.md"
        );
        let page = std::fs::read_to_string(path).unwrap();
        let table = &page[page.find("| Pool |").unwrap()..];
        let table = &table[..=table.find("\n\n").unwrap()];
        if table != TABLE {
            std::fs::write(path, page.replace(table, TABLE)).unwrap();
            panic!("the table of pools was outdated, and is written again");
        }
    }
}
