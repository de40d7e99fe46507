//! Adds, lists and removes media streams. A *media stream* connects the audio of a call or a room to a bot over a
//! WebSocket.
//!
//! The stream of a call is part of the call's TwiML script, which runs at its gateway. A room without a call has its
//! streams at its own node. A request is forwarded to that place with its `call_id` and `name` filled in.

mod from_wire;
mod of_calls;
mod of_rooms;
mod to_wire;

use prost::Message;
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::other_nodes::is_unknown_call;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::rooms::check_own_rooms;
use tandem_api_base::{ApiError, Code, Handles, Outcome};
use tandem_model::{IdSuffix, RoomName};
use tandem_rooms::Cluster;
use tandem_wire::admin::{
    AddStreamRequest, ListStreamsRequest, ListStreamsResponse, MediaStream, RemoveStreamRequest,
};

use self::of_calls::CallScripts;
use self::of_rooms::RoomStreams;

/// The methods for media streams.
pub(crate) struct MediaStreamService {
    rooms: Cluster,
    forwarder: Forwarder,
    of_calls: CallScripts,
    of_rooms: RoomStreams,
}

impl MediaStreamService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            rooms: handles.rooms.clone(),
            forwarder: handles.forwarder.clone(),
            of_calls: CallScripts::new(handles),
            of_rooms: RoomStreams::new(handles),
        }
    }

    pub(crate) async fn add_stream(
        &self,
        context: &Context,
        mut request: AddStreamRequest,
    ) -> Outcome<MediaStream> {
        let room = self.admit(context, &request.room)?;
        if request.name.is_empty() {
            request.name = IdSuffix::from_random(rand::random()).as_str().to_owned();
        }
        let spec = from_wire::stream(&request, context.caller.key())?;
        if request.call_id.is_empty() && !context.is_forwarded {
            request.call_id = self.of_calls.only_call(&room).await?.unwrap_or_default();
        }
        let stream = to_wire::stream(&spec, &request.call_id);
        let added = match request.call_id.as_str() {
            "" => self.of_rooms.add(room, spec, context.caller.key()).await,
            call => self.of_calls.add(&room, call, spec).await,
        };
        self.or_other_node(added.map(|()| stream), context, "AddStream", &request)
            .await
    }

    pub(crate) async fn list_streams(
        &self,
        context: &Context,
        request: ListStreamsRequest,
    ) -> Outcome<ListStreamsResponse> {
        let as_reader = context.caller.check(Grant::SipRead);
        as_reader.or_else(|_| context.caller.check(Grant::RoomRead(&request.room)))?;
        let size = PageSize::WHOLE.of(request.limit);
        let paging = Paging::read(context, size, &request.page_token)?;
        let room = self.own_room(context, &request.room)?;
        let streams = self.streams_of(context, &room).await?;
        let page = paging.take(with_keys(&streams).filter(|(key, _)| paging.is_ahead(key)));
        let response = ListStreamsResponse {
            streams: page.items,
            next_page_token: page.next_token,
        };
        Ok(response.into())
    }

    pub(crate) async fn remove_stream(
        &self,
        context: &Context,
        mut request: RemoveStreamRequest,
    ) -> Outcome<MediaStream> {
        let room = self.admit(context, &request.room)?;
        if request.call_id.is_empty() && !context.is_forwarded {
            request.call_id = self.find(context, &room, &request.name).await?.call_id;
        }
        let removed = match request.call_id.as_str() {
            "" => self.of_rooms.remove(&room, &request.name),
            call => self.of_calls.remove(&room, call, &request.name).await,
        };
        let stream = removed.map(|spec| to_wire::stream(&spec, &request.call_id));
        self.or_other_node(stream, context, "RemoveStream", &request)
            .await
    }

    fn admit(&self, context: &Context, room: &str) -> Result<RoomName, ApiError> {
        context.caller.check(Grant::RoomAdmin(room))?;
        self.own_room(context, room)
    }

    fn own_room(&self, context: &Context, room: &str) -> Result<RoomName, ApiError> {
        check_own_rooms(&self.rooms)?;
        context.room_name("room", room)
    }

    /// The streams at all nodes that answer. For a forwarded request, those of this node.
    async fn streams_of(
        &self,
        context: &Context,
        room: &RoomName,
    ) -> Result<Vec<MediaStream>, ApiError> {
        let mut streams = self.of_calls.list(room).await?;
        streams.extend(self.of_rooms.list(room));
        let request = ListStreamsRequest {
            room: room.to_string(),
            ..ListStreamsRequest::default()
        };
        let asked = Request::protobuf(context, &request);
        let method = (ADMIN_SERVICE, "ListStreams");
        for reply in self.forwarder.ask_other_nodes(method, &asked).await {
            streams.extend(reply.read::<ListStreamsResponse>()?.streams);
        }
        streams.sort_by(|one, other| (&one.call_id, &one.name).cmp(&(&other.call_id, &other.name)));
        Ok(streams)
    }

    /// The stream with this name. A stream of the room itself comes first, because no `call_id` can select it.
    async fn find(
        &self,
        context: &Context,
        room: &RoomName,
        name: &str,
    ) -> Result<MediaStream, ApiError> {
        let streams = self.streams_of(context, room).await?;
        let mut named = streams.into_iter().filter(|stream| stream.name == name);
        let first = named.next().ok_or_else(|| {
            let text =
                format!("name is {name:.64?}, but the room has no such stream: list its streams");
            ApiError::new(Code::NotFound, text).with("field", "name")
        })?;
        if !first.call_id.is_empty() && named.any(|other| other.call_id != first.call_id) {
            let text = format!("several calls have a stream with the name {name:?}: set call_id");
            return Err(ApiError::invalid(text).with("field", "call_id"));
        }
        Ok(first)
    }

    /// Passes a request on if this node has neither its call nor its room.
    async fn or_other_node(
        &self,
        here: Result<MediaStream, ApiError>,
        context: &Context,
        method: &str,
        request: &impl Message,
    ) -> Outcome<MediaStream> {
        match here {
            Err(error) if is_unknown_call(&error) => {
                let asked = Request::protobuf(context, request);
                let reply = self
                    .forwarder
                    .to_call_node((ADMIN_SERVICE, method), &asked, error);
                Ok(reply.await?.read::<MediaStream>()?.into())
            }
            here => Ok(here?.into()),
        }
    }
}

/// Gives sorted streams the keys of their pages. A call may have several streams without a name, so equal ones are numbered.
fn with_keys(
    streams: &[MediaStream],
) -> impl Iterator<Item = ((String, String, usize), MediaStream)> {
    let groups = streams.chunk_by(|one, next| one.call_id == next.call_id && one.name == next.name);
    let numbered = groups.flat_map(|group| group.iter().cloned().enumerate());
    numbered.map(|(number, stream)| {
        (
            (stream.call_id.clone(), stream.name.clone(), number),
            stream,
        )
    })
}
