//! URIs and binding for OPTIONS and REGISTER of an outbound trunk.

use std::time::Duration;

use tandem_control_plane::Vault;
use tandem_dispatch::destinations::destination_at;
use tandem_model::{OutboundTrunkSpec, ProjectId, Registration};
use tandem_sip_proto::digest::Login;
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Binding, HostName};

use crate::sip::next_hop::proxy;
use tandem_dispatch::parties::transport_parameter;

/// The Request-URI of OPTIONS to a trunk.
pub(crate) fn probe_uri(spec: &OutboundTrunkSpec) -> String {
    let transport = transport_parameter(spec.transport);
    match spec
        .options
        .as_ref()
        .map_or("", |options| &options.health_user)
    {
        "" => format!("sip:{}{transport}", spec.address),
        user => format!("sip:{user}@{}{transport}", spec.address),
    }
}

/// The registration settings of a trunk, if it has any.
pub(crate) fn registration(spec: &OutboundTrunkSpec) -> Option<&Registration> {
    spec.options.as_ref()?.registration.as_ref()
}

/// The destination of REGISTER: the outbound proxy, or else the registrar, which by default is the trunk's address.
pub(crate) fn registrar_at(spec: &OutboundTrunkSpec) -> Option<Destination> {
    let registrar = spec.registrar()?;
    proxy(spec).or_else(|| Some(destination_at(registrar, spec.transport)))
}

/// The binding to register: the user at the trunk's `from_host`, or at the registrar's host. `None` if the trunk has no
/// registration, or its password cannot be decrypted. `host` is this node's name in Via and Contact.
pub(crate) fn binding(
    spec: &OutboundTrunkSpec,
    project: ProjectId,
    vault: &Vault,
    host: HostName,
) -> Option<Binding> {
    let registration = registration(spec)?;
    let registrar = spec.registrar()?;
    let user = spec.registered_user()?;
    let domain = spec.from_domain()?;
    let password = spec
        .auth
        .password
        .as_ref()
        .map(|sealed| vault.open(sealed))
        .transpose()
        .inspect_err(|_| {
            tracing::error!("the password of a trunk that registers cannot be decrypted");
        });
    let expires = registration.expires.unwrap_or(Registration::USUAL_EXPIRES);
    Some(Binding {
        registrar: format!("sip:{registrar}"),
        record: format!("sip:{user}@{domain}"),
        user: user.to_owned(),
        // Two projects may register the same user, each at its own PBX.
        line: project.to_field(),
        expires_s: seconds(expires),
        login: password.ok()?.map(|password| Login {
            username: spec.auth.username.to_string(),
            password,
        }),
        host,
    })
}

fn seconds(time: Duration) -> u32 {
    u32::try_from(time.as_secs()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use tandem_model::{Auth, TrunkOptions};

    use super::*;

    #[test]
    fn registrar_and_address_of_record() {
        let vault = Vault::from_key([7; 32]);
        let spec =
            |address: &str, from_host: &str, registrar: &str, user: &str| OutboundTrunkSpec {
                address: address.into(),
                from_host: from_host.into(),
                auth: Auth {
                    username: "ann".into(),
                    password: Some(vault.seal("secret")),
                    realm: "".into(),
                },
                options: Some(Box::new(TrunkOptions {
                    registration: Some(Registration {
                        registrar: registrar.into(),
                        expires: None,
                        user: user.into(),
                    }),
                    ..TrunkOptions::default()
                })),
                ..OutboundTrunkSpec::default()
            };
        for (spec, registrar, record) in [
            (
                spec("sip.test:5070", "", "", ""),
                "sip:sip.test:5070",
                "sip:ann@sip.test",
            ),
            (
                spec("sip.test", "home.test", "", "bob"),
                "sip:sip.test",
                "sip:bob@home.test",
            ),
            (
                spec("sip.test", "", "reg.test:5080", ""),
                "sip:reg.test:5080",
                "sip:ann@reg.test",
            ),
            (
                spec("[2001:db8::1]:5070", "", "", ""),
                "sip:[2001:db8::1]:5070",
                "sip:ann@[2001:db8::1]",
            ),
        ] {
            let made = binding(&spec, ProjectId::DEFAULT, &vault, HostName::default())
                .expect("it registers");
            assert_eq!((&*made.registrar, &*made.record), (registrar, record));
            assert_eq!(made.expires_s, 3600);
            let login = made.login.expect("it has a password");
            assert_eq!((&*login.username, &*login.password), ("ann", "secret"));
        }
        let none = OutboundTrunkSpec::default();
        assert!(
            binding(&none, ProjectId::DEFAULT, &vault, HostName::default()).is_none()
                && registrar_at(&none).is_none()
        );
    }
}
