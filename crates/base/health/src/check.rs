//! All health checks. `docs/reference/health-checks.md` is generated from this table.

use std::time::Duration;

use strum::IntoStaticStr;

/// Long enough for three scrapes at Prometheus' usual interval, and yet gone within a minute after planned work.
const BRIEF: Duration = Duration::from_secs(45);
/// How long a failure counts if nothing has been tried since. A quiet node must not seem well between two calls.
const UNREFUTED: Duration = Duration::from_mins(5);
/// Longer than the alert for warnings waits, so that a single error reaches somebody.
const ERROR: Duration = Duration::from_mins(10);
/// Long enough for somebody to wake up and look.
const LOSS: Duration = Duration::from_mins(30);

/// How urgent a problem is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Severity {
    /// It can wait for working hours, or it is for a customer to solve.
    Warning,
    /// Calls, changes or data are being lost, and the operator must act.
    Critical,
}

impl Severity {
    /// The name in the API, and in the label `severity`.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// How long a problem stays after its last occurrence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Lifetime {
    /// A state that is read on request, and never raised.
    State,
    Brief,
    /// Brief once the same thing has succeeded.
    Failure,
    /// Over as soon as the same thing succeeds.
    Outage,
    Error,
    Loss,
}

impl Lifetime {
    pub(crate) fn duration(self, has_succeeded: bool) -> Duration {
        match (self, has_succeeded) {
            (Self::State, _) | (Self::Outage, true) => Duration::ZERO,
            (Self::Brief, _) | (Self::Failure, true) => BRIEF,
            (Self::Failure | Self::Outage, false) => UNREFUTED,
            (Self::Error, _) => ERROR,
            (Self::Loss, _) => LOSS,
        }
    }
}

macro_rules! checks {
    ($($variant:ident = $name:literal, $subject:literal, $severity:ident, $lifetime:ident, $meaning:literal, $remedy:literal;)+) => {
        /// A kind of problem. Its name never changes, because alerts and scripts use it.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub enum Check {
            $(#[doc = $meaning] $variant,)+
        }

        impl Check {
            /// Every check, in the order of `tandem status`. Those of one subject follow each other.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// The stable name.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)+ }
            }

            /// The line of `tandem status` that the check belongs to.
            #[must_use]
            pub fn subject(self) -> &'static str {
                match self { $(Self::$variant => $subject,)+ }
            }

            /// The severity of all its problems.
            #[must_use]
            pub fn severity(self) -> Severity {
                match self { $(Self::$variant => Severity::$severity,)+ }
            }

            /// The remedy for a problem that has none of its own.
            #[must_use]
            pub fn remedy(self) -> &'static str {
                match self { $(Self::$variant => $remedy,)+ }
            }

            pub(crate) fn lifetime(self) -> Lifetime {
                match self { $(Self::$variant => Lifetime::$lifetime,)+ }
            }

            #[cfg(test)]
            fn meaning(self) -> &'static str {
                match self { $(Self::$variant => $meaning,)+ }
            }
        }
    };
}

