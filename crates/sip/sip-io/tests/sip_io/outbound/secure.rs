//! Outbound calls over TLS: accepted certificates, reused connections, and errors.

use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::Arc;
use std::thread::JoinHandle;

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    SanType, date_time_ymd,
};
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::server::WebPkiClientVerifier;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{
    RootCertStore, ServerConfig, ServerConnection, StreamOwned, SupportedProtocolVersion,
};
use tandem_sip_io::{CertFiles, Tls, TlsFiles};
use tandem_sip_proto::{Failure, Invitation, TlsFailure, Transport, UacPolicy};
use tandem_test_kit::TIMEOUT;

use crate::outbound::peer::{over_stream, over_stream_until, over_udp};
use crate::outbound::uac::{Report, UacCommand, UacHandle, invitation};

const NAME: &str = "sip.example.com";

/// A certificate authority, and a folder with the files of a node that trusts it.
struct Authority {
    folder: tempfile::TempDir,
    issuer: Issuer<'static, KeyPair>,
    der: rustls::pki_types::CertificateDer<'static>,
}

/// A certificate and its key, in PEM.
type Identity = (String, String);

impl Authority {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let mut params = CertificateParams::new(Vec::new()).expect("no names");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().expect("a key");
        let cert = params.self_signed(&key).expect("a certificate");
        std::fs::write(folder.path().join("ca.pem"), cert.pem()).expect("written");
        let authority = Self {
            folder,
            der: cert.der().clone(),
            issuer: Issuer::new(params, key),
        };
        let own = authority.identity(&[dns("node.example.com")]);
        std::fs::write(authority.file("cert.pem"), own.0).expect("written");
        std::fs::write(authority.file("key.pem"), own.1).expect("written");
        authority
    }

    fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn identity(&self, names: &[SanType]) -> Identity {
        let mut params = CertificateParams::new(Vec::new()).expect("no names");
        params.subject_alt_names = names.to_vec();
        self.sign(&params)
    }

    fn sign(&self, params: &CertificateParams) -> Identity {
        let key = KeyPair::generate().expect("a key");
        let cert = params.signed_by(&key, &self.issuer).expect("signed");
        (cert.pem(), key.serialize_pem())
    }

    fn write(&self, name: &str, text: &str) -> PathBuf {
        std::fs::write(self.file(name), text).expect("written");
        self.file(name)
    }

    fn files(&self) -> TlsFiles {
        TlsFiles {
            cert: self.file("cert.pem"),
            key: self.file("key.pem"),
            ca: Some(self.file("ca.pem")),
            ..TlsFiles::default()
        }
    }

    fn tls(&self) -> Tls {
        Tls::load(self.files()).expect("they fit each other")
    }

    fn caller(&self) -> UacHandle {
        UacHandle::over(&[Transport::Udp, Transport::Tls], Some(self.tls()))
    }

    fn roots(&self) -> Arc<RootCertStore> {
        let mut roots = RootCertStore::empty();
        roots.add(self.der.clone()).expect("an authority");
        Arc::new(roots)
    }
}

fn dns(name: &str) -> SanType {
    SanType::DnsName(name.try_into().expect("a name"))
}

fn uri(text: &str) -> SanType {
    SanType::URI(text.try_into().expect("a URI"))
}

/// A server with this certificate. With `clients`, it requires client certificates from these authorities.
fn server(identity: &Identity, clients: Option<Arc<RootCertStore>>) -> Arc<ServerConfig> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let chain = rustls::pki_types::CertificateDer::pem_slice_iter(identity.0.as_bytes());
    let chain = chain.collect::<Result<_, _>>().expect("a chain");
    let key = PrivateKeyDer::from_pem_slice(identity.1.as_bytes()).expect("a key");
    let builder = ServerConfig::builder_with_provider(Arc::clone(&provider))
        .with_safe_default_protocol_versions()
        .expect("versions");
    let builder = match clients {
        None => builder.with_no_client_auth(),
        Some(roots) => {
            let verifier = WebPkiClientVerifier::builder_with_provider(roots, provider).build();
            builder.with_client_cert_verifier(verifier.expect("a verifier"))
        }
    };
    Arc::new(builder.with_single_cert(chain, key).expect("a pair"))
}

/// Accepts one connection.
fn accept(
    listener: &TcpListener,
    config: &Arc<ServerConfig>,
) -> StreamOwned<ServerConnection, TcpStream> {
    let (stream, _) = listener.accept().expect("a connection comes");
    stream.set_read_timeout(Some(TIMEOUT)).expect("set");
    let tls = ServerConnection::new(Arc::clone(config)).expect("a server");
    StreamOwned::new(tls, stream)
}

