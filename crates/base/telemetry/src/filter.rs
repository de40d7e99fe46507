//! Decides which log lines are written.

use tracing_subscriber::filter::{LevelFilter, Targets};

/// The prefix of the targets of all our crates, and the target of the binary.
pub(crate) const OWN_TARGETS: &str = "tandem";
/// The most detailed level of a library that the filter does not name. Below it, libraries log each packet and frame,
/// with the addresses, header fields and keys in them.
const MAX_LIBRARY_LEVEL: LevelFilter = LevelFilter::INFO;

/// A part of a log filter that is neither a level nor a level for a target.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "`{0}` is not a level (off, error, warn, info, debug, trace) or target=level: write a filter such as \
     info,tandem_gateway=debug"
)]
pub struct InvalidDirective(String);

/// Parses a log filter. An empty one passes errors only.
///
/// A level without a target applies to libraries only up to [`MAX_LIBRARY_LEVEL`].
///
/// openraft is silent unless the filter names it. It logs each message to a far or absent member as a warning or an
/// error, whereas Tandem logs one line when a link changes its state.
pub(crate) fn targets(filter: &str) -> Result<Targets, InvalidDirective> {
    // `Targets` would read an empty directive as one that passes everything.
    let directives: Vec<&str> = filter
        .split(',')
        .map(str::trim)
        .filter(|one| !one.is_empty())
        .collect();
    if let Some(invalid) = directives.iter().find(|directive| !is_valid(directive)) {
        return Err(InvalidDirective((*invalid).to_owned()));
    }
    let mut targets = if directives.is_empty() {
        Targets::new().with_default(LevelFilter::ERROR)
    } else {
        directives
            .join(",")
            .parse()
            .map_err(|_| InvalidDirective(filter.to_owned()))?
    };
    if let Some(level) = targets.default_level() {
        targets =
            with_fallback(targets, OWN_TARGETS, level).with_default(level.min(MAX_LIBRARY_LEVEL));
    }
    Ok(with_fallback(targets, "openraft", LevelFilter::OFF))
}

/// Stricter than `Targets`, which takes any word for a target. A mistyped level would then turn off all lines, even errors.
fn is_valid(directive: &str) -> bool {
    let is_level = |text: &str| !text.is_empty() && text.parse::<LevelFilter>().is_ok();
    // A target is a path of Rust, so the name of a package with its hyphens matches nothing.
    let is_target = |text: &str| !text.is_empty() && !text.contains(['-', ' ']);
    match directive.split_once('=') {
        Some((target, level)) => is_target(target) && is_level(level),
        None => is_level(directive) || (directive.starts_with(OWN_TARGETS) && is_target(directive)),
    }
}

/// Sets the level of a target, unless the filter has done so.
fn with_fallback(targets: Targets, target: &str, level: LevelFilter) -> Targets {
    if targets.iter().any(|(named, _)| named == target) {
        return targets;
    }
    targets.with_target(target, level)
}

#[cfg(test)]
mod tests {
    use tracing::Level;

    use super::*;

    #[test]
    fn log_filters() {
        let table = [
            ("info", true, false),
            ("info,tandem_gateway=debug", true, true),
            (" warn , tandem_gateway=debug,", false, true),
            ("info,", true, false),
            ("", false, false),
            ("off", false, false),
        ];
        for (filter, api_info, gateway_debug) in table {
            let targets = targets(filter).expect(filter);
            let api = targets.would_enable("tandem_api::http", &Level::INFO);
            let gateway = targets.would_enable("tandem_gateway", &Level::DEBUG);
            assert_eq!((api, gateway), (api_info, gateway_debug), "{filter}");
        }
        assert!(targets("info=loud").is_err());
    }

    #[test]
    fn openraft_logs_only_if_named() {
        for (filter, is_enabled) in [("debug", false), ("", false), ("info,openraft=warn", true)] {
            let targets = targets(filter).expect(filter);
            assert_eq!(
                targets.would_enable("openraft::core", &Level::ERROR),
                is_enabled,
                "{filter}"
            );
        }
    }

    #[test]
    fn libraries_log_details_only_if_named() {
        let table = [
            ("debug", "tandem", true),
            ("debug", "tandem_rooms::hosted_room", true),
            ("trace", "h2::codec", false),
            ("debug,h2=debug", "h2::codec", true),
            ("debug,tandem=info", "tandem_rooms", false),
            ("debug,tandem_rooms=info", "tandem_rooms", false),
            ("tandem_rooms", "tandem_rooms", true),
        ];
        for (filter, target, is_enabled) in table {
            let targets = targets(filter).expect(filter);
            assert_eq!(
                targets.would_enable(target, &Level::DEBUG),
                is_enabled,
                "{filter}: {target}"
            );
        }
        assert!(
            targets("debug")
                .expect("valid")
                .would_enable("h2", &Level::INFO)
        );
        assert!(
            !targets("error")
                .expect("valid")
                .would_enable("h2", &Level::WARN)
        );
    }

    #[test]
    fn mistakes_are_named() {
        for directive in [
            "degub",
            "tandem_gateway=loud",
            "tandem-gateway=debug",
            "=debug",
            "h2=",
            "a=b=c",
        ] {
            let error = targets(&format!("info,{directive}")).expect_err(directive);
            assert_eq!(error, InvalidDirective(directive.to_owned()));
        }
    }
}