checks! {
    MemberAway = "member-away", "nodes", Warning, State, "A member of the cluster does not answer.", "Start the node or repair its network. If it is gone for good, run `tandem cluster remove ID`.";
    MemberNotReady = "member-not-ready", "nodes", Warning, State, "A member runs, but takes no new calls: it is starting, draining or full.", "Read the node's `/readyz`, which says what it waits for.";
    AllDrained = "all-drained", "nodes", Critical, State, "Every running gateway is drained or stopping, so the cluster takes no new calls.", "Run `tandem cluster undrain ID` for one of them, or start another gateway.";
    MemberNeedsAttention = "member-needs-attention", "nodes", Warning, State, "The leader has found a fault at a member, such as a new disk, or the member cannot reach the leader.", "Read the node's line in `tandem cluster status`.";
    MemberNotAsked = "member-not-asked", "nodes", Warning, State, "A member runs, but has not reported its own health, so its problems are unknown.", "Check its load, and the link to it.";
    MemberOutdated = "member-outdated", "nodes", Critical, Brief, "A member runs a release that is too old for this one. Upgraded nodes send it no calls, and refuse its requests.", "Upgrade that node, or stop it.";
    TooFewVoters = "too-few-voters", "nodes", Warning, State, "The cluster has several nodes but fewer than three voters, so the loss of one voter stops all changes.", "Join nodes with a token of `tandem cluster token create --role voter` until you have three voters. `tandem cluster promote ID` also works, except for a node that has joined with the token of a gateway.";
    JoinsRefused = "joins-refused", "nodes", Warning, Outage, "A voter cannot read its file of join secrets, or a node has tried to join with a wrong secret.", "Correct the file that the problem names, or give your new nodes a secret that the voters have. If the node is not yours, close port 7883 to it.";
    FloatingIpMissing = "floating-ip-missing", "floating IP", Warning, State, "No running node has a floating IP address, so calls to that address fail.", "Check keepalived, or the program that moves the address.";
    FloatingIpShared = "floating-ip-shared", "floating IP", Warning, State, "Several nodes have the same floating IP address.", "Remove it from all but one, and check that VRRP passes between their hosts. If a cloud leaves the address on every host, set sip.floating_state_dir. A balancer that spreads the packets over several hosts cannot be used.";
    WritesPaused = "writes-paused", "log", Warning, State, "A node cannot record changes at this moment, for example during an election.", "Wait for a few seconds. If it lasts, see `tandem cluster status`.";
    WritesRefused = "writes-refused", "log", Critical, Brief, "A node has been unable to record changes for ten seconds or more. Calls continue.", "Start or reconnect a majority of the voters, and check their disks. `tandem cluster status` shows them.";
    NodeBehind = "node-behind", "log", Warning, State, "A node lacks changes that are more than ten seconds old, and routes calls by old rules.", "Check the node's disk and processor, and its link to the voters.";
    ClockSkew = "clock-skew", "clocks", Warning, Outage, "The clocks of two nodes differ by more than two seconds, or a node deletes nothing by age, because its cluster or its database does not confirm its clock.", "Run `timedatectl set-ntp true` on both.";
    DiskNearlyFull = "disk-nearly-full", "disk", Warning, State, "Less than 256 MiB or a twentieth of a node's disk is free.", "Free some space, enlarge the disk, or keep records and recordings for a shorter time.";
    CallsLost = "calls-lost", "calls", Critical, Loss, "Calls have ended because their node has failed or stopped, and no other node could continue them or their audio.", "Find out why the node failed. `tandem explain --call ID` tells why a call did not move.";
    EmergencyCallFailed = "emergency-call-failed", "calls", Critical, Loss, "A phone has dialled an emergency number, and has not reached the emergency service.", "Reach the caller in another way at once. `tandem call trace ID` then shows why the call has failed.";
    CallsFailing = "calls-failing", "calls", Critical, Failure, "Calls fail with the blame `node`: Tandem is full, has a fault, or lacks something that it depends on.", "Look up the reason code that the problem names.";
    CallsRejected = "calls-rejected", "calls", Warning, Brief, "Calls fail because of a setting, such as a missing rule, or because their project may not record or transcribe any more.", "Look up the reason code that the problem names.";
    CallsDegraded = "calls-degraded", "calls", Warning, Brief, "Calls go on, but without something that Tandem should have done for them, such as a recording.", "Look up the reason code that the problem names.";
    CallsUnprotected = "calls-unprotected", "calls", Warning, Outage, "Answered calls have had no standby for five seconds, or none in another region, although such a gateway is running where the calls may be. They would not survive the loss of their gateway or its region.", "Check that all gateways have `failover.enabled = true` and the same vault key, and check their load and the links between them. `tandem call show ID` names the standbys of a call.";
    ProjectLimitReached = "project-limit-reached", "calls", Warning, Failure, "A limit of a project on its calls or minutes has turned calls away.", "Raise the limit with `tandem project update`, or ask the operator to. `tandem usage` shows the counts.";
    PathLost = "path-lost", "calls", Warning, State, "One gateway gets no responses or no audio from a carrier that another gateway reaches. New calls, live calls and registrations go to the other gateways.", "Check the gateway's firewall and its route to the carrier. The gateway uses the carrier again as soon as it responds.";
    CarrierTurnedAway = "carrier-turned-away", "limits", Critical, Brief, "A limit of the node has turned away a carrier's connection or INVITE before it became a call.", "Add a gateway, or raise the limit that the problem names.";
    LimitReached = "limit-reached", "limits", Warning, Brief, "A pool or limit of the node is used up, so that its largest users are refused or must wait.", "Add a gateway, or raise the limit that the problem names.";
    ServerFailing = "server-failing", "servers", Warning, Outage, "The last request to a server in the node's settings has failed: its database, bucket, speech recogniser, speech server, collector or identity provider, or the name of such a server does not resolve.", "Check that the server runs, that this node reaches it, and its address and credentials in the node's settings.";
    StorageFailing = "storage-failing", "data", Warning, Outage, "A node cannot write some of its data to disk, so a restart would lose it.", "Check the free space and the permissions of storage.dir, and the disk itself.";
    RecordsLost = "records-lost", "data", Critical, Loss, "Call records are missing, because a disk was full, damaged, or stalled for too long.", "Check the disk and its free space, and compare your bills with your carrier's records.";
    DataDropped = "data-dropped", "data", Warning, Loss, "A bound has deleted or dropped data before its time, such as call records or webhook events.", "Raise the bound that the problem names, or keep less data.";
    RecordsUnlimited = "records-unlimited", "data", Warning, Outage, "The call records in PostgreSQL take more than 20 GB, and only their age limits them.", "Check that the server's disk holds the records of the whole `limits.call_retention`. Then set `records.max_bytes` on every node to the space that they may take.";
    Settings = "settings", "settings", Warning, State, "A setting of a node, project, account, route or webhook is valid, but unsafe or unable to work.", "Change it as the problem says.";
    Certificate = "certificate", "certificate", Warning, State, "A certificate expires soon, or cannot be renewed.", "Replace or renew it as the problem says.";
    CertificateExpired = "certificate-expired", "certificate", Critical, State, "A certificate of a node has expired, so carriers, clients or other nodes refuse its new connections.", "Replace or renew it as the problem says.";
    Keys = "keys", "keys", Warning, State, "An API key has a weak secret, or more rights than its user needs. Only admins see these problems.", "Replace the key as the problem says.";
    Trunks = "trunks", "trunks", Warning, State, "A trunk is open to everybody, or cannot work.", "Change the trunk as the problem says.";
    TrunkDown = "trunk-down", "carriers", Warning, State, "A server of an outbound trunk does not answer, its registration fails, or route sets skip the trunk.", "Run `tandem trunk health` to see the carrier's answer.";
    CarrierFailing = "carrier-failing", "carriers", Warning, Failure, "Too few of an inbound or outbound trunk's latest calls are good, even if a route set has saved them. More than 5 % have failed because of the carrier, a wrong password, a new address of the carrier or the trunk's own limits, or more than 20 % if unknown numbers, unanswered calls that never rang and calls without audio are counted too.", "Look up the reason code that the problem names.";
    ApplicationFailing = "application-failing", "applications", Warning, Failure, "More than 5 % of a rule's latest calls have failed with the blame `application`.", "Run `tandem call trace ID` to see the request that has failed.";
    WebhookFailing = "webhook-failing", "applications", Warning, Outage, "The receiver of a webhook or status callback has refused its last event, or has not answered.", "Repair the receiver. `tandem webhook list` shows the events that wait, and `tandem webhook resend --failed` repeats the others.";
    Rules = "rules", "rules", Warning, State, "A dispatch rule cannot work, for example because its agent has no worker.", "Change the rule, or start what it needs, as the problem says.";
    GuardedChange = "guarded-change", "rules", Warning, Loss, "A guard has undone a change because calls failed after it. Or it could not protect its change, because a later one has touched the same objects, or because the undo was refused.", "Run `tandem guard list` to see the outcome, and `tandem history` to see the change. If the change is still there and calls fail, undo it with `tandem rollback`.";
    ErrorLogged = "error-logged", "errors", Warning, Error, "A node has logged an error that no other check covers.", "Read the lines around it in the node's log.";
}