/// Answers `calls` calls over one TLS connection. Returns their requests.
fn callee(
    identity: &Identity,
    calls: usize,
    clients: Option<Arc<RootCertStore>>,
) -> (SocketAddr, JoinHandle<Vec<String>>) {
    let config = server(identity, clients);
    let listener = TcpListener::bind("127.0.0.1:0").expect("bound");
    let local = listener.local_addr().expect("an address");
    let thread = std::thread::spawn(move || {
        let mut stream = accept(&listener, &config);
        (0..calls)
            .flat_map(|_| over_stream(&mut stream, 200, local))
            .collect()
    });
    (local, thread)
}

fn hang_up(caller: &UacHandle) {
    assert_eq!(caller.outcome(), Report::Answered(Transport::Tls));
    caller.send(UacCommand::HangUp);
    assert_eq!(caller.outcome(), Report::Ended(200));
}

#[test]
fn calls_share_a_connection() {
    let authority = Authority::new();
    let caller = authority.caller();
    let (peer, requests) = callee(&authority.identity(&[dns(NAME)]), 2, None);
    let target = caller.flow_to(Transport::Tls, peer, NAME);
    caller.call(vec![target]);
    hang_up(&caller);
    let secure = Invitation {
        uri: format!("sips:service@{NAME}").into_bytes(),
        ..invitation(0)
    };
    caller.call_with(secure, UacPolicy::default(), vec![target]);
    hang_up(&caller);
    let requests = requests.join().expect("both calls used one connection");
    let local = target.local;
    for (request, contact) in [
        (
            &requests[0],
            format!("Contact: <sip:{local};transport=tls>"),
        ),
        (&requests[3], format!("Contact: <sips:{local}>")),
    ] {
        assert!(
            request.contains(&format!("SIP/2.0/TLS {local};")),
            "{request}"
        );
        assert!(request.contains(&contact), "{request}");
    }
    // All requests have the listener's port: peers cannot connect to the connection's own port.
    let names_listener = |request: &String| request.contains(&format!("Via: SIP/2.0/TLS {local};"));
    assert!(requests.iter().all(names_listener), "{requests:?}");
    caller.end();
}

#[test]
fn certificate_names() {
    let authority = Authority::new();
    let stranger = Authority::new();
    let loopback = SanType::IpAddress([127, 0, 0, 1].into());
    let taken: [(&str, &[SanType]); 5] = [
        (NAME, &[dns("other.example.com"), dns(NAME)]),
        (NAME, &[dns("*.example.com")]),
        (NAME, &[uri("sip:sip.EXAMPLE.com")]),
        // A URI with a user does not count as a domain (RFC 5922 §7.1).
        (NAME, &[dns(NAME), uri("sip:carol@other.example.com")]),
        ("127.0.0.1", &[loopback]),
    ];
    for (name, names) in taken {
        let caller = authority.caller();
        let (peer, requests) = callee(&authority.identity(names), 1, None);
        caller.call(vec![caller.flow_to(Transport::Tls, peer, name)]);
        hang_up(&caller);
        requests.join().expect("it was called");
        caller.end();
    }
    let wrong_name = TlsFailure::WrongName;
    let refused: [(&Authority, &[SanType], TlsFailure); 4] = [
        (&authority, &[dns("other.example.com")], wrong_name),
        (
            &authority,
            &[dns("*.example.org"), dns("example.com")],
            wrong_name,
        ),
        (
            &authority,
            &[dns(NAME), uri("sip:other.example.com")],
            wrong_name,
        ),
        (&stranger, &[dns(NAME)], TlsFailure::UnknownCa),
    ];
    for (signer, names, cause) in refused {
        let caller = authority.caller();
        let (peer, requests) = callee(&signer.identity(names), 1, None);
        caller.call(vec![caller.flow_to(Transport::Tls, peer, NAME)]);
        let outcome = caller.outcome();
        assert_eq!(outcome, failed(cause), "{names:?}");
        assert!(requests.join().is_err(), "no request: {names:?}");
        caller.end();
    }
}

fn failed(cause: TlsFailure) -> Report {
    Report::Failed(Failure::Tls(cause))
}

