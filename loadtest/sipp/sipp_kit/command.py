"""The command line."""
import argparse
import contextlib
import math
import os
import resource
import signal
import socket
import sys
import threading
from pathlib import Path

from . import KitError, report
from .cluster import Api
from .load import SCENARIOS, Load


def positive(text):
    value = float(text)
    if not 0 < value < math.inf:
        raise argparse.ArgumentTypeError(f"{text} is out of range: use a number above 0")
    return value


def address(text):
    host, _, port = text.rpartition(":")
    if not host or not port.isdecimal() or not 0 < int(port) < 65536:
        raise argparse.ArgumentTypeError(f"{text} is no address: write HOST:PORT, such as sip.example.com:5060")
    try:
        socket.gethostbyname(host)
    except OSError as error:
        raise argparse.ArgumentTypeError(f"{host} has no IPv4 address ({error}): name a gateway that has one") from error
    return text


def addresses(text):
    return [address(part) for part in text.split(",")]


def own_ip(text):
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        try:
            probe.bind((text, 0))
        except OSError as error:
            raise argparse.ArgumentTypeError(f"{text} is no IPv4 address of this machine: use one that `ip address` lists") from error
        return probe.getsockname()[0]


def source_towards(server):
    """The address from which this machine reaches a server."""
    host, _, port = server.rpartition(":")
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        probe.connect((host, int(port)))
        return probe.getsockname()[0]


def doubling(first, last):
    rates = []
    while first < last:
        rates.append(first)
        first *= 2
    return [*rates, last]


def read_options():
    parser = argparse.ArgumentParser(description="Runs SIPp against a cluster, doubles the rate until calls fail, and writes a report.")
    add = parser.add_argument
    add("scenarios", nargs="*", metavar="SCENARIO", default=["inbound"], help=f"{', '.join(SCENARIOS)} (default: inbound)")
    for option, variable in [("--url", "LIVEKIT_URL"), ("--api-key", "LIVEKIT_API_KEY"), ("--api-secret", "LIVEKIT_API_SECRET")]:
        add(option, default=os.environ.get(variable), required=variable not in os.environ, help=f"default: ${variable}")
    add("--sip", type=addresses, action="extend", required=True, metavar="HOST:PORT,…", help="the SIP addresses of gateways, which share the calls")
    add("--number", metavar="NUMBER[@DOMAIN]", help="call this number through your own trunk and rule (default: a temporary number)")
    add("--auth-username", metavar="NAME", help="the user of your trunk, for the scenario digest with --number")
    add("--auth-password", default=os.environ.get("SIP_AUTH_PASSWORD"), metavar="PASSWORD", help="default: $SIP_AUTH_PASSWORD")
    add("--transport", choices=["udp", "tcp"], default="udp", help="the transport to --sip (default: udp)")
    add("--tls", type=addresses, action="extend", metavar="HOST:PORT,…", help="the addresses of gateways for the scenario tls")
    add("--tls-ca", type=lambda text: Path(text).resolve(), metavar="FILE", help="the authority of its certificate (default: the system's)")
    add("--local-ip", type=own_ip, metavar="IP", help="this machine's address (default: that of the route to --sip)")
    add("--rate", type=positive, default=5, help="calls a second in the first step (default: 5)")
    add("--max-rate", type=positive, default=160, help="calls a second in the last step (default: 160)")
    add("--step", type=positive, default=10, metavar="SECONDS", help="how long a step starts calls (default: 10)")
    add("--duration", type=positive, metavar="SECONDS", help="the length of a call (default: 5, and 120 for long)")
    add("--report", type=Path, default=Path("sipp-report"), metavar="FOLDER", help="default: sipp-report")
    options = parser.parse_args()

    for name in options.scenarios:
        if name not in SCENARIOS:
            parser.error(f"there is no scenario {name}: use {', '.join(SCENARIOS)}")
        if options.number and not SCENARIOS[name].takes_number:
            parser.error(f"the scenario {name} creates its own trunks or accounts: run it without --number")
    if options.number and "digest" in options.scenarios and not (options.auth_username and options.auth_password):
        parser.error("the scenario digest with --number needs your trunk's --auth-username and --auth-password")
    if "tls" in options.scenarios and not options.tls:
        parser.error("the scenario tls needs --tls HOST:PORT, an address in the gateway's sip.tls.listen")
    if options.rate > options.max_rate:
        parser.error(f"--rate {options.rate:g} is above --max-rate {options.max_rate:g}: raise --max-rate")
    options.rates = doubling(options.rate, options.max_rate)
    try:
        options.local_ip = options.local_ip or source_towards(options.sip[0])
    except OSError as error:
        parser.error(f"--sip {options.sip[0]} cannot be reached ({error}): check the address and this machine's routes")
    return options


def run_scenario(name, options, api, stop):
    """Returns its report.Result, also after an error."""
    result = report.Result(name, options.number, api.releases())
    try:
        # Closing the steps removes the trunk, also if printing fails.
        with contextlib.closing(Load(SCENARIOS[name], options, api, stop).steps()) as steps:
            for step in steps:
                result.steps.append(step)
                print(f"{name}: {step.calls} calls at {step.rate:g}/s, {step.failed} failed, {step.silent} without audio", flush=True)
                for line in step.explanation():
                    print(f"  {line}", flush=True)
    except (KitError, OSError) as error:
        result.error = str(error)
    print(f"{name}: {result.verdict()}", flush=True)
    return result


def main():
    """Returns 0 if every scenario has passed at least its first step, and else 1."""
    options = read_options()
    api = Api(options.url, options.api_key, options.api_secret)
    try:
        api.now()
    except KitError as error:
        print(error, file=sys.stderr)
        return 1

    # A signal only sets the event, so it cannot interrupt the removal of a trunk.
    stop = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: stop.set())
    # SIPp opens two sockets for the audio of each call.
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))

    results = [run_scenario(name, options, api, stop) for name in options.scenarios if not stop.is_set()]
    print(f"The report is {report.write(results, options)}")
    return 0 if not stop.is_set() and all(result.has_passed() for result in results) else 1
