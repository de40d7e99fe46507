"""A phone with PJSIP's pjsua2. README.md lists its commands."""
import argparse
import os
import select
import sys

import pjsua2 as pj

options = argparse.ArgumentParser()
options.add_argument("--port", type=int, required=True)
options.add_argument("--rtp-port", type=int, required=True)
options.add_argument("--host", default="127.0.0.1")
options.add_argument("--transport", default="udp", choices=["udp", "tcp"])
options.add_argument("--user", default="pjsip")
options.add_argument("--registrar")
options.add_argument("--password")
options.add_argument("--play", required=True)
options.add_argument("--record", required=True)
options = options.parse_args()


def report(line):
    print(line, flush=True)


class Call(pj.Call):
    def onCallMediaState(self, _):
        # The list of media belongs to `info`, which must outlive the loop.
        info = self.getInfo()
        for index, media in enumerate(info.media):
            if media.type == pj.PJMEDIA_TYPE_AUDIO and media.status == pj.PJSUA_CALL_MEDIA_ACTIVE:
                audio = self.getAudioMedia(index)
                player.startTransmit(audio)
                audio.startTransmit(recorder)

    def onCallState(self, _):
        info = self.getInfo()
        if info.state == pj.PJSIP_INV_STATE_CONFIRMED:
            report("established")
        if info.state == pj.PJSIP_INV_STATE_DISCONNECTED:
            report(f"ended {info.lastStatusCode}")
            calls.remove(self)

    def onCallTransferStatus(self, status):
        report(f"transferred {status.statusCode}")

    def onCallTransferRequest(self, request):
        # pjsua2 makes the new call itself and hands it to this object.
        # The request does not keep it alive.
        calls.append(Call(account))
        request.newCall = calls[-1]


class Account(pj.Account):
    def onRegState(self, state):
        report("registered" if state.code == 200 else f"error register: {state.code}")

    def onIncomingCall(self, incoming):
        call = Call(self, incoming.callId)
        calls.append(call)
        accept = pj.CallOpParam(True)
        accept.statusCode = 200
        call.answer(accept)


def run(command, value):
    how = pj.CallOpParam(True)
    if command == "call":
        calls.append(Call(account))
        calls[-1].makeCall(value, how)
    elif command == "digits":
        calls[-1].dialDtmf(value)
    elif command == "info-digits":
        digits = pj.CallSendDtmfParam()
        digits.method, digits.digits, digits.duration = pj.PJSUA_DTMF_METHOD_SIP_INFO, value, 160
        calls[-1].sendDtmf(digits)
    elif command == "hold":
        calls[-1].setHold(pj.CallOpParam())
    elif command == "resume":
        how.opt.flag |= pj.PJSUA_CALL_UNHOLD
        calls[-1].reinvite(how)
    elif command == "transfer":
        calls[-1].xfer(value, pj.CallOpParam())
    elif command == "transfer-to-second-call":
        calls[0].xferReplaces(calls[1], pj.CallOpParam())
    elif command == "hangup":
        calls[-1].hangup(pj.CallOpParam())
    else:
        report(f"error unknown command {command}")


calls = []
endpoint = pj.Endpoint()
endpoint.libCreate()
config = pj.EpConfig()
config.uaConfig.threadCnt = 0
config.uaConfig.mainThreadOnly = True
config.logConfig.level = 5
config.logConfig.consoleLevel = 0
config.logConfig.filename = options.record + ".log"
# PJSIP's silence detection mistakes a steady tone for noise and sends nothing.
config.medConfig.noVad = True
endpoint.libInit(config)
listener = pj.TransportConfig()
listener.port, listener.boundAddress = options.port, options.host
is_ipv6 = ":" in options.host
kinds = {("udp", False): pj.PJSIP_TRANSPORT_UDP, ("tcp", False): pj.PJSIP_TRANSPORT_TCP,
         ("udp", True): pj.PJSIP_TRANSPORT_UDP6, ("tcp", True): pj.PJSIP_TRANSPORT_TCP6}
transport = endpoint.transportCreate(kinds[options.transport, is_ipv6], listener)
endpoint.libStart()
endpoint.audDevManager().setNullDev()
player, recorder = pj.AudioMediaPlayer(), pj.AudioMediaRecorder()
player.createPlayer(options.play)
recorder.createRecorder(options.record)
account_config = pj.AccountConfig()
host = f"[{options.host}]" if is_ipv6 else options.host
account_config.idUri = f"sip:{options.user}@{host}:{options.port}"
account_config.sipConfig.transportId = transport
account_config.mediaConfig.transportConfig.port = options.rtp_port
account_config.mediaConfig.transportConfig.boundAddress = options.host
if is_ipv6:
    account_config.mediaConfig.ipv6Use = pj.PJSUA_IPV6_ENABLED_USE_IPV6_ONLY
if options.registrar:
    account_config.idUri = f"sip:{options.user}@{host}"
    account_config.regConfig.registrarUri = f"sip:{options.registrar};transport={options.transport}"
    account_config.sipConfig.authCreds.append(pj.AuthCredInfo("digest", "*", options.user, 0, options.password))
account = Account()
account.create(account_config)
report("ready")

is_running = True
while is_running:
    endpoint.libHandleEvents(10)
    if select.select([sys.stdin], [], [], 0)[0]:
        command, _, value = sys.stdin.readline().strip().partition(" ")
        is_running = command not in ("", "quit")
        if is_running:
            try:
                run(command, value)
            except pj.Error as error:
                report(f"error {command}: {error.reason}")
endpoint.hangupAllCalls()
endpoint.libDestroy()
# Objects that Python would free now belong to the endpoint that is gone.
os._exit(0)
