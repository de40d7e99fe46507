//! Settings that are valid, but unsafe or unable to work. `config check`, the log and `tandem doctor` show them.

use std::net::IpAddr;

use tandem_control_plane::CallsWithoutTrunk;
use tandem_speech_api::openai;
use tandem_wire::admin::Finding;

use super::sections::{ReceiverUrl, Role};
use super::{Config, DEV_TWILIO_SECRET};

/// One captured token lets an attacker try shorter secrets offline. Most of those of `tandem dev` are shorter too.
const MIN_SECRET_LEN: usize = 16;

/// Returns each problem with its remedy.
#[must_use]
pub fn warnings(config: &Config) -> Vec<Finding> {
    let finding = |subject: &str, text| Finding {
        subject: subject.to_owned(),
        text,
    };
    let settings = [
        unreachable_sip(config),
        unreachable_rtp(config),
        unreachable_webrtc(config),
        unreachable_http(config),
        calls_without_trunk(config),
        floating_without_failover(config),
        advertised_floating_ip(config),
        retired_transcription_model(config),
    ]
    .into_iter()
    .flatten()
    .chain(retired_speech_models(config))
    .chain(unspecified_addresses(config))
    .chain(open_proxies(config));
    weak_secrets(config)
        .map(|text| finding("keys", text))
        .chain(settings.map(|text| finding("settings", text)))
        .collect()
}

fn is_weak(secret: &str) -> bool {
    secret.len() < MIN_SECRET_LEN || secret == DEV_TWILIO_SECRET
}

fn weak_secrets(config: &Config) -> impl Iterator<Item = String> {
    let http = &config.http;
    let is_local = http.listen.ip().is_loopback()
        && config.grpc.listen.ip().is_loopback()
        && http.trusted_proxies.is_empty()
        && http.public_url.is_none();
    config.api.keys.iter().chain(&config.api.videosdk_keys)
        .filter(move |(_, secret)| !is_local && is_weak(secret.reveal()))
        .map(|(key, _)| {
            format!(
                "the API key {key:?} has a well-known or short secret, and other hosts can reach the API: remove the \
                 key, or give it a secret from `openssl rand -hex 32`"
            )
        })
}

fn floating_without_failover(config: &Config) -> Option<String> {
    let ip = config.sip.floating_ips.first()?;
    (!config.failover.enabled).then(|| {
        format!("sip.floating_ips has {ip}, but its calls end when it moves: set failover.enabled")
    })
}

fn advertised_floating_ip(config: &Config) -> Option<String> {
    let sip = &config.sip;
    let ip = sip
        .advertised_ip
        .filter(|ip| sip.floating_ips.contains(ip))?;
    Some(format!(
        "sip.advertised_ip is the floating address {ip}, which only calls at that address use: remove the setting; behind \
         NAT, put the private address into sip.floating_ips, and {ip} into sip.floating_advertised_ips"
    ))
}

fn is_openai(url: Option<&ReceiverUrl>) -> bool {
    url.is_some_and(ReceiverUrl::is_openai)
}

fn retired_transcription_model(config: &Config) -> Option<String> {
    let section = &config.transcription;
    let model = section.model.as_ref()?;
    let date = openai::transcription_shutdown(model)?;
    is_openai(section.url.as_ref()).then(|| {
        format!(
            "transcription.model is {model:?}, which OpenAI has retired with effect from {date}: set it to {:?}, or remove it",
            openai::TRANSCRIPTION_MODEL
        )
    })
}

