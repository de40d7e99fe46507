//! Explains poor audio: loss, jitter, delay and one-way audio, each with its direction.

use std::time::Duration;

use tandem_call_log::{CallRecord, Impairment, MediaReport, QualitySample};
use tandem_model::ReasonCode;
use tandem_wire::admin as wire;

/// Listeners notice this share of lost packets in a whole call, in spite of concealment.
const POOR_LOSS: f64 = 0.02;
/// Words are lost if one sample of a call has this share of lost packets.
const BURST_LOSS: f32 = 0.1;
/// Two packets of 20 ms: more than many jitter buffers hold.
const POOR_JITTER_MS: f32 = 40.0;
/// Below this score, many users are dissatisfied (ITU-T G.107, table B.1).
const POOR_MOS: f32 = 3.6;
/// Twice the one-way delay at which people begin to interrupt each other (ITU-T G.114).
const POOR_ROUND_TRIP_MS: f32 = 400.0;
/// Shares of fewer packets say nothing: one second of audio.
const MIN_PACKETS: u64 = 50;
/// A direction without audio only counts after this time, or after as many packets in the other one.
const ONE_WAY_TIME: Duration = Duration::from_secs(5);
const ONE_WAY_PACKETS: u64 = 250;

/// How the remedy of a call that has ended normally begins.
const NO_REMEDY: &str = "Nothing";

/// The faults of a call's audio. Empty for a good call.
#[derive(Default)]
pub(super) struct PoorAudio {
    causes: Vec<String>,
    remedies: Vec<String>,
}

impl PoorAudio {
    pub(super) fn of(record: &CallRecord) -> Self {
        let mut found = Self::default();
        let Some(media) = record.media else {
            return found;
        };
        found.check_one_way(record, &media);
        found.check(&Stream::received(record, &media));
        if let Some(sent) = Stream::sent(record, &media) {
            found.check(&sent);
        }
        found.check_delay(record);
        found
    }

    /// Adds the causes and the remedies. These replace a remedy that says that there is nothing to do.
    pub(super) fn amend(self, answer: &mut wire::ExplainResponse) {
        if self.causes.is_empty() {
            return;
        }
        if answer.remedy.starts_with(NO_REMEDY) {
            answer.remedy.clear();
        }
        append(&mut answer.cause, &self.causes);
        append(&mut answer.remedy, &self.remedies);
    }

    fn add(&mut self, cause: String, remedy: String) {
        self.causes.push(cause);
        if !self.remedies.contains(&remedy) {
            self.remedies.push(remedy);
        }
    }

    fn check_one_way(&mut self, record: &CallRecord, media: &MediaReport) {
        // Missing audio is not reported here if the call has failed, or if a live call has the notice `NoMedia`: both
        // have a better explanation already.
        let is_explained = record.reason.map_or_else(
            || record.notices.contains(&ReasonCode::NoMedia),
            |reason| !reason.remedy().starts_with(NO_REMEDY),
        );
        let is_long = record.times.duration() >= Some(ONE_WAY_TIME)
            || media.packets_sent.max(media.packets_received) >= ONE_WAY_PACKETS;
        if is_explained || !is_long || record.times.answered.is_none() {
            return;
        }
        match (media.packets_received, media.packets_sent) {
            (0, sent) => self.add(
                format!("No audio came from the peer, which was sent {sent} packets."),
                "Unless the peer only listens, let its UDP through to rtp.ports. Behind NAT, set rtp.advertised_ip to \
                 the public address."
                    .to_owned(),
            ),
            (received, 0) => self.add(
                format!("No audio went to the peer, which sent {received} packets."),
                "Check in the trace that the peer's SDP has a usable address, and is neither sendonly nor inactive."
                    .to_owned(),
            ),
            (_, _) => {}
        }
    }

