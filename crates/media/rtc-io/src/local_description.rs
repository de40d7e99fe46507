use std::fmt::{self, Formatter};
use std::net::IpAddr;
use std::sync::LazyLock;

use tandem_rtp_proto::sdp::IceCredentials;

use crate::description::{AnswerOptions, Content, Section};
use crate::media::{Media, MediaKind};
use crate::sctp::MAX_MESSAGE_LEN;
use crate::subscription::Subscription;

/// The priorities of a host's candidates (RFC 8445 §5.1.2.1). Clients prefer UDP (RFC 6544 §4.2).
const UDP_PRIORITY: u32 = 2_130_706_431;
const TCP_PRIORITY: u32 = 1_671_430_143;
/// One step of the local preference within a priority.
const PREFERENCE_STEP: u32 = 1 << 8;

static FINGERPRINT: LazyLock<String> =
    LazyLock::new(|| tandem_rtp_io::dtls_fingerprint().to_string());

/// The addresses at which a client reaches this node.
#[derive(Clone, Copy)]
pub(crate) struct Candidates {
    pub(crate) ip: IpAddr,
    /// A second address, for a client in the node's own network.
    pub(crate) private_ip: Option<IpAddr>,
    pub(crate) udp_port: u16,
    pub(crate) tcp_port: u16,
}

/// Our offer or answer, which [`fmt::Display`] writes (RFC 8829 §5.2, §5.3).
pub(crate) struct LocalDescription<'a> {
    pub(crate) session_id: u32,
    pub(crate) version: u64,
    pub(crate) candidates: Candidates,
    pub(crate) ice: &'a IceCredentials,
    /// The value of `a=setup`.
    pub(crate) setup: &'static str,
    pub(crate) options: AnswerOptions,
    pub(crate) sections: &'a [Section],
    pub(crate) subscriptions: &'a [Subscription],
}

impl fmt::Display for LocalDescription<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let id = self.session_id;
        let version = self.version;
        let fingerprint = &*FINGERPRINT;
        write!(
            f,
            "v=0\r\no=- {id} {version} IN IP4 0.0.0.0\r\ns=-\r\nt=0 0\r\na=ice-lite\r\na=msid-semantic:WMS *\r\n\
             a=fingerprint:{fingerprint}\r\na=group:BUNDLE"
        )?;
        let accepted = || {
            self.sections
                .iter()
                .filter(|section| section.content != Content::Declined)
        };
        accepted().try_for_each(|section| write!(f, " {}", section.mid))?;
        f.write_str("\r\n")?;
        if self.options.allows_mixed_extensions {
            f.write_str("a=extmap-allow-mixed\r\n")?;
        }
        let first = accepted().next().map(|section| &section.mid);
        for section in self.sections {
            self.write_section(f, section)?;
            // All sections are bundled on the transport of the first accepted one.
            if Some(&section.mid) == first {
                self.write_candidates(f)?;
            }
        }
        Ok(())
    }
}