fn retired_speech_models(config: &Config) -> impl Iterator<Item = String> {
    let speech = &config.speech;
    let warning = move |section: &str, url: Option<&ReceiverUrl>, model: Option<&String>| {
        // A value that the section leaves out comes from `[speech]`.
        let [url_section, model_section] =
            [url.is_some(), model.is_some()].map(|is_own| if is_own { section } else { "speech" });
        is_openai(url.or(speech.url.as_ref())).then(|| {
            format!(
                "{model_section}.model is {:?}, but OpenAI has retired all models of its speech API with effect from {}, so \
                 callers hear the built-in voice: set {url_section}.url to another server, such as a self-hosted one \
                 (docs/applications/voices.md)",
                model.unwrap_or(&speech.model),
                openai::SPEECH_SHUTDOWN
            )
        })
    };
    let of_rows = speech
        .voices
        .iter()
        .enumerate()
        .filter(|(_, row)| row.url.is_some() || row.model.is_some())
        .filter_map(move |(number, row)| {
            warning(
                &format!("speech.voices[{number}]"),
                row.url.as_ref(),
                row.model.as_ref(),
            )
        });
    warning("speech", None, None).into_iter().chain(of_rows)
}

fn has_open_sip(config: &Config) -> bool {
    let sip = &config.sip;
    !sip.trusted_proxies.is_empty()
        || sip.listeners.iter().any(|listener| {
            !listener.address.ip().is_loopback() || listener.advertised_transport.is_some()
        })
        || sip
            .tls
            .iter()
            .flat_map(|tls| &tls.listen)
            .any(|address| !address.ip().is_loopback())
}

fn outside(ip: Option<IpAddr>) -> Option<IpAddr> {
    ip.filter(|ip| !ip.is_loopback())
}

fn unreachable_sip(config: &Config) -> Option<String> {
    let ip = outside(config.sip.advertised_ip.or(config.rtp.advertised_ip));
    let name = config
        .public
        .domain
        .as_ref()
        .or(config.sip.advertised_host.as_ref());
    let advertised = ip.map(|ip| ip.to_string()).or(name.cloned())?;
    (config.node.has_role(Role::Gateway) && !has_open_sip(config)).then(|| {
        format!(
            "the node advertises {advertised}, but SIP listens only on the loopback, which no carrier can reach: give \
             [[sip.listeners]] the address \"0.0.0.0:5060\""
        )
    })
}

/// Without an advertised address, RTP uses that of the call's SIP connection.
fn unreachable_rtp(config: &Config) -> Option<String> {
    let sip = &config.sip;
    let proxied = sip
        .listeners
        .iter()
        .filter(|listener| {
            listener.advertised_transport.is_some() || !sip.trusted_proxies.is_empty()
        })
        .find(|listener| listener.address.ip().is_loopback())?;
    sip.advertised_ip
        .or(config.rtp.advertised_ip)
        .is_none()
        .then(|| {
            format!(
                "calls through the proxy get the address {} for their audio: set sip.advertised_ip",
                proxied.address.ip()
            )
        })
}

fn unreachable_webrtc(config: &Config) -> Option<String> {
    let webrtc = &config.webrtc;
    if !config.node.has_role(Role::Rooms) || config.rooms.livekit.is_some() {
        return None;
    }
    if webrtc.listen.ip().is_loopback() {
        return outside(webrtc.advertised_ip).map(|ip| {
            format!("webrtc.advertised_ip is {ip}, but webrtc.listen is on the loopback: set it to \"0.0.0.0:7885\"")
        });
    }
    let ip = outside(config.sip.advertised_ip)?;
    (webrtc.advertised_ip.is_none() && config.public.domain.is_none() && webrtc.listen.ip() != ip).then(|| {
        format!(
            "sip.advertised_ip is {ip}, but browsers and agents get the socket's own address, which may be private: set \
             webrtc.advertised_ip too"
        )
    })
}

fn unreachable_http(config: &Config) -> Option<String> {
    let domain = config.public.domain.as_ref()?;
    (config.http.listen.ip().is_loopback() && config.http.trusted_proxies.is_empty()).then(|| {
        format!("the domain is {domain}, but http.listen is on the loopback: remove http.listen, or --bind")
    })
}

