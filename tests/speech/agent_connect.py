"""An application on Twilio Agent Connect, which checks each signature and message. It repeats the caller's words.

Usage: agent_connect.py PORT CERTIFICATE KEY
"""
import sys

import uvicorn
from tac import TAC, TACConfig
from tac.channels.voice import VoiceChannel
from tac.server import TACFastAPIServer


async def reply(words, _session, _memory):
    return f"You have said {words}"


port, certificate, key = sys.argv[1:]
connect = TAC(config=TACConfig.from_env())
connect.on_message_ready(reply)
server = TACFastAPIServer(tac=connect, voice_channel=VoiceChannel(connect))
uvicorn.run(server.app, port=int(port), ssl_certfile=certificate, ssl_keyfile=key)
