"""The command line."""
import argparse
import contextlib
import importlib.util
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
from .gate import Gate
from .load import SCENARIOS, Load
from .meter import Meter
from .sizing import Demand, Sizing

DEFAULTS = {"rate": 5, "max_rate": 160, "call_length": 180, "cores": 2}
SIZING_OPTIONS = ["call_length", "cores", "regions", "metrics"]
# The modules of the stand-in agent, and the packages that bring them.
AGENT_MODULES = ["livekit", "livekit.rtc", "livekit.api", "numpy"]
AGENT_PACKAGES = "livekit livekit-api numpy"


def decimal(text: str) -> float:
    try:
        return float(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"'{text}' is no number: write it like 150 or 2.5, without a unit") from error


def positive(text):
    value = decimal(text)
    if not 0 < value < math.inf:
        raise argparse.ArgumentTypeError(f"{text} is out of range: use a number above 0")
    return value


def count(text):
    if not text.isdecimal() or not 0 < int(text) <= 10_000_000:
        raise argparse.ArgumentTypeError(f"'{text}' is no count: use a whole number from 1 to 10000000")
    return int(text)


def counts(text):
    return sorted({count(part) for part in text.split(",")})


def score(text):
    if not 1 <= decimal(text) <= 4.5:
        raise argparse.ArgumentTypeError(f"{text} is out of range: a MOS is between 1 and 4.5")
    return float(text)


def urls(text):
    for url in text.split(","):
        if not url.startswith(("http://", "https://")):
            raise argparse.ArgumentTypeError(f"'{url}' is no URL: write it like http://10.0.0.11:7880/metrics")
    return list(dict.fromkeys(text.split(",")))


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


def make_parser():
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
    add("--rate", type=positive, help="calls a second in the first step (default: 5)")
    add("--max-rate", type=positive, help="calls a second in the last step (default: 160)")
    add("--concurrent", type=counts, metavar="CALLS,…", help="hold so many calls at one time in each step, in place of the rates")
    add("--step", type=positive, default=10, metavar="SECONDS", help="how long a step starts or holds calls (default: 10)")
    add("--duration", type=positive, metavar="SECONDS", help="the length of a call (default: 5, and 120 for long)")
    add("--agent", action="store_true", help=f"put a stand-in agent into each call; needs `pip install {AGENT_PACKAGES}`")
    add("--report", type=Path, default=Path("sipp-report"), metavar="FOLDER", help="default: sipp-report")
    add = parser.add_argument_group("thresholds", "With these or --concurrent, the exit status is 1 unless every step passes.").add_argument
    add("--max-p99", type=positive, metavar="MS", help="the highest p99 of the set-up time")
    add("--min-mos", type=score, metavar="MOS", help="the lowest first percentile of the calls' MOS")
    add = parser.add_argument_group("sizing").add_argument
    add("--size-for", type=count, metavar="CALLS", help="measure the nodes' costs, and report the machines for so many concurrent calls")
    add("--call-length", type=positive, metavar="SECONDS", help="the average length of those calls (default: 180)")
    add("--cores", type=count, help="of each machine (default: 2)")
    add("--regions", type=count, help="that share the calls (default: those with gateways, and at least 2)")
    add("--metrics", type=urls, metavar="URL,…", help="the metrics of each node (default: at its HTTP address); reads $TANDEM_METRICS_TOKEN")
    return parser


