//! Without an exporter no span is created, whatever the log filter says.

use tandem_telemetry::{LogConfig, LogFormat, spans};
use tracing::Span;

#[test]
fn spans_are_disabled_without_exporter() {
    let config = LogConfig {
        filter: "trace".to_owned(),
        format: LogFormat::Text,
        export: None,
        node_id: 1,
    };
    let _logs = tandem_telemetry::init(&config).expect("the first logger");
    assert!(!tracing::info_span!("of another module").is_disabled());
    let call = spans::call(&Span::none(), "SCL_1", "inbound");
    assert!(call.is_disabled());
    assert!(spans::media(&call).is_disabled());
    assert!(spans::request("").is_disabled());
    assert_eq!(call.in_scope(spans::traceparent), None);
}
