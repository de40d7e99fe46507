//! Feedback that passes from subscribers to the publisher of a video: requests for keyframes (RFC 4585 §6.3.1,
//! RFC 5104 §4.3.1) and estimates of the bandwidth (REMB, draft-alvestrand-rmcat-remb).

use std::time::{Duration, Instant};

use bytes::Bytes;
use rtc::rtcp::payload_feedbacks::full_intra_request::FullIntraRequest;
use rtc::rtcp::payload_feedbacks::picture_loss_indication::PictureLossIndication;
use rtc::rtcp::payload_feedbacks::receiver_estimated_maximum_bitrate::ReceiverEstimatedMaximumBitrate;
use rtc::rtcp::receiver_report::ReceiverReport;
use rtc::rtcp::reception_report::ReceptionReport;
use rtc::rtcp::sender_report::SenderReport;

/// The lowest limit in bit/s, so that one slow subscriber cannot ruin a video for all others.
const MIN_BITRATE: u32 = 300_000;
/// How long an estimate counts as a limit after it has fallen.
const CONGESTION_TIME: Duration = Duration::from_secs(15);
/// The bit/s that lift a limit.
const UNLIMITED_BITRATE: u32 = 100_000_000;

/// Feedback for the publisher of a video.
#[derive(Clone, Copy)]
pub(crate) enum Feedback {
    PictureLost,
    /// The highest bit/s of its whole connection; `None` lifts the limit.
    Bitrate(Option<u32>),
}

impl Feedback {
    pub(crate) fn packet(self, media_ssrc: u32) -> Box<dyn rtc::rtcp::Packet> {
        match self {
            Self::PictureLost => Box::new(PictureLossIndication {
                sender_ssrc: 0,
                media_ssrc,
            }),
            Self::Bitrate(limit) => Box::new(ReceiverEstimatedMaximumBitrate {
                sender_ssrc: 0,
                bitrate: limit.unwrap_or(UNLIMITED_BITRATE) as f32,
                ssrcs: vec![media_ssrc],
            }),
        }
    }
}

/// A subscriber's estimate of its bandwidth.
///
/// An estimate begins at the rate that arrives and rises slowly, so it counts as a limit only after it has fallen.
#[derive(Default)]
pub(crate) struct Bandwidth {
    bitrate: u32,
    limits_until: Option<Instant>,
}

impl Bandwidth {
    pub(crate) fn update(&mut self, bitrate: u32, now: Instant) {
        if bitrate < self.bitrate {
            self.limits_until = Some(now + CONGESTION_TIME);
        }
        self.bitrate = bitrate;
    }

    /// The bit/s for each of `videos`; `None` without a limit.
    pub(crate) fn share(&self, videos: usize, now: Instant) -> Option<u32> {
        let share = self.bitrate.checked_div(u32::try_from(videos).ok()?)?;
        (now < self.limits_until?).then_some(share.max(MIN_BITRATE))
    }
}

/// The parts of a compound packet that a connection acts on. The others are not parsed: some are far larger once they are
/// decoded. A malformed part ends the list.
pub(crate) fn used_packets(mut compound: Bytes) -> Vec<Box<dyn rtc::rtcp::Packet>> {
    let mut used = Vec::new();
    while let Some(&[first, kind, high, low]) = compound.first_chunk() {
        // The field counts words of 32 bits, minus one (RFC 3550 §6.4.1).
        let length = 4 * (usize::from(u16::from_be_bytes([high, low])) + 1);
        if length > compound.len() {
            break;
        }
        let mut part = compound.split_to(length);
        // Sender and receiver reports (RFC 3550 §12.1), NACK, and feedback on payloads (RFC 4585 §6.1).
        if matches!((kind, first & 0x1f), (200 | 201 | 206, _) | (205, 1)) {
            used.extend(rtc::rtcp::packet::unmarshal(&mut part).unwrap_or_default());
        }
    }
    used
}

/// The SSRCs for which keyframes are requested.
pub(crate) fn requested_pictures(packets: &[Box<dyn rtc::rtcp::Packet>]) -> Vec<u32> {
    let requests = packets.iter().filter(|packet| {
        let packet = packet.as_any();
        packet.is::<PictureLossIndication>() || packet.is::<FullIntraRequest>()
    });
    requests
        .flat_map(|packet| packet.destination_ssrc())
        .collect()
}

/// The reception reports in sender and receiver reports (RFC 3550 §6.4).
pub(crate) fn reception_reports(
    packets: &[Box<dyn rtc::rtcp::Packet>],
) -> impl Iterator<Item = &ReceptionReport> {
    let lists = packets.iter().filter_map(|packet| {
        let packet = packet.as_any();
        let of_sender = packet
            .downcast_ref::<SenderReport>()
            .map(|one| &one.reports);
        of_sender.or_else(|| Some(&packet.downcast_ref::<ReceiverReport>()?.reports))
    });
    lists.flatten()
}

/// The bit/s of a REMB message.
pub(crate) fn estimated_bitrate(packets: &[Box<dyn rtc::rtcp::Packet>]) -> Option<u32> {
    packets.iter().find_map(|packet| {
        let estimate: &ReceiverEstimatedMaximumBitrate = packet.as_any().downcast_ref()?;
        Some(estimate.bitrate as u32)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_used_parts_of_rtcp_are_parsed() {
        let goodbye = rtc::rtcp::goodbye::Goodbye::default();
        let parts = [Box::new(goodbye), Feedback::PictureLost.packet(7)];
        let compound = rtc::rtcp::packet::marshal(&parts).expect("valid").freeze();
        let used = used_packets(compound.clone());
        assert_eq!((used.len(), requested_pictures(&used)), (1, vec![7]));
        for length in 0..compound.len() {
            assert!(used_packets(compound.slice(..length)).is_empty());
        }
    }

    #[test]
    fn estimate_limits_videos_once_it_has_fallen() {
        let mut bandwidth = Bandwidth::default();
        let now = Instant::now();
        let shares = [400_000, 2_000_000, 1_000_000, 100_000, 1_200_000].map(|bitrate| {
            let packet = Feedback::Bitrate(Some(bitrate)).packet(1);
            bandwidth.update(estimated_bitrate(&[packet]).expect("REMB"), now);
            bandwidth.share(2, now)
        });
        assert_eq!(
            shares,
            [None, None, Some(500_000), Some(300_000), Some(600_000)]
        );
        assert_eq!(bandwidth.share(2, now + CONGESTION_TIME), None);
    }
}