fn calls_without_trunk(config: &Config) -> Option<String> {
    let admits_all = matches!(
        config.sip.calls_without_trunk,
        CallsWithoutTrunk::Accept | CallsWithoutTrunk::Dev { admits_all: true }
    );
    (admits_all && has_open_sip(config)).then(|| {
        "sip.calls_without_trunk is true, so every scanner can call: remove it, and create inbound trunks".to_owned()
    })
}

fn unspecified_addresses(config: &Config) -> impl Iterator<Item = String> {
    [
        ("sip", config.sip.advertised_ip),
        ("rtp", config.rtp.advertised_ip),
        ("webrtc", config.webrtc.advertised_ip),
    ]
    .into_iter()
    .filter_map(|(section, ip)| {
        let ip = ip.filter(IpAddr::is_unspecified)?;
        Some(format!(
            "{section}.advertised_ip is {ip}, to which no peer can send: write the public address"
        ))
    })
}

fn open_proxies(config: &Config) -> impl Iterator<Item = String> {
    [("http", &config.http.trusted_proxies), ("sip", &config.sip.trusted_proxies)]
        .into_iter()
        .filter(|(_, proxies)| proxies.iter().any(|network| network.0.network().prefix_len() == 0))
        .map(|(section, _)| format!("{section}.trusted_proxies has every address, so any client can claim another's: list only the proxies"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::parse;

    fn texts(file: &str) -> Vec<String> {
        warnings(&parse(file).expect("no mistakes"))
            .into_iter()
            .map(|finding| finding.text)
            .collect()
    }

    #[test]
    fn each_problem_has_one_warning() {
        for (file, words) in [
            (
                "http.listen = '0.0.0.0:7880'\napi.keys.devkey = 'secret'",
                "well-known",
            ),
            (
                "http.listen = '0.0.0.0:7880'\napi.keys.twilio = 'secret00000000000000000000000000'",
                "well-known",
            ),
            (
                "sip.advertised_ip = '203.0.113.7'",
                "SIP listens only on the loopback",
            ),
            ("webrtc.advertised_ip = '203.0.113.7'", "webrtc.listen"),
            (
                "public.domain = 'a.example'\nhttp.listen = '127.0.0.1:7880'",
                "http.listen",
            ),
            (
                "public.domain = 'a.example'\nsip.calls_without_trunk = true",
                "scanner",
            ),
            (
                "public.domain = 'a.example'\nrtp.advertised_ip = '0.0.0.0'",
                "no peer can send",
            ),
            ("http.trusted_proxies = ['0.0.0.0/0']", "every address"),
            (
                "transcription = { url = 'https://api.openai.com/v1', model = 'whisper-1' }",
                "set it to \"gpt-transcribe\"",
            ),
            (
                "transcription = { url = 'https://eu.api.openai.com/v1', model = 'gpt-4o-mini-transcribe-2025-12-15' }",
                "2027-02-26",
            ),
            (
                "speech = { url = 'https://api.openai.com/v1', voices = [{ language = 'de', voice = 'x' }] }",
                "speech.model is \"tts-1\"",
            ),
            (
                "speech.voices = [{ language = 'de', voice = 'x', url = 'https://api.openai.com/v1' }]",
                "set speech.voices[0].url to another server",
            ),
            (
                "speech.voices = [{ language = 'de', voice = 'x', url = 'https://api.openai.com/v1', model = 'tts-1-hd' }]",
                "speech.voices[0].model is \"tts-1-hd\"",
            ),
        ] {
            let texts = texts(file);
            assert!(
                matches!(&texts[..], [text] if text.contains(words)),
                "{file}: {texts:?}"
            );
        }
    }

    #[test]
    fn sound_files_have_no_warning() {
        for file in [
            "",
            "api.keys.devkey = 'secret'",
            "transcription.url = 'https://api.openai.com/v1'",
            "transcription = { url = 'https://a.test/v1', model = 'whisper-1' }",
            "speech = { url = 'https://a.test/v1', model = 'tts-1' }",
            "public.domain = 'a.example'",
        ] {
            assert!(texts(file).is_empty(), "{file}");
        }
    }
}