    /// Adds a cause and a remedy for the loss, the jitter or the low score of one direction.
    fn check(&mut self, stream: &Stream) {
        if stream.expected < MIN_PACKETS {
            return;
        }
        let Stream { name, path, .. } = stream;
        let loss_remedy = || {
            format!(
                "Look for congestion or a faulty link on the path {path}, and give RTP priority there. If other \
                     calls of the trunk lose packets too, send the provider this call's time and Call-ID."
            )
        };
        let jitter_remedy = || {
            format!(
                "Look for full queues, Wi-Fi, a VPN or an overloaded host on the path {path}, and give RTP priority there."
            )
        };
        let known = self.causes.len();
        if let Some(loss) = stream.loss() {
            self.add(format!("Audio {name} lost {loss}."), loss_remedy());
        }
        if stream.jitter_ms >= POOR_JITTER_MS {
            let cause = format!("Audio {name} had {:.0} ms of jitter.", stream.jitter_ms);
            self.add(cause, jitter_remedy());
        }
        let has_cause = self.causes.len() > known;
        let score = format!("has an estimated MOS of {:.1} out of 4.5", stream.mos);
        if has_cause {
            self.causes.push(format!("It {score}."));
        } else if stream.mos < POOR_MOS {
            let cause =
                format!("Audio {name} {score}, because packets came too late to be played.");
            self.add(cause, jitter_remedy());
        }
    }

    fn check_delay(&mut self, record: &CallRecord) {
        let round_trip = record
            .details
            .sent_quality
            .and_then(|sent| sent.round_trip_ms);
        if let Some(ms) = round_trip.filter(|ms| *ms >= POOR_ROUND_TRIP_MS) {
            self.add(
                format!("Audio took {ms:.0} ms to the peer and back."),
                "Carry the call by a gateway in a region nearer to the peer.".to_owned(),
            );
        }
    }
}

fn append(text: &mut String, sentences: &[String]) {
    *text = format!("{text} {}", sentences.join(" "))
        .trim_start()
        .to_owned();
}

/// The statistics of one direction.
struct Stream {
    name: &'static str,
    path: &'static str,
    expected: u64,
    lost: u64,
    jitter_ms: f32,
    mos: f32,
    /// The highest loss of a sample, and the end of that sample.
    worst: Option<(f32, Duration)>,
}

impl Stream {
    fn received(record: &CallRecord, media: &MediaReport) -> Self {
        Self {
            name: "from the peer",
            path: "from the peer to the gateway",
            expected: media.packets_received + media.packets_lost,
            lost: media.packets_lost,
            jitter_ms: media.jitter_ms,
            mos: media.mos,
            worst: worst_sample(record, |sample| sample.received),
        }
    }

    /// `None` if the peer has sent no RTCP report.
    fn sent(record: &CallRecord, media: &MediaReport) -> Option<Self> {
        let sent = record.details.sent_quality?;
        Some(Self {
            name: "to the peer",
            path: "from the gateway to the peer",
            // After a take-over, the report may be about more packets than the last gateway has sent.
            expected: media.packets_sent.max(sent.packets_lost),
            lost: sent.packets_lost,
            jitter_ms: sent.jitter_ms,
            mos: sent.mos,
            worst: worst_sample(record, |sample| sample.sent),
        })
    }

    /// The loss of the whole call, or else that of its worst part; `None` if listeners notice neither.
    fn loss(&self) -> Option<String> {
        #[expect(clippy::cast_precision_loss, reason = "counts of packets are exact")]
        let share = self.lost as f64 / self.expected as f64;
        if share >= POOR_LOSS {
            let percent = share * 100.0;
            return Some(format!(
                "{percent:.1} % of its packets ({} of {})",
                self.lost, self.expected
            ));
        }
        let (loss, end) = self.worst.filter(|(loss, _)| *loss >= BURST_LOSS)?;
        Some(format!(
            "{:.0} % of its packets shortly before second {}",
            loss * 100.0,
            end.as_secs()
        ))
    }
}

