"""The releases in the repository's history, and the upgrade from one of them."""
import re
import sys

from kit import ROOT
from kit.node import binary

# Unlike a tag, every full clone has these.
COMMITS = {"0.4.0": "00432b34"}


def former_release():
    """Returns the version of the release that this build must run beside.

    The newest fixture does not tell, because it is the build's own while a release is prepared. Nor does the build's version, which
    stays the same after the release.
    """
    schema = (ROOT / "crates/cluster/consensus/src/schema/mod.rs").read_text()
    return re.search(r'OLDEST_PEER_RELEASE: &str = "(.+)"', schema)[1]


def release_commit() -> str:
    """Returns the commit of the former release."""
    release = former_release()
    return COMMITS.get(release) or sys.exit(f"Add the commit of release {release} to COMMITS in {__file__}.")


def upgrade(node):
    """Restarts a node with the binary in TANDEM, as docs/operations/upgrades.md says."""
    node.stop()
    assert node.process.returncode == 0, f"{node} has ended with status {node.process.returncode}"
    node.binary = binary()
    node.start()
    node.await_ready()
