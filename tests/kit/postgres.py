"""Debian's PostgreSQL server."""
import os
import subprocess
import tempfile
from pathlib import Path


class Postgres:
    """A server with an empty database at a loopback address, for a `with` block. `settings` are those of postgresql.conf."""

    def __init__(self, host, **settings):
        self.host = host
        self.url = f"postgres://tandem@{host}/postgres"
        self.settings = settings
        self.folder = tempfile.TemporaryDirectory()
        os.chmod(self.folder.name, 0o777)
        self.programs = max(Path("/usr/lib/postgresql").glob("*/bin"))

    def __enter__(self):
        self.run("initdb", "--no-sync", "-U", "tandem", "-A", "trust", "-E", "UTF8", "data")
        Path(self.folder.name, "data/pg_hba.conf").write_text("host all all 127.0.0.0/8 trust\n")
        self.start()
        return self

    def __exit__(self, *_):
        self.stop()
        self.folder.cleanup()

    def run(self, program, *arguments):
        # PostgreSQL refuses to run as root.
        user = "postgres" if os.getuid() == 0 else None
        subprocess.run([self.programs / program, *arguments], cwd=self.folder.name, user=user, check=True, stdout=subprocess.DEVNULL)

    def start(self):
        options = "".join(f" -c {name}={value}" for name, value in self.settings.items())
        self.run("pg_ctl", "start", "-D", "data", "-l", "log", "-o", f"-h {self.host} -k ''{options}")

    def stop(self):
        self.run("pg_ctl", "stop", "-D", "data", "-m", "immediate")

    def query(self, statement, stdin=""):
        """Returns the rows as psql prints them without alignment."""
        command = [self.programs / "psql", "-XAtq", "-c", statement, self.url]
        return subprocess.run(command, input=stdin, text=True, check=True, stdout=subprocess.PIPE).stdout.strip()

    def log(self):
        return Path(self.folder.name, "log").read_text()