fn worst_sample(
    record: &CallRecord,
    direction: fn(&QualitySample) -> Option<Impairment>,
) -> Option<(f32, Duration)> {
    let losses = record
        .details
        .quality
        .iter()
        .filter_map(|sample| Some((direction(sample)?.loss, sample.offset)));
    losses.max_by(|one, other| one.0.total_cmp(&other.0))
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use tandem_call_log::{CallDetails, CallState, Direction, Parties, SentQuality, Times};
    use tandem_model::{CallId, PhoneNumber, Timestamp};

    use super::*;

    /// A good call of 20 s, which its caller has ended.
    fn good_call() -> CallRecord {
        let at = |seconds: u64| Timestamp {
            unix_nanos: seconds * 1_000_000_000,
        };
        CallRecord {
            id: CallId::from_random(1),
            sip_call_id: "a".into(),
            direction: Direction::Inbound,
            parties: Parties {
                from: PhoneNumber::new("+4930111"),
                to: PhoneNumber::new("+4930222"),
                source: (Ipv4Addr::LOCALHOST, 5060).into(),
                transport: "UDP",
            },
            state: CallState::Ended,
            times: Times {
                started: at(1),
                ringing: None,
                answered: Some(at(2)),
                ended: Some(at(22)),
            },
            final_status: Some(200),
            reason: Some(ReasonCode::CallerHangup),
            peer_reason: None,
            verdict: None,
            room: None,
            identity: None,
            codec: None,
            media_encryption: None,
            media: Some(MediaReport {
                packets_received: 995,
                packets_lost: 5,
                packets_sent: 1_000,
                jitter_ms: 3.0,
                mos: 4.4,
                ..MediaReport::default()
            }),
            hold: None,
            notices: Vec::new(),
            former_sip_call_ids: Vec::new(),
            details: CallDetails {
                sent_quality: Some(SentQuality {
                    mos: 4.4,
                    ..SentQuality::default()
                }),
                ..CallDetails::default()
            },
        }
    }

    fn explain(record: &CallRecord) -> wire::ExplainResponse {
        let mut answer = wire::ExplainResponse {
            remedy: record.reason.expect("an end").remedy().to_owned(),
            ..wire::ExplainResponse::default()
        };
        PoorAudio::of(record).amend(&mut answer);
        answer
    }

    fn with_media(change: fn(&mut MediaReport)) -> CallRecord {
        let mut record = good_call();
        change(record.media.as_mut().expect("media"));
        record
    }

    fn with_report(change: fn(&mut SentQuality)) -> CallRecord {
        let mut record = good_call();
        change(record.details.sent_quality.as_mut().expect("a report"));
        record
    }

    fn with_burst() -> CallRecord {
        let mut record = good_call();
        record.details.quality.push(QualitySample {
            offset: Duration::from_secs(15),
            received: None,
            sent: Some(Impairment {
                loss: 0.3,
                jitter_ms: 0.0,
            }),
        });
        record
    }

    #[test]
    fn good_call_needs_no_remedy() {
        let answer = explain(&good_call());
        assert_eq!((&*answer.cause, &*answer.remedy), ("", "Nothing to do."));
    }

    #[test]
    fn poor_call_gets_cause_and_remedy() {
        let cases = [
            (
                with_media(|media| media.packets_lost = 100),
                "from the peer lost 9.1 % of its packets (100 of 1095)",
                "from the peer to the gateway",
            ),
            (
                with_media(|media| media.jitter_ms = 75.0),
                "from the peer had 75 ms of jitter",
                "queues",
            ),
            (
                with_media(|media| media.mos = 2.9),
                "from the peer has an estimated MOS of 2.9",
                "queues",
            ),
            (
                with_media(|media| media.packets_received = 0),
                "No audio came from the peer",
                "rtp.advertised_ip",
            ),
            (
                with_media(|media| media.packets_sent = 0),
                "No audio went to the peer",
                "SDP",
            ),
            (
                with_report(|sent| sent.packets_lost = 90),
                "to the peer lost 9.0 %",
                "from the gateway to the peer",
            ),
            (
                with_report(|sent| sent.round_trip_ms = Some(650.0)),
                "650 ms",
                "region",
            ),
            (
                with_burst(),
                "to the peer lost 30 % of its packets shortly before second 15",
                "congestion",
            ),
        ];
        for (record, cause, remedy) in cases {
            let answer = explain(&record);
            assert!(answer.cause.contains(cause), "{}", answer.cause);
            assert!(answer.remedy.contains(remedy), "{}", answer.remedy);
            assert!(!answer.remedy.contains(NO_REMEDY), "{}", answer.remedy);
        }
    }

    #[test]
    fn failed_call_keeps_its_remedy() {
        let mut record = with_media(|media| media.packets_lost = 100);
        record.reason = Some(ReasonCode::MediaTimeout);
        let remedy = explain(&record).remedy;
        assert!(
            remedy.starts_with(ReasonCode::MediaTimeout.remedy()),
            "{remedy}"
        );
        assert!(remedy.contains("congestion"), "{remedy}");
    }
}
