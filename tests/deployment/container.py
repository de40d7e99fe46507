"""Runs commands as a container engine would: in the image's files, as its user, with only the given mounts."""

import contextlib
import functools
import json
import os
import shlex
import signal
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from kit import wait

REPOSITORY = Path(__file__).resolve().parents[2]
IMAGE_ROOT = Path(os.environ["IMAGE_ROOT"])
TIMEOUT_SECONDS = 120


def last_stage():
    """The arguments of each instruction in the last stage of the Dockerfile. Of repeated ones, the last counts."""
    stage = (REPOSITORY / "cluster/Dockerfile").read_text().split("\nFROM ")[-1]
    return dict(line.split(" ", 1) for line in stage.splitlines()[1:] if line[:1].isupper())


IMAGE = last_stage()
ENTRYPOINT = json.loads(IMAGE["ENTRYPOINT"])
CMD = json.loads(IMAGE["CMD"])

until = functools.partial(wait.until, seconds=TIMEOUT_SECONDS)


def new_directory(owner="0:0", mode=0o755):
    directory = Path(tempfile.mkdtemp())
    os.chown(directory, *map(int, owner.split(":")))
    directory.chmod(mode)
    return directory


@dataclass
class Mount:
    source: Path
    target: str
    read_only: bool = False

    def commands(self):
        """Creates the mount point, and returns the commands that mount there."""
        point = IMAGE_ROOT / self.target.lstrip("/")
        point.parent.mkdir(parents=True, exist_ok=True)
        if self.source.is_dir():
            point.mkdir(exist_ok=True)
        else:
            point.touch()
        yield ["mount", "--rbind", str(self.source), str(point)]
        if self.read_only:
            yield ["mount", "-o", "remount,bind,ro", str(point)]


class Container:
    """A running command. The root is read-only, because all containers share it. `host` is a network namespace."""

    def __init__(self, command, env, mounts, host=None):
        self._env = env
        self._mounts = [Mount(IMAGE_ROOT, "/", read_only=True), Mount(Path("/dev"), "/dev"), *mounts]
        self._host = host
        self._log = new_directory() / "log"
        with self._log.open("w") as log:
            self._process = subprocess.Popen(self._wrap(command), stdout=log, stderr=log, start_new_session=True)

    def _wrap(self, command):
        variables = [IMAGE["ENV"], *(f"{name}={value}" for name, value in self._env.items())]
        chroot = ["chroot", "--userspec", IMAGE["USER"], str(IMAGE_ROOT)]
        start = ["/bin/busybox", "env", "-i", *variables, "sh", "-c", 'cd "$0"; exec "$@"', IMAGE["WORKDIR"]]
        steps = [step for mount in self._mounts for step in mount.commands()]
        steps.append(["exec", *chroot, *start, *command])
        enter = ["ip", "netns", "exec", self._host] if self._host else []
        return [*enter, "unshare", "--mount", "sh", "-ec", "\n".join(map(shlex.join, steps))]

    def exec(self, line):
        """The output of a command in this container, as with `docker exec`. It must succeed."""
        done = subprocess.run(self._wrap(shlex.split(line)), capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
        assert done.returncode == 0, f"{line}: {done.stderr}\n{self.log()}"
        return done.stdout

    def succeeds(self, command):
        return subprocess.run(self._wrap(command), capture_output=True, timeout=TIMEOUT_SECONDS).returncode == 0

    def members(self):
        return json.loads(self.exec("tandem cluster status --json"))["members"]

    def wait_for_voters(self, count):
        until(f"{count} voters", lambda: sum(member["is_voter"] for member in self.members()) == count)

    def log(self):
        return self._log.read_text()

    def wait(self):
        return self._process.wait(TIMEOUT_SECONDS)

    def wait_for_log(self, text):
        until(f"{text!r} in the log", lambda: text in self.log())

    def wait_for_page(self, url):
        def answers():
            assert self._process.poll() is None, self.log()
            # Like the probes of Kubernetes, this verifies no certificate.
            return subprocess.run(["curl", "-fs", "--insecure", "--noproxy", "*", "-o", "/dev/null", url]).returncode == 0

        until(url, answers)

    def stop(self):
        self._process.terminate()
        self.wait()
        self.kill()

    def kill(self):
        """Ends all processes of the container."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self.wait()
