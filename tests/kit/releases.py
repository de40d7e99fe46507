"""The releases in the repository's history, and the upgrade from one of them."""
import re
import subprocess
import sys

from kit import ROOT
from kit.node import binary


def former_release():
    """Returns the version of the release that this build must run beside.

    The newest fixture does not tell, because it is the build's own while a release is prepared. Nor does the build's version, which
    stays the same after the release.
    """
    schema = (ROOT / "crates/cluster/consensus/src/schema/mod.rs").read_text()
    return re.search(r'OLDEST_PEER_RELEASE: &str = "(.+)"', schema)[1]


def release_commit():
    """Returns the latest commit that has written the former release's fixture. Unlike a tag, every full clone has it."""
    fixture = f"tests/releases/{former_release()}/answers.json"
    command = ["git", "log", "-1", "--format=%h", "--no-renames", "--diff-filter=AM", "--", fixture]
    commit = subprocess.check_output(command, cwd=ROOT, text=True).strip()
    return commit or sys.exit(f"No commit has added {fixture}: use a full clone, or set OLD to the binary of that release.")


def upgrade(node):
    """Restarts a node with the binary in TANDEM, as docs/operations/upgrades.md says."""
    node.stop()
    assert node.process.returncode == 0, f"{node} has ended with status {node.process.returncode}"
    node.binary = binary()
    node.start()
    node.await_ready()
