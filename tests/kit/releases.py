"""The releases in the repository's history, and the upgrade from one of them."""
import subprocess
import sys

from kit import ROOT
from kit.node import binary


def release_commit():
    """Returns the latest commit that has written a release's fixture. Unlike a tag, every full clone has it."""
    command = ["git", "log", "-1", "--format=%h", "--no-renames", "--diff-filter=AM", "--", "tests/releases/*/answers.json"]
    commit = subprocess.check_output(command, cwd=ROOT, text=True).strip()
    return commit or sys.exit("No commit has added a fixture to tests/releases: use a full clone, or set OLD to the binary of a release.")


def upgrade(node):
    """Restarts a node with the binary in TANDEM, as docs/operations/upgrades.md says."""
    node.stop()
    assert node.process.returncode == 0, f"{node} has ended with status {node.process.returncode}"
    node.binary = binary()
    node.start()
    node.await_ready()