/// The outcome of a call to a busy server with this name.
fn call_busy(files: TlsFiles, config: Arc<ServerConfig>, name: &str) -> Report {
    let caller = UacHandle::over(&[Transport::Tls], Some(Tls::load(files).expect("loaded")));
    let listener = TcpListener::bind("127.0.0.1:0").expect("bound");
    let local = listener.local_addr().expect("an address");
    let server = std::thread::spawn(move || {
        let mut stream = accept(&listener, &config);
        if stream.conn.complete_io(&mut stream.sock).is_ok() {
            over_stream(&mut stream, 486, local);
        }
        // An early close would reset the connection, and the caller might not read the alert.
        stream
    });
    caller.call(vec![caller.flow_to(Transport::Tls, local, name)]);
    let outcome = caller.outcome();
    server.join().expect("it ends");
    caller.end();
    outcome
}

/// A server that signs its handshake with this key, even if its certificate has another.
fn server_with(
    version: &'static SupportedProtocolVersion,
    identity: &Identity,
) -> Arc<ServerConfig> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let cert = rustls::pki_types::CertificateDer::from_pem_slice(identity.0.as_bytes());
    let key = PrivateKeyDer::from_pem_slice(identity.1.as_bytes()).expect("a key");
    let key = provider.key_provider.load_private_key(key).expect("usable");
    let certified = CertifiedKey::new(vec![cert.expect("a certificate")], key);
    let config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[version])
        .expect("a version")
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(certified)));
    Arc::new(config)
}

fn params(change: impl FnOnce(&mut CertificateParams)) -> CertificateParams {
    let mut params = CertificateParams::new([NAME.to_owned()]).expect("a name");
    change(&mut params);
    params
}

/// Marked as a CA, as by `openssl req -x509`.
fn self_signed(change: fn(&mut CertificateParams)) -> Identity {
    let mut params = params(change);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate().expect("a key");
    let cert = params.self_signed(&key).expect("signed");
    (cert.pem(), key.serialize_pem())
}

fn expire(params: &mut CertificateParams) {
    params.not_after = date_time_ymd(2020, 1, 1);
}

fn postdate(params: &mut CertificateParams) {
    params.not_before = date_time_ymd(2200, 1, 1);
}

#[test]
fn pinned_certificate_counts_for_its_names_while_it_is_valid() {
    let authority = Authority::new();
    let plain = self_signed(|_| {});
    let common_name = self_signed(|params| {
        params.subject_alt_names.clear();
        params.distinguished_name.push(DnType::CommonName, NAME);
    });
    let several = self_signed(|params| {
        let address = SanType::IpAddress([127, 0, 0, 1].into());
        params.subject_alt_names = vec![dns("*.example.com"), address];
    });
    let other_key = (plain.0.clone(), several.1.clone());
    for version in [&TLS12, &TLS13] {
        for (identity, name, outcome) in [
            (&plain, NAME, Report::Refused(486)),
            (&common_name, NAME, Report::Refused(486)),
            (&several, NAME, Report::Refused(486)),
            (&several, "127.0.0.1", Report::Refused(486)),
            (&several, "a.b.example.com", failed(TlsFailure::WrongName)),
            (&plain, "other.example.com", failed(TlsFailure::WrongName)),
            (&self_signed(expire), NAME, failed(TlsFailure::Expired)),
            (
                &self_signed(postdate),
                NAME,
                failed(TlsFailure::NotYetValid),
            ),
            (&other_key, NAME, failed(TlsFailure::BadCertificate)),
        ] {
            let files = TlsFiles {
                ca: Some(authority.write("pinned.pem", &identity.0)),
                ..authority.files()
            };
            let server = server_with(version, identity);
            assert_eq!(call_busy(files, server, name), outcome, "{version:?}");
        }
    }
}

