"""Phones of other projects. Each is a program that this module starts and controls. README.md lists them."""
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

import tone

HERE = Path(__file__).parent
TOOLS = HERE.parents[1] / "target" / "tools"
# The timeout for a step, long enough for a busy machine.
TIMEOUT_SECONDS = 30
# A tone counts as heard after this time without a longer gap. Short gaps are allowed because jitter buffers sometimes
# repeat or skip a packet.
TONE_SECONDS = 2.0
MAX_GAP_SECONDS = 0.2
# The number of ports for SIP, control and RTP of a phone.
PORTS = 20
RTP_PORTS = 16
BARESIP_MODULES = Path("/usr/lib/baresip/modules")
PASSWORD = "correct-horse-battery"


def number_of(port):
    return f"+4930{port}"


class PhoneError(Exception):
    pass


class Phone:
    """A phone that answers every call, plays a tone and records the received audio.

    A subclass gives the program, its commands, and the output patterns of events. The first group of a pattern is the SIP
    status."""

    commands = {name: name + " {}" for name in ("call", "digits", "info-digits", "transfer")}
    events = {"ready": r"^ready", "established": r"^established", "ended": r"^ended (\d*)", "error": r"^error (.*)",
              "registered": r"^registered"}
    # Whether the program still records after a hold.
    records_after_hold = True
    # Abilities of abilities.py that the program does not have.
    lacks = frozenset()
    # Whether the program is only checked with a registrar.
    needs_account = False
    # Whether the program binds its password to the first realm that asks for it.
    has_one_realm = False

    def __init__(self, folder, port, hertz, host="127.0.0.1", transport="udp", sends_info=False, registrar=None):
        """The phone occupies `PORTS` ports from `port` on. `sends_info` sends digits by INFO instead of RTP. With the
        address of a `registrar`, the phone registers there, with its number as the user and with `PASSWORD`."""
        self.name = type(self).__name__
        self.port, self.hertz, self.host, self.transport, self.sends_info = port, hertz, host, transport, sends_info
        self.number, self.registrar = number_of(port), registrar
        self.folder = Path(folder) / f"{self.name}-{port}"
        self.folder.mkdir(parents=True)
        self.recording = self.folder / "heard.wav"
        self.tone = self.folder / "tone.wav"
        tone.write_tone(self.tone, hertz, seconds=300)
        self.lines, self.changed, self.seen = [], threading.Condition(), {}
        self.log = open(self.folder / "log", "w", encoding="utf-8")
        self.process = subprocess.Popen(
            self.program(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd=self.folder,
            env={**os.environ, "HOME": str(self.folder)})
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()
        self.expect("ready")

    @classmethod
    def missing(cls):
        """Returns a missing requirement of this phone, or None."""
        return next((str(part) for part in cls.requirements() if not shutil.which(part) and not Path(part).exists()), None)

    @property
    def bracketed_host(self):
        return f"[{self.host}]" if ":" in self.host else self.host

    @property
    def address(self):
        return f"{self.bracketed_host}:{self.port}"

    @property
    def rtp_port(self):
        return self.port + PORTS - RTP_PORTS

    def _read(self):
        for line in self.process.stdout:
            line = line.decode("utf-8", "replace").rstrip()
            self.log.write(f"{time.time():.3f} {line}\n")
            self.log.flush()
            with self.changed:
                self.lines.append(line)
                self.changed.notify_all()

    def _matches(self, event):
        return [found for line in list(self.lines) if (found := re.search(self.events[event], line))]

    def expect(self, event, seconds=TIMEOUT_SECONDS):
        """Waits for the next event of this kind and returns its SIP status, if the program prints one."""
        count = self.seen.get(event, 0)
        with self.changed:
            self.changed.wait_for(lambda: len(self._matches(event)) > count or self.process.poll() is not None, seconds)
        found = self._matches(event)
        if len(found) <= count:
            raise PhoneError(f"{self.name} reported no '{event}' in {seconds} s; its last lines: {self.lines[-3:]}")
        self.seen[event] = count + 1
        return found[count].group(1) if found[count].groups() else None

    def expect_no_end(self, seconds):
        """Waits, and fails as soon as a call ends."""
        count = self.seen.get("ended", 0)
        with self.changed:
            if self.changed.wait_for(lambda: len(self._matches("ended")) > count, seconds):
                raise PhoneError(f"{self.name} lost its call; its last lines: {self.lines[-3:]}")

    def command(self, name, value=""):
        self._write(self.commands.get(name, name).format(value))

    def dial(self, digits):
        self.command("info-digits" if self.sends_info else "digits", digits)

    def _write(self, line):
        self.process.stdin.write(line.encode() + b"\n")
        self.process.stdin.flush()

    def _heard(self):
        """Returns the phone's recording: the file, its rate, and its samples."""
        if not os.path.exists(self.recording):
            return self.recording, tone.RATE, []
        return self.recording, *tone.read_recording(self.recording)

    def expect_tone(self, hertz, seconds=TIMEOUT_SECONDS):
        """Waits until the phone hears this tone. Earlier recorded audio does not count."""
        deadline, frequency = time.monotonic() + seconds, None
        file, _, samples = self._heard()
        begin = len(samples)
        while time.monotonic() < deadline:
            time.sleep(0.3)
            current, rate, samples = self._heard()
            if current != file or len(samples) < begin:
                # Some programs begin a file for each stream.
                file, begin = current, 0
            size = int(rate * TONE_SECONDS)
            latest = samples[max(begin, len(samples) - size):]
            if len(latest) == size:
                frequency = tone.frequency(latest, rate)
                if frequency == hertz and tone.longest_gap(latest, hertz, rate) <= MAX_GAP_SECONDS:
                    return
        raise PhoneError(f"{self.name} heard {frequency or 'no'} Hz instead of {hertz} Hz")

    def close(self):
        if self.process.poll() is None:
            try:
                self.command("quit")
                self.process.wait(5)
            except (OSError, subprocess.TimeoutExpired):
                self.process.kill()
                self.process.wait()
        self.reader.join()
        self.log.close()

    def own_program(self, *program):
        """Adds the arguments that all programs of this folder understand."""
        account = ["--registrar", self.registrar, "--password", PASSWORD] if self.registrar else []
        return [*map(str, program), *account, "--host", self.host, "--port", str(self.port), "--rtp-port", str(self.rtp_port),
                "--transport", self.transport, "--user", self.number, "--play", str(self.tone), "--record", str(self.recording)]


class Pjsip(Phone):
    @classmethod
    def requirements(cls):
        return [next((TOOLS / "python/lib").glob("python3*/site-packages/pjsua2"), TOOLS / "python/lib/pjsua2")]

    def program(self):
        return self.own_program(TOOLS / "python/bin/python", HERE / "pjsip.py")


class Diago(Phone):
    # Its API sends digits over RTP only.
    lacks = frozenset(["PIN by INFO"])

    @classmethod
    def requirements(cls):
        return [TOOLS / "peers/diago"]

    def program(self):
        return self.own_program(TOOLS / "peers/diago")


class JainSip(Phone):
    @classmethod
    def requirements(cls):
        return ["java", TOOLS / "peers/jain-sip/Phone.class"]

    def program(self):
        return self.own_program("java", "-XX:TieredStopAtLevel=1", "-cp", f"{TOOLS}/peers/jain-sip/*:{TOOLS}/peers/jain-sip", "Phone")


class Linphone(Phone):
    has_one_realm = True
    commands = {"call": "call {}", "digits": "{}", "info-digits": "{}", "hold": "pause", "resume": "resume", "transfer": "transfer {}",
                "hangup": "terminate"}
    events = {"ready": r"linphonec> record", "established": r"Call \d+ with .* connected", "ended": r"Call \d+ with .* (?:ended|error)()",
              "error": r"(Could not .*)", "registered": r"registered, identity="}

    @classmethod
    def requirements(cls):
        return ["linphonec"]

    def program(self):
        is_tcp = self.transport == "tcp"
        # Linphone listens only if it can create its database, and it does not create this folder itself.
        (self.folder / ".local/share/linphone").mkdir(parents=True)
        # Only codecs of 8,000 Hz stay enabled: a growing recording has the rate of the codec, but no header with it.
        codecs = "".join(f"[audio_codec_{index}]\nmime={name}\nrate={rate}\nchannels={channels}\nenabled=0\n"
                         for index, (name, rate, channels) in enumerate([("opus", 48000, 2), ("speex", 16000, 1)]))
        account = (f"[proxy_0]\nreg_proxy=<sip:{self.registrar};transport={self.transport}>\n"
                   f"reg_identity=sip:{self.number}@{self.bracketed_host}\nreg_sendregister=1\n") if self.registrar else ""
        (self.folder / "linphonerc").write_text(
            f"[sip]\nsip_port={-1 if is_tcp else self.port}\nsip_tcp_port={self.port if is_tcp else -1}\nsip_tls_port=-1\n"
            f"use_ipv6={int(':' in self.host)}\nipv6_migration_done=1\ncontact=sip:{self.number}@{self.bracketed_host}\n"
            f"default_proxy=0\nregister_only_when_network_is_up=0\nuse_info={int(self.sends_info)}\nuse_rfc2833={int(not self.sends_info)}\n"
            f"[rtp]\naudio_rtp_port={self.rtp_port}\n{codecs}[auth_info_0]\nusername={self.number}\npasswd={PASSWORD}\n{account}", encoding="utf-8")
        return ["linphonec", "-a", "-c", "linphonerc"]

    def expect(self, event, seconds=TIMEOUT_SECONDS):
        if event == "ready":
            # Without a sound card it plays and records files.
            for line in ("soundcard use files", f"play {self.tone}", f"record {self.recording}"):
                self._write(line)
        deadline = time.monotonic() + seconds
        while event == "registered" and not self._matches(event) and time.monotonic() < deadline:
            self._write("status register")
            time.sleep(0.2)
        return super().expect(event, seconds)


class Baresip(Phone):
    # Version 1.0.0 stops recording after a hold, also in calls without Tandem.
    records_after_hold = False
    commands = {"call": "dial {}", "digits": "sndcode {}", "info-digits": "sndcode {}", "transfer": "transfer {}"}
    events = {"ready": r"baresip is ready", "established": r"Call established", "ended": r"terminated \(duration()", "error": r"(ua: .*error.*)",
              "registered": r"200 OK .*binding"}

    @classmethod
    def requirements(cls):
        return ["baresip", BARESIP_MODULES]

    def program(self):
        (self.folder / "contacts").write_text("", encoding="utf-8")
        (self.folder / "accounts").write_text(
            f"<sip:{self.number}@{self.registrar or self.bracketed_host};transport={self.transport}>;answermode=auto"
            f";regint={600 if self.registrar else 0};auth_pass={PASSWORD}"
            f";dtmfmode={'info' if self.sends_info else 'rtpevent'}\n", encoding="utf-8")
        modules = "".join(f"module {name}.so\n" for name in ("g711", "aubridge", "aufile", "sndfile"))
        (self.folder / "config").write_text(
            f"poll_method epoll\nsip_listen {self.address}\nnet_interface {self.host}\naudio_player aubridge,a\naudio_source aufile,{self.tone}\n"
            f"audio_alert aubridge,b\nausrc_srate 8000\nausrc_channels 1\nsnd_path {self.folder}\n"
            f"rtp_ports {self.rtp_port}-{self.rtp_port + RTP_PORTS}\nctrl_tcp_listen 127.0.0.1:{self.port + 2}\n"
            f"module_path {BARESIP_MODULES}\n{modules}module_tmp uuid.so\nmodule_tmp account.so\nmodule_app menu.so\n"
            "module_app ctrl_tcp.so\n", encoding="utf-8")
        return ["stdbuf", "-oL", "baresip", "-f", str(self.folder)]

    def command(self, name, value=""):
        command, _, parameter = self.commands.get(name, name).format(value).partition(" ")
        text = json.dumps({"command": command, "params": parameter}).encode()
        with socket.create_connection(("127.0.0.1", self.port + 2), TIMEOUT_SECONDS) as control:
            control.sendall(b"%d:%s," % (len(text), text))
            control.recv(4096)

    def _heard(self):
        # baresip begins a new file for each stream.
        files = sorted(self.folder.glob("*-dec.wav"), key=lambda file: file.stat().st_mtime)
        self.recording = files[-1] if files else self.recording
        return super()._heard()


class PyVoip(Phone):
    # It responds to 401 only, and a trunk challenges with 407.
    lacks = frozenset(["password"])
    needs_account = True

    @classmethod
    def requirements(cls):
        return [next((TOOLS / "python/lib").glob("python3*/site-packages/pyVoIP"), TOOLS / "python/lib/pyVoIP")]

    def program(self):
        return self.own_program(TOOLS / "python/bin/python", "-W", "ignore", HERE / "pyvoip_phone.py")


class Twinkle(Phone):
    needs_account = True
    commands = {"call": "call {}", "hangup": "bye"}
    events = {"ready": r"Auto answer enabled", "registered": r"registration succeeded", "error": r"(call failed)",
              "established": r"far end answered call|call established", "ended": r"(?:far end ended call|call ended)()"}

    @classmethod
    def requirements(cls):
        return ["twinkle-console"]

    def program(self):
        settings = self.folder / ".twinkle"
        settings.mkdir()
        # Noise reduction would remove a steady tone.
        filters = "".join(f"speex_dsp_{name}=no\n" for name in ("vad", "agc", "aec", "nrd"))
        (settings / "twinkle.cfg").write_text(
            f"user_name={self.number}\nuser_domain={self.host}\nauth_name={self.number}\nauth_pass={PASSWORD}\n"
            f"registrar={self.registrar}\nsip_transport={self.transport}\n{filters}", encoding="utf-8")
        (settings / "twinkle.sys").write_text(
            f"sip_port={self.port}\nrtp_port={self.rtp_port}\ndev_speaker=alsa:speaker\ndev_mic=alsa:microphone\n"
            "validate_audio_dev=no\nplay_ringtone=no\nplay_ringback=no\n", encoding="utf-8")
        # Twinkle needs a sound card, which ALSA's plugin `file` imitates.
        (self.folder / ".asoundrc").write_text(
            f'pcm.speaker {{ type file; slave.pcm null; file "{self.recording}"; format wav }}\n'
            f'pcm.microphone {{ type file; slave.pcm null; file "/dev/null"; infile "{self.tone}" }}\n', encoding="utf-8")
        return ["stdbuf", "-oL", "twinkle-console"]

    def expect(self, event, seconds=TIMEOUT_SECONDS):
        if event == "ready":
            self._write("auto_answer -a on")
        return super().expect(event, seconds)


ALL = {phone.__name__.lower(): phone for phone in (Baresip, Linphone, Pjsip, Diago, JainSip, PyVoip, Twinkle)}


def main():
    """Starts one phone by hand: phones.py NAME PORT HERTZ; then type its commands."""
    import tempfile
    phone = ALL[sys.argv[1].lower()](tempfile.mkdtemp(), int(sys.argv[2]), int(sys.argv[3]))
    print(phone.number, phone.address, phone.folder)
    for line in sys.stdin:
        phone.command(*line.strip().split(" ", 1))
    phone.close()


if __name__ == "__main__":
    main()
