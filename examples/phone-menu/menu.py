"""A phone menu that takes digits or speech, with a voicemail and a transfer, written as for Twilio. It creates its own rule."""

import json
import os
import re
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl
from urllib.request import Request, urlopen

import jwt
from twilio.twiml.voice_response import VoiceResponse

URL, KEY, SECRET = (os.environ[f"LIVEKIT_{name}"] for name in ("URL", "API_KEY", "API_SECRET"))
# Callers rarely say only the word that the menu offers. The first match counts, so "one message" is a message.
SPOKEN_CHOICES = {"message|voicemail": "2", "person|somebody|someone|human": "1", "one|1": "1", "two|2": "2"}


def menu(response, _form):
    gather = response.gather(input="dtmf speech", num_digits=1, speech_timeout="auto", hints="person, message", action="/choice")
    gather.say("To talk to a person, say person, or press 1. To leave a message, say message, or press 2.")
    response.redirect("/menu")


def spoken_digit(text):
    return next((digit for words, digit in SPOKEN_CHOICES.items() if re.search(rf"\b({words})\b", text, re.IGNORECASE)), None)


def choice(response, form):
    digit = form.get("Digits") or spoken_digit(form.get("SpeechResult", ""))
    if digit == "1":
        response.say("Please hold.")
        # With an outbound trunk, this could be `response.dial("+14155550122")`.
        response.dial().conference("desk", start_conference_on_enter=False, end_conference_on_exit=True)
    elif digit == "2":
        response.say("Speak after the tone, and then press any key.")
        response.record(action="/message", max_length=60)
    else:
        response.say("Sorry, I did not understand.")
        response.redirect("/menu")


def message(response, form):
    print(f"{form['From']} has left a message: curl -u {KEY}:{SECRET} -o message.wav {form['RecordingUrl']}", flush=True)
    response.say("You have said")
    response.play(form["RecordingUrl"])
    response.say("Goodbye.")


def desk(response, _form):
    response.dial().conference("desk", end_conference_on_exit=True)


PAGES = {f"/{page.__name__}": page for page in (menu, choice, message, desk)}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        response = VoiceResponse()
        PAGES[self.path](response, form)
        body = str(response).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def create_rule(number, voice_url):
    rule = {"numbers": [number], "rule": {"dispatchRuleIndividual": {"roomPrefix": "call"}}, "attributes": {"tandem.voice.url": voice_url}}
    token = jwt.encode({"iss": KEY, "exp": 2**32, "sip": {"admin": True}}, SECRET)
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    urlopen(Request(f"{URL}/twirp/livekit.SIP/CreateSIPDispatchRule", json.dumps({"dispatch_rule": rule}).encode(), headers)).close()


# Anybody who reaches this server could send forms, so it listens on the loopback. A public one checks X-Twilio-Signature.
server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
create_rule("100", f"http://127.0.0.1:{server.server_port}/menu")
create_rule("200", f"http://127.0.0.1:{server.server_port}/desk")
print("The menu is ready: call 100. The person at the desk calls 200.", flush=True)
server.serve_forever()