#[test]
fn pinned_server_certificate_signs_no_others() {
    let authority = Authority::new();
    let ca = || IsCa::Ca(BasicConstraints::Unconstrained);
    // The last two columns say whether it signs in `ca` and in `extra_ca`.
    for (is_ca, san, common_name, has_cert_sign, signs) in [
        (
            IsCa::ExplicitNoCa,
            "pbx.example",
            "pbx",
            false,
            [false, false],
        ),
        (ca(), "pbx.example", "pbx", false, [false, false]),
        (ca(), "192.0.2.1", "pbx", false, [false, false]),
        (ca(), "", "pbx.example", false, [true, false]),
        (ca(), "", "*.pbx.example", false, [true, false]),
        (ca(), "", "2001:db8::1", false, [true, false]),
        (IsCa::NoCa, "", "192.0.2.1", false, [true, false]),
        (IsCa::ExplicitNoCa, "", "root", false, [true, false]),
        (ca(), "", "root", false, [true, true]),
        (ca(), "", "Example Inc. CA", false, [true, true]),
        (ca(), "ca.example", "ca.example", true, [true, true]),
    ] {
        let names = Vec::from_iter((!san.is_empty()).then(|| san.to_owned()));
        let mut params = CertificateParams::new(names).expect("names");
        params.is_ca = is_ca;
        params
            .distinguished_name
            .push(DnType::CommonName, common_name);
        params
            .key_usages
            .extend(has_cert_sign.then_some(rcgen::KeyUsagePurpose::KeyCertSign));
        let key = KeyPair::generate().expect("a key");
        let pinned = params.self_signed(&key).expect("signed").pem();
        let file = Some(authority.write("pinned.pem", &pinned));
        let signer = Authority {
            issuer: Issuer::new(params, key),
            ..Authority::new()
        };
        let settings = [(file.clone(), None), (None, file)];
        for ((ca, extra_ca), signs) in settings.into_iter().zip(signs) {
            let files = TlsFiles {
                ca,
                extra_ca,
                ..authority.files()
            };
            let outcome = if signs {
                Report::Refused(486)
            } else {
                failed(TlsFailure::UnknownCa)
            };
            let server = server(&signer.identity(&[dns(NAME)]), None);
            assert_eq!(
                call_busy(files, server, NAME),
                outcome,
                "{san} {common_name}"
            );
        }
    }
}

#[test]
fn extra_ca_adds_to_the_others() {
    let [first, extra] = [(); 2].map(|()| Authority::new());
    for (ca, signer) in [
        (first.files().ca, &first),
        (first.files().ca, &extra),
        (None, &extra),
    ] {
        let files = TlsFiles {
            ca,
            extra_ca: extra.files().ca,
            ..first.files()
        };
        let server = server(&signer.identity(&[dns(NAME)]), None);
        assert_eq!(call_busy(files, server, NAME), Report::Refused(486));
    }
}

#[test]
fn faults_of_certificates_are_named() {
    let authority = Authority::new();
    let for_clients = params(|params| {
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    });
    for (identity, cause) in [
        (authority.sign(&params(expire)), TlsFailure::Expired),
        (authority.sign(&params(postdate)), TlsFailure::NotYetValid),
        (authority.sign(&for_clients), TlsFailure::BadCertificate),
        (self_signed(|_| {}), TlsFailure::UnknownCa),
    ] {
        let outcome = call_busy(authority.files(), server(&identity, None), NAME);
        assert_eq!(outcome, failed(cause));
    }
}

#[test]
fn certificate_only_for_servers_is_not_shown() {
    let authority = Authority::new();
    let client = authority.identity(&[dns("node.example.com")]);
    let for_servers = authority.sign(&params(|params| {
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    }));
    authority.write("cert.pem", &for_servers.0);
    authority.write("key.pem", &for_servers.1);

    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let verifier =
        WebPkiClientVerifier::builder_with_provider(authority.roots(), Arc::clone(&provider))
            .allow_unauthenticated()
            .build();
    let requiring = server(&for_servers, Some(authority.roots()));
    let requesting = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_client_cert_verifier(verifier.expect("a verifier"))
        .with_cert_resolver(Arc::clone(&requiring.cert_resolver));
    let outcome = call_busy(authority.files(), Arc::new(requesting), NAME);
    assert_eq!(outcome, Report::Refused(486));
    let outcome = call_busy(authority.files(), Arc::clone(&requiring), NAME);
    assert_eq!(outcome, failed(TlsFailure::ClientRejected));

    let named = TlsFiles {
        client: Some(CertFiles {
            cert: authority.write("client.pem", &client.0),
            key: authority.write("client.key", &client.1),
        }),
        ..authority.files()
    };
    assert_eq!(call_busy(named, requiring, NAME), Report::Refused(486));
}

#[test]
fn connection_for_each_name() {
    let authority = Authority::new();
    let caller = authority.caller();
    let (peer, requests) = callee(&authority.identity(&[dns(NAME)]), 1, None);
    caller.call(vec![caller.flow_to(Transport::Tls, peer, NAME)]);
    assert_eq!(caller.outcome(), Report::Answered(Transport::Tls));
    // The open connection has another name, and the callee does not accept a second one.
    let other = caller.flow_to(Transport::Tls, peer, "other.example.com");
    caller.call(vec![other]);
    assert!(matches!(caller.outcome(), Report::Failed(_)));
    caller.send(UacCommand::HangUp);
    assert_eq!(caller.outcome(), Report::Ended(200));
    requests.join().expect("it was called once");
    caller.end();
}

