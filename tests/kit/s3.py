"""SeaweedFS as an S3 server whose bucket keeps versions. It has a fixed port, so the test needs `runner.isolate`."""
import contextlib
import json
import subprocess
from pathlib import Path
from urllib.parse import quote
from xml.etree import ElementTree

from . import ROOT
from .resources import free_port, program
from .wait import until

WEED = ROOT / "target/tools/seaweedfs/bin/weed"
ENDPOINT = "http://127.0.0.1:8333"
BUCKET = "calls"
ACCESS_KEY = "tandem"
SECRET = "only-for-tests"
VERSIONING = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
# The value of `recordings.s3`.
SETTINGS = {"bucket": BUCKET, "endpoint": ENDPOINT, "region": "us-east-1", "access_key": ACCESS_KEY, "secret": SECRET}


def request(method, path, body=""):
    """Returns the body of the response, or None after a failure. curl signs the request, and expects a sorted query."""
    command = ["curl", "-sf", "--noproxy", "*", "-X", method, "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", f"{ACCESS_KEY}:{SECRET}",
               "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *(["-H", "Content-Type: application/xml", "-d", body] if body else []),
               f"{ENDPOINT}/{BUCKET}{path}"]
    done = subprocess.run(command, capture_output=True, check=False)
    return done.stdout if done.returncode == 0 else None


def versions():
    """Returns the content of every version of every object, by its key and version."""
    listing = ElementTree.fromstring(request("GET", "?versions="))
    assert listing.findtext("{*}IsTruncated") == "false", "the bucket has more versions than one page"
    paths = [f"/{quote(one.findtext('{*}Key'))}?versionId={one.findtext('{*}VersionId')}" for one in listing.findall("{*}Version")]
    return {path: request("GET", path) for path in paths if "/?" not in path}


@contextlib.contextmanager
def server(folder):
    """Runs the server with an empty bucket. Its data and its log are in `folder`."""
    data = folder / "s3"
    data.mkdir()
    identity = {"name": "tandem", "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET}], "actions": ["Admin"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    # Its parts talk over sockets in /tmp that are named after these ports, and that other network namespaces see too.
    ports = {part: free_port() for part in ("master", "volume", "filer", "s3")}
    command = [WEED, "server", "-ip=127.0.0.1", f"-dir={data}", "-master.volumeSizeLimitMB=64", "-master.electionTimeout=1s", "-volume.max=32",
               "-volume.minFreeSpace=0", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"]
    with contextlib.ExitStack() as stack:
        for part, port in ports.items():
            command.append(f"-{part}.port.grpc={port}")
            stack.callback(Path(f"/tmp/seaweedfs-{part}-grpc-{port}.sock").unlink, missing_ok=True)
        stack.enter_context(program(command, folder / "s3.log"))
        until("the S3 server makes a bucket", lambda: request("PUT", "") is not None)
        assert request("PUT", "?versioning=", VERSIONING) is not None
        assert b"Enabled" in request("GET", "?versioning=")
        yield
