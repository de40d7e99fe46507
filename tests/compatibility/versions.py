"""Reads from the lock files which releases of SDKs and frameworks the tests run."""
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The product, its package, and the file that pins it.
PACKAGES = [
    ("LiveKit Agents for Python", "livekit-agents", "tests/agents/requirements.txt"),
    ("LiveKit Agents for Node.js", "@livekit/agents", "tests/agents/package.json"),
    ("Pipecat", "pipecat-ai", "tests/bots/requirements.txt"),
    ("OpenAI Agents for Node.js", "@openai/agents", "tests/bots/package.json"),
    ("LiveKit's realtime SDK for Python", "livekit", "tests/sdks/requirements.txt"),
    ("LiveKit's realtime SDK for Node.js", "@livekit/rtc-node", "tests/sdks/package.json"),
    ("LiveKit's SDK for browsers", "livekit-client", "web/package.json"),
    ("LiveKit's server SDK for Python", "livekit-api", "tests/sdks/requirements.txt"),
    ("LiveKit's server SDK for Node.js", "livekit-server-sdk", "tests/sdks/package.json"),
    ("LiveKit's server SDK for Go", "github.com/livekit/server-sdk-go/v2", "tests/sdks/livekit-go/go.mod"),
    ("Twilio's SDK for Python", "twilio", "tests/sdks/requirements.txt"),
    ("VideoSDK's server SDK for Node.js", "@videosdk.live/server-sdk", "tests/sdks/package.json"),
]


def pinned_version(package, file):
    """Finds `NAME==1.0` in a requirements.txt, `"NAME": "1.0"` in a package.json, and `NAME v1.0` in a go.mod."""
    return re.search(rf'(?m)^\s*"?{re.escape(package)}(?:==|": "| v)([\d.]+)', (ROOT / file).read_text())[1]


def markdown():
    rows = [f"| {product} | `{package}` | {pinned_version(package, file)} |\n" for product, package, file in PACKAGES]
    return "| Product | Package | Version |\n|---|---|---|\n" + "".join(rows)