#[test]
fn failover_after_tls_errors() {
    let authority = Authority::new();
    let caller = authority.caller();
    let plain = TcpListener::bind("127.0.0.1:0").expect("bound");
    let address = plain.local_addr().expect("an address");
    let plain = std::thread::spawn(move || {
        let (mut stream, _) = plain.accept().expect("a connection comes");
        std::io::Write::write_all(&mut stream, b"SIP/2.0 400 What\r\n\r\n").expect("sent");
        // Read until the caller closes the connection.
        let _ = std::io::copy(&mut stream, &mut std::io::sink());
    });
    let (stranger, _) = callee(&Authority::new().identity(&[dns(NAME)]), 1, None);
    let (busy, requests) = over_udp(486);
    caller.call(vec![
        caller.flow_to(Transport::Tls, address, NAME),
        caller.flow_to(Transport::Tls, stranger, NAME),
        caller.flow(Transport::Udp, busy),
    ]);
    assert_eq!(caller.outcome(), Report::Refused(486));
    plain.join().expect("it ends");
    requests.join().expect("it was called");
    caller.end();
}

#[test]
fn client_certificate() {
    let authority = Authority::new();
    let identity = authority.identity(&[dns(NAME)]);
    let caller = authority.caller();
    let (peer, requests) = callee(&identity, 1, Some(authority.roots()));
    caller.call(vec![caller.flow_to(Transport::Tls, peer, NAME)]);
    hang_up(&caller);
    requests.join().expect("it was called");
    let (peer, _) = callee(&identity, 1, Some(Authority::new().roots()));
    caller.call(vec![caller.flow_to(Transport::Tls, peer, NAME)]);
    assert!(matches!(
        caller.outcome(),
        Report::Failed(Failure::Tls(TlsFailure::ClientRejected) | Failure::Unreachable)
    ));
    caller.end();
}

#[test]
fn reloaded_authorities() {
    let old = Authority::new();
    let new = Authority::new();
    let tls = old.tls();
    let caller = UacHandle::over(&[Transport::Tls], Some(tls.clone()));
    let identity = new.identity(&[dns(NAME)]);
    let (peer, _) = callee(&identity, 1, None);
    caller.call(vec![caller.flow_to(Transport::Tls, peer, NAME)]);
    assert_eq!(caller.outcome(), failed(TlsFailure::UnknownCa));
    std::fs::copy(new.file("ca.pem"), old.file("ca.pem")).expect("copied");
    tls.reload().expect("reloaded");
    let (peer, requests) = callee(&identity, 1, None);
    caller.call(vec![caller.flow_to(Transport::Tls, peer, NAME)]);
    hang_up(&caller);
    requests.join().expect("it was called");
    std::fs::write(old.file("ca.pem"), "nothing").expect("written");
    let error = tls.reload().expect_err("no certificate is in it");
    assert!(error.to_string().contains("ca.pem"), "{error}");
    caller.end();
}

#[test]
fn silent_handshake_times_out() {
    let authority = Authority::new();
    let caller = authority.caller();
    let silent = TcpListener::bind("127.0.0.1:0").expect("bound");
    let address = silent.local_addr().expect("an address");
    caller.call(vec![caller.flow_to(Transport::Tls, address, NAME)]);
    assert_eq!(caller.outcome(), failed(TlsFailure::NoResponse));
    caller.end();
}

#[test]
fn reconnection_during_a_call() {
    let authority = Authority::new();
    let caller = authority.caller();
    let config = server(&authority.identity(&[dns(NAME)]), None);
    let listener = TcpListener::bind("127.0.0.1:0").expect("bound");
    let local = listener.local_addr().expect("an address");
    let (close, is_seen) = crossbeam_channel::bounded(1);
    let callee = std::thread::spawn(move || {
        let mut first = accept(&listener, &config);
        over_stream_until(&mut first, 200, local, |text| text.starts_with("ACK"));
        is_seen.recv_timeout(TIMEOUT).expect("the test continues");
        drop(first);
        over_stream(&mut accept(&listener, &config), 200, local)
    });
    caller.call(vec![caller.flow_to(Transport::Tls, local, NAME)]);
    assert_eq!(caller.outcome(), Report::Answered(Transport::Tls));
    caller.await_connections(1);
    close.send(()).expect("the callee listens");
    caller.await_connections(0);
    caller.send(UacCommand::HangUp);
    assert_eq!(caller.outcome(), Report::Ended(200));
    let requests = callee.join().expect("all requests");
    assert!(requests[0].starts_with("BYE"), "{requests:?}");
    caller.end();
}
