"""Requests for TURN allocations (RFC 8656 §7)."""
import asyncio
import hashlib
import socket

from aioice import stun

from target import DEADLINE_SECONDS
from transport import MAX_DATAGRAM_BYTES

GRANTED = 0
UNAUTHORIZED = 401
QUOTA_REACHED = 486
# The allocations of one participant, as docs/reference/limits.md states them.
MAX_ALLOCATIONS = 32


async def allocate(udp, ice_server):
    """Requests an allocation for a socket with the credentials of a JoinResponse. Returns `GRANTED` or the error code."""
    challenge = await exchange(udp, allocate_request())
    request = allocate_request()
    request.attributes["USERNAME"] = ice_server.username
    request.attributes["REALM"] = challenge["REALM"]
    request.attributes["NONCE"] = challenge["NONCE"]
    secret = f"{ice_server.username}:{challenge['REALM']}:{ice_server.credential}"
    request.add_message_integrity(hashlib.md5(secret.encode()).digest())
    response = await exchange(udp, request)
    return response["ERROR-CODE"][0] if "ERROR-CODE" in response else GRANTED


def allocate_request():
    request = stun.Message(stun.Method.ALLOCATE, stun.Class.REQUEST)
    request.attributes["REQUESTED-TRANSPORT"] = socket.IPPROTO_UDP
    return request


async def exchange(udp, request):
    """Sends a request, and returns the attributes of its response."""
    udp.send(bytes(request))
    async with asyncio.timeout(DEADLINE_SECONDS):
        response = await asyncio.get_running_loop().sock_recv(udp, MAX_DATAGRAM_BYTES)
    return stun.parse_message(response).attributes