impl Check {
    /// `None` for a name that this release does not know.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|check| check.name() == name)
    }

    /// Whether its problems report something that is gone for good. A node keeps these over a restart.
    #[must_use]
    pub fn is_loss(self) -> bool {
        self.lifetime() == Lifetime::Loss
    }

    /// Whether an operator can end its problems. Those of guards are read from the log, and so would return.
    #[must_use]
    pub fn can_be_acknowledged(self) -> bool {
        self.is_loss() && self != Self::GuardedChange
    }

    /// How long a problem stays after its last occurrence, if nothing has succeeded since.
    #[must_use]
    pub fn retention(self) -> Duration {
        self.lifetime().duration(false)
    }

    /// Healthy carriers and applications fail a call now and then, so the share of their good calls decides.
    pub(crate) fn is_judged_by_share(self) -> bool {
        matches!(self, Self::CarrierFailing | Self::ApplicationFailing)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const INTRODUCTION: &str = "# Health checks\n\n\
        <!-- Generated from crates/base/health/src/check.rs by its tests. -->\n\n\
        `tandem status`, the console, the method `GetHealth` and the metric `tandem_health_check` all report these checks.\n\
        [The monitoring guide](../../cluster/observability/README.md) shows how to be told of them.\n\n\
        | Check | Severity | Line of `tandem status` | Clears |\n|---|---|---|---|\n";

    fn clears(lifetime: Lifetime) -> String {
        let seconds = lifetime.duration(true).as_secs();
        let minutes = lifetime.duration(false).as_secs() / 60;
        match lifetime {
            Lifetime::State => "With its cause".to_owned(),
            Lifetime::Brief => format!("After {seconds} s"),
            Lifetime::Failure => {
                format!("After {seconds} s if a later call succeeds, or else {minutes} min")
            }
            Lifetime::Outage => format!("At the next success, or after {minutes} min"),
            Lifetime::Error | Lifetime::Loss => format!("After {minutes} min"),
        }
    }

    /// Writes `docs/reference/health-checks.md` again if it is outdated, and then fails once.
    #[test]
    fn reference_is_current() {
        let mut page = INTRODUCTION.to_owned();
        for check in Check::ALL {
            page += &format!(
                "| [`{0}`](#{0}) | {1} | {2} | {3} |\n",
                check.name(),
                check.severity().name(),
                check.subject(),
                clears(check.lifetime())
            );
        }
        page += "\nThese times count from the last occurrence of a problem.\n";
        for check in Check::ALL {
            page += &format!(
                "\n## `{}`\n\n{}\n{}\n",
                check.name(),
                check.meaning(),
                check.remedy()
            );
        }
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../docs/reference/health-checks.md"
        );
        if std::fs::read_to_string(path).unwrap_or_default() != page {
            std::fs::write(path, page).expect("docs is writable");
            panic!(
                "docs/reference/health-checks.md was outdated and has been generated again: commit it"
            );
        }
    }

    #[test]
    fn names_are_unique_and_subjects_are_contiguous() {
        for check in Check::ALL {
            assert_eq!(Check::parse(check.name()), Some(*check));
        }
        let mut subjects: Vec<_> = Check::ALL.iter().map(|check| check.subject()).collect();
        subjects.dedup();
        assert_eq!(subjects.len(), BTreeSet::from_iter(&subjects).len());
    }
}
