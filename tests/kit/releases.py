"""The releases in the repository's history."""
import subprocess
import sys

from kit import ROOT


def release_commit():
    """Returns the latest commit that has written a release's fixture. Unlike a tag, every full clone has it."""
    command = ["git", "log", "-1", "--format=%h", "--no-renames", "--diff-filter=AM", "--", "tests/releases/*/answers.json"]
    commit = subprocess.check_output(command, cwd=ROOT, text=True).strip()
    return commit or sys.exit("No commit has added a fixture to tests/releases: use a full clone, or set OLD to the binary of a release.")
