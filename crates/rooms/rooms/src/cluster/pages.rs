//! Lists of rooms and participants, which nodes exchange in pages because their metadata has no common limit.
//!
//! A page begins after the name or identity with which the one before has ended. So an item that exists all the time is
//! listed once, whatever else comes and goes.

use tandem_model::ProjectId;
use tandem_wire::internal as wire;
use tandem_wire::message_size::{PAGE_LEN, Page};
use tonic::Status;

use super::{from_wire, to_wire};
use crate::Rooms;

/// The most pages of one list, which bounds the requester's memory.
const MAX_PAGES: usize = 512;

/// Fetches all pages of a list. `fetch` gets the key of the last item so far, which is empty for the first page.
pub(super) async fn read_all<T, F: Future<Output = Result<Page<T>, Status>>>(
    key: fn(&T) -> &str,
    fetch: impl Fn(String) -> F,
) -> Result<Vec<T>, Status> {
    let mut items = Vec::new();
    for _ in 0..MAX_PAGES {
        let after = items.last().map_or("", key).to_owned();
        let page = fetch(after).await?;
        items.extend(page.items);
        if !page.has_more {
            return Ok(items);
        }
    }
    Err(Status::resource_exhausted(format!(
        "the list has more than {MAX_PAGES} pages"
    )))
}

/// Serves `ListRooms`.
pub(super) fn rooms(
    rooms: &Rooms,
    request: &wire::ListRoomsRequest,
) -> Result<wire::RoomList, Status> {
    let project = ProjectId::from_field(&request.project)
        .ok_or_else(|| Status::invalid_argument("project"))?;
    let after = request.after.as_deref().filter(|after| !after.is_empty());
    let after = after.map(from_wire::name).transpose()?;
    let found = rooms
        .rooms_after(project, &request.names, after.as_ref())
        .map(|mut info| {
            if request.omits_metadata {
                info.metadata = Box::default();
            }
            to_wire::room(&info)
        });
    let page = Page::new(found, max_len(request.after.as_deref()));
    Ok(wire::RoomList {
        rooms: page.items,
        has_more: page.has_more,
    })
}

/// Serves `ListParticipants`.
pub(super) fn participants(
    rooms: &Rooms,
    query: &wire::ParticipantQuery,
) -> Result<wire::ParticipantList, Status> {
    let room = from_wire::name(&query.room)?;
    let mut found = match query.identity.as_str() {
        "" => rooms.list_participants(&room),
        identity => Vec::from_iter(rooms.participant(&room, identity).ok()),
    };
    if let Some(after) = query.after.as_deref() {
        found.retain(|participant| after.is_empty() || &*participant.identity > after);
        found.sort_by(|one, other| one.identity.cmp(&other.identity));
    }
    let found = found.iter().map(to_wire::participant);
    let page = Page::new(found, max_len(query.after.as_deref()));
    Ok(wire::ParticipantList {
        participants: page.items,
        has_more: page.has_more,
    })
}

/// Release 0.4.0 would take a page for the whole list.
fn max_len(after: Option<&str>) -> usize {
    after.map_or(usize::MAX, |_| PAGE_LEN)
}