def conflicts(options):
    """Yields an error for each option of the gate, the agent or the sizing that would have no effect."""
    if options.concurrent and (options.rate or options.max_rate):
        yield "--concurrent sets the rate, as the calls divided by --duration: leave out --rate and --max-rate"
    if "register" in options.scenarios and (options.concurrent or options.min_mos):
        yield "the scenario register has no calls: run it without --concurrent and --min-mos"
    if options.agent and options.number:
        yield "with --number, your own rule chooses the agent: run your agent, and leave out --agent"
    for option, is_set in ("--agent", options.agent), ("--size-for", options.size_for):
        if is_set and (others := [name for name in options.scenarios if not SCENARIOS[name].takes_number]):
            yield f"{option} does not work with the scenario {others[0]}: use {', '.join(name for name in SCENARIOS if SCENARIOS[name].takes_number)}"
    if options.size_for and "hold" in options.scenarios:
        yield "--size-for measures calls that talk throughout: run the scenario hold without it"
    for name in SIZING_OPTIONS:
        if getattr(options, name) and not options.size_for:
            yield f"--{name.replace('_', '-')} describes the sizing: add --size-for CALLS"
    if options.regions == 1:
        yield "--regions 1 leaves no region after the loss of one: use 2 or more"
    if options.agent and not all(map(importlib.util.find_spec, AGENT_MODULES)):
        yield f"--agent needs LiveKit's Python SDK: install it with `{sys.executable} -m pip install {AGENT_PACKAGES}`"


def read_options(arguments=None):
    parser = make_parser()
    options = parser.parse_args(arguments)
    for name in options.scenarios:
        if name not in SCENARIOS:
            parser.error(f"there is no scenario {name}: use {', '.join(SCENARIOS)}")
        if options.number and not SCENARIOS[name].takes_number:
            parser.error(f"the scenario {name} creates its own trunks or accounts: run it without --number")
    if options.number and "digest" in options.scenarios and not (options.auth_username and options.auth_password):
        parser.error("the scenario digest with --number needs your trunk's --auth-username and --auth-password")
    if "tls" in options.scenarios and not options.tls:
        parser.error("the scenario tls needs --tls HOST:PORT, an address in the gateway's sip.tls.listen")
    for conflict in conflicts(options):
        parser.error(conflict)
    for name, default in DEFAULTS.items():
        setattr(options, name, getattr(options, name) or default)
    options.gate = Gate(options.max_p99, options.min_mos)
    if options.rate > options.max_rate:
        parser.error(f"--rate {options.rate:g} is above --max-rate {options.max_rate:g}: raise --max-rate")
    options.rates = doubling(options.rate, options.max_rate)
    try:
        options.local_ip = options.local_ip or source_towards(options.sip[0])
    except OSError as error:
        parser.error(f"--sip {options.sip[0]} cannot be reached ({error}): check the address and this machine's routes")
    return options


def run_scenario(name, options, api, stop, meter):
    """Returns its report.Result, also after an error."""
    result = report.Result(name, options.number, api.releases(), is_gate=bool(options.concurrent) or options.gate != Gate())
    try:
        load = Load(SCENARIOS[name], options, api, stop, meter)
        # Closing the steps removes the trunk, also if printing fails.
        with contextlib.closing(load.steps()) as steps:
            for step in steps:
                result.steps.append(step)
                print(f"{name}: {step.calls} calls at {step.rate:g}/s, {step.failed} failed, {step.silent} without audio", flush=True)
                for line in step.explanation():
                    print(f"  {line}", flush=True)
        if load.costs:
            demand = Demand(options.size_for, options.call_length, options.cores, options.regions or max(len(api.gateway_regions()), 2))
            result.sizing = Sizing.from_costs(load.costs, demand)
    except (KitError, OSError) as error:
        result.error = str(error)
    print(f"{name}: {result.verdict()}", flush=True)
    for line in result.sizing.lines() if result.sizing else []:
        print(f"  {line}", flush=True)
    return result


def main():
    """Returns 0 if every scenario has passed, and else 1."""
    options = read_options()
    api = Api(options.url, options.api_key, options.api_secret)
    meter = None
    try:
        report.clear(options.report)
        api.now()
        if options.size_for:
            meter = Meter(options.metrics or api.metrics_urls(), os.environ.get("TANDEM_METRICS_TOKEN"))
            # Fails now, and not after the steps.
            meter.read()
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

    results = [run_scenario(name, options, api, stop, meter) for name in options.scenarios if not stop.is_set()]
    print(f"The report is {report.write(results, options)}")
    return 0 if not stop.is_set() and all(result.has_passed() for result in results) else 1
