//! Reads the request `AddStream`. A *media stream* connects the audio of a call or a room to a bot over a WebSocket.

use tandem_api_base::ApiError;
use tandem_model::{SocketUrl, StreamFormat, StreamSides, StreamSpec, WebhookUrl};
use tandem_wire::admin::AddStreamRequest;

/// The most parameters of a stream, and the most bytes of all their names and values. The streams of a call are saved
/// as one TwiML document, whose size is limited.
const MAX_PARAMETERS: usize = 32;
const MAX_PARAMETERS_LEN: usize = 4 << 10;

pub(super) fn stream(request: &AddStreamRequest, key: &str) -> Result<StreamSpec, ApiError> {
    let url = SocketUrl::try_new(&request.url).map_err(|fault| wrong("url", &fault))?;
    StreamSpec::check_name(&request.name).map_err(|remedy| wrong("name", &remedy))?;
    check_parameters(request)?;
    let rate = Some(request.sample_rate).filter(|rate| *rate != 0);
    let rate = rate.map(|rate| rate.to_string()).unwrap_or_default();
    let format = StreamFormat::parse(&request.format, &rate);
    let listen = given(&request.listen).map(StreamSides::parse).transpose();
    let status_url = given(&request.status_url)
        .map(WebhookUrl::try_new)
        .transpose();
    let parameters = request.parameters.iter();
    Ok(StreamSpec {
        url,
        name: request.name.as_str().into(),
        format: format.map_err(|remedy| wrong("format", &remedy))?,
        listen: listen.map_err(|remedy| wrong("listen", &remedy))?,
        parameters: parameters
            .map(|(name, value)| (name.as_str().into(), value.as_str().into()))
            .collect(),
        status_url: status_url.map_err(|fault| wrong("status_url", &fault))?,
        added_by: given(key).map(Into::into),
    })
}

fn check_parameters(request: &AddStreamRequest) -> Result<(), ApiError> {
    let parameters = &request.parameters;
    let octets: usize = parameters
        .iter()
        .map(|(name, value)| name.len() + value.len())
        .sum();
    if parameters.len() > MAX_PARAMETERS || octets > MAX_PARAMETERS_LEN {
        let remedy =
            format!("send at most {MAX_PARAMETERS}, with {MAX_PARAMETERS_LEN} bytes in all");
        return Err(wrong("parameters", &remedy));
    }
    Ok(())
}

fn given(text: &str) -> Option<&str> {
    Some(text).filter(|text| !text.is_empty())
}

pub(super) fn wrong(field: &'static str, remedy: &dyn std::fmt::Display) -> ApiError {
    ApiError::invalid(format!("{field}: {remedy}")).with("field", field)
}
