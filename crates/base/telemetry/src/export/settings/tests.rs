use super::*;

/// Reads words such as `OTEL_SDK_DISABLED=true`. `*` stands for `OTEL_EXPORTER_OTLP_`, and later words win.
fn read(words: &str) -> Result<Option<TraceExport>, VariableError> {
    let words = words.replace('*', "OTEL_EXPORTER_OTLP_");
    TraceExport::read(&|name| {
        let mut words = words.rsplit(' ');
        let value = words.find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
        value.map(str::to_owned)
    })
}

fn url_of(words: &str) -> Option<String> {
    let export = read(words).expect("valid")?;
    Some(export.url.to_string())
}

#[test]
fn export_is_off() {
    for words in [
        "",
        "*ENDPOINT=",
        "*PROTOCOL=unknown",
        "*ENDPOINT=http://a OTEL_SDK_DISABLED=TRUE",
        "*ENDPOINT=http://a OTEL_TRACES_EXPORTER=none",
    ] {
        assert_eq!(url_of(words), None, "{words}");
    }
}

#[test]
fn urls_of_grpc() {
    for (words, url) in [
        ("OTEL_TRACES_EXPORTER=otlp", "http://localhost:4317/"),
        ("*ENDPOINT=http://a OTEL_SDK_DISABLED=false", "http://a/"),
        ("*ENDPOINT=http://a *TRACES_ENDPOINT=http://b", "http://b/"),
        ("*ENDPOINT=[::1]:1 *INSECURE=true", "http://[::1]:1/"),
    ] {
        assert_eq!(url_of(words).as_deref(), Some(url), "{words}");
    }
}

#[test]
fn only_the_common_endpoint_gets_a_path() {
    for (words, url) in [
        (
            "OTEL_TRACES_EXPORTER=otlp",
            "http://localhost:4318/v1/traces",
        ),
        ("*ENDPOINT=http://a/otlp/", "http://a/otlp/v1/traces"),
        ("*TRACES_ENDPOINT=http://a/spans", "http://a/spans"),
    ] {
        let words = format!("*PROTOCOL=grpc *TRACES_PROTOCOL=http/protobuf {words}");
        assert_eq!(url_of(&words).as_deref(), Some(url), "{words}");
    }
}

#[test]
fn sampler_has_its_ratio() {
    let words = "*ENDPOINT=http://a OTEL_TRACES_SAMPLER=parentbased_traceidratio OTEL_TRACES_SAMPLER_ARG=0.25";
    let sampler = read(words).expect("valid").expect("on").sampler;
    assert_eq!(
        format!("{sampler:?}"),
        "ParentBased(TraceIdRatioBased(0.25))"
    );
}

#[test]
fn errors_name_variable_and_remedy() {
    for (words, expected) in [
        (
            "*ENDPOINT=ftp://a",
            "*ENDPOINT is \"ftp://a\": write http://",
        ),
        ("*ENDPOINT=http://a:99999", "*ENDPOINT is"),
        ("*ENDPOINT=a:4318 *PROTOCOL=http/protobuf", "*ENDPOINT is"),
        ("*ENDPOINT=http://me:hidden@a", "*ENDPOINT contains a user"),
        (
            "*PROTOCOL=http/json",
            "*PROTOCOL is \"http/json\": write one of grpc, http/protobuf",
        ),
        (
            "*TRACES_TIMEOUT=5s",
            "*TRACES_TIMEOUT is \"5s\": write a whole number",
        ),
        (
            "*COMPRESSION=zstd",
            "*COMPRESSION is \"zstd\": write one of gzip, none",
        ),
        ("*HEADERS=hidden", "*HEADERS has an entry that is not"),
        ("*HEADERS=key=hidden%0Aa", "*HEADERS has a character"),
        (
            "*ENDPOINT=a:1 *CERTIFICATE=/none",
            "*CERTIFICATE is \"/none\": No such file",
        ),
        (
            "*ENDPOINT=https://a *CERTIFICATE=/dev/null",
            "*CERTIFICATE is \"/dev/null\": the file has no certificate: name a",
        ),
        (
            "*ENDPOINT=https://a *CLIENT_KEY=key",
            "*CLIENT_KEY is \"key\": set *CLIENT_CERT",
        ),
        ("OTEL_SDK_DISABLED=1", "OTEL_SDK_DISABLED is \"1\""),
        ("OTEL_TRACES_EXPORTER=zipkin", "OTEL_TRACES_EXPORTER is"),
        ("OTEL_TRACES_SAMPLER=xray", "OTEL_TRACES_SAMPLER is"),
        (
            "OTEL_TRACES_SAMPLER=traceidratio OTEL_TRACES_SAMPLER_ARG=2",
            "OTEL_TRACES_SAMPLER_ARG is",
        ),
        (
            "OTEL_RESOURCE_ATTRIBUTES==a",
            "OTEL_RESOURCE_ATTRIBUTES has",
        ),
        ("OTEL_BSP_MAX_QUEUE_SIZE=0", "OTEL_BSP_MAX_QUEUE_SIZE is"),
    ] {
        let error = read(&format!("*ENDPOINT=http://a {words}")).err();
        let error = error.expect(words).to_string();
        let expected = expected.replace('*', "OTEL_EXPORTER_OTLP_");
        assert!(error.starts_with(&expected), "{words}: {error}");
        assert!(!error.contains("hidden"), "{error}");
    }
}