impl LocalDescription<'_> {
    fn write_section(&self, f: &mut Formatter<'_>, section: &Section) -> fmt::Result {
        let Section {
            mid,
            name,
            profile,
            format,
            content,
            ..
        } = section;
        // Port 0 declines a section (RFC 3264 §6). Port 9 is a placeholder, because ICE finds the real one (RFC 8829
        // §5.2.1).
        let port = if *content == Content::Declined { 0 } else { 9 };
        write!(f, "m={name} {port} {profile} {format}")?;
        for codec in section
            .media()
            .iter()
            .flat_map(|one| one.phone_codecs.iter())
        {
            write!(f, " {}", codec.payload_type())?;
        }
        f.write_str("\r\nc=IN IP4 0.0.0.0\r\n")?;
        if !mid.is_empty() {
            write!(f, "a=mid:{mid}\r\n")?;
        }
        match content {
            Content::Declined => return Ok(()),
            Content::Data => write!(
                f,
                "a=sctp-port:5000\r\na=max-message-size:{MAX_MESSAGE_LEN}\r\n"
            )?,
            Content::Media(media) => {
                write_codec(f, media, self.options)?;
                write_layers(f, media)?;
                self.write_direction(f, mid, media)?;
            }
        }
        let (IceCredentials { ufrag, password }, setup) = (self.ice, self.setup);
        write!(
            f,
            "a=setup:{setup}\r\na=ice-ufrag:{ufrag}\r\na=ice-pwd:{password}\r\n"
        )
    }

    /// A section without a track does not send. Otherwise browsers would report a track without a name.
    fn write_direction(&self, f: &mut Formatter<'_>, mid: &str, media: &Media) -> fmt::Result {
        let sent = self.subscriptions.iter().find_map(|subscription| {
            Some((
                subscription,
                subscription.sent.as_ref().filter(|sent| sent.mid == mid)?,
            ))
        });
        f.write_str(match (sent.is_some(), media.sends) {
            (true, true) => "a=sendrecv\r\n",
            (true, false) => "a=sendonly\r\n",
            (false, true) => "a=recvonly\r\n",
            (false, false) => "a=inactive\r\n",
        })?;
        let Some((
            Subscription {
                publisher, track, ..
            },
            sent,
        )) = sent
        else {
            return Ok(());
        };
        // LiveKit's clients find the publisher in the name of the stream.
        let ssrc = sent.ssrc;
        let msid = format_args!("{publisher}|{track} {track}");
        write!(
            f,
            "a=msid:{msid}\r\na=ssrc:{ssrc} cname:{publisher}\r\na=ssrc:{ssrc} msid:{msid}\r\n"
        )
    }

    fn write_candidates(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Candidates {
            ip,
            private_ip,
            udp_port,
            tcp_port,
        } = self.candidates;
        for (rank, ip) in (0..).zip(private_ip.into_iter().chain([ip])) {
            let [udp_foundation, tcp_foundation] = [1, 2].map(|first| first + 2 * rank);
            let [udp_priority, tcp_priority] =
                [UDP_PRIORITY, TCP_PRIORITY].map(|first| first - rank * PREFERENCE_STEP);
            write!(
                f,
                "a=candidate:{udp_foundation} 1 udp {udp_priority} {ip} {udp_port} typ host\r\n\
                 a=candidate:{tcp_foundation} 1 tcp {tcp_priority} {ip} {tcp_port} typ host tcptype passive\r\n"
            )?;
        }
        f.write_str("a=end-of-candidates\r\n")
    }
}

fn write_codec(f: &mut Formatter<'_>, media: &Media, options: AnswerOptions) -> fmt::Result {
    let codec = media.kind.codec();
    let format = media.payload_type;
    write!(f, "a=rtpmap:{format} {}/{}", codec.name, codec.clock_rate)?;
    if codec.channels > 0 {
        write!(f, "/{}", codec.channels)?;
    }
    f.write_str("\r\na=rtcp-mux\r\n")?;
    if media.has_reduced_rtcp {
        f.write_str("a=rtcp-rsize\r\n")?;
    }
    if media.kind == MediaKind::Audio {
        // In all sections alike, because bundled sections must agree on their payload types (RFC 9143 §9.1.1).
        write!(f, "a=fmtp:{format} {}", codec.parameters)?;
        if options.opus.uses_dtx {
            f.write_str(";usedtx=1")?;
        }
        if let Some(hertz) = options.opus.max_playback_rate {
            write!(f, ";maxplaybackrate={hertz}")?;
        }
        f.write_str("\r\n")?;
    }
    for codec in media.phone_codecs.iter() {
        let number = codec.payload_type();
        write!(
            f,
            "a=rtpmap:{number} {}/{}\r\n",
            codec.name(),
            codec.clock()
        )?;
    }
    for feedback in &media.feedback {
        write!(f, "a=rtcp-fb:{format} {feedback}\r\n")?;
    }
    media
        .extensions
        .iter()
        .try_for_each(|(number, uri)| write!(f, "a=extmap:{number} {uri}\r\n"))
}

/// Pauses all layers of a simulcast video but the largest (RFC 8853 §5.1), because only one is forwarded.
fn write_layers(f: &mut Formatter<'_>, media: &Media) -> fmt::Result {
    let Some(largest) = media.largest_layer().filter(|_| media.sends) else {
        return Ok(());
    };
    let mut states = Vec::new();
    for layer in &media.layers {
        write!(f, "a=rid:{layer} recv\r\n")?;
        states.push(format!(
            "{}{layer}",
            if layer == largest { "" } else { "~" }
        ));
    }
    write!(f, "a=simulcast:recv {}\r\n", states.join(";"))
}
