"""Ends a call by the automatic hang-up of Pipecat's serializer. The arguments are the node's URL and the call's id."""
import asyncio
import sys

from pipecat.frames.frames import EndFrame
from pipecat.serializers.twilio import TwilioFrameSerializer

url, call_id = sys.argv[1:]
serializer = TwilioFrameSerializer("unused", call_id, account_sid="devkey", auth_token="secret", base_url=url)
asyncio.run(serializer.serialize(EndFrame()))
