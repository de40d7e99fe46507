"""The CAs of the tests. Clients trust the file `root` of a CA."""
import contextlib
import http.client
import json
import os
import ssl
import subprocess

from internet import DNS_PORT, OUTSIDE_IP
from kit.resources import program
from kit.wait import DEADLINE_SECONDS, until

ACME_PORT = 14000
MANAGEMENT_PORT = 15000
LIFETIME_DAYS = 90


class FileCa:
    """Writes certificates to files."""

    def __init__(self, folder):
        self.folder = folder
        self.root, self.root_key = self.create("root", LIFETIME_DAYS)

    def issue(self, name, days_left=LIFETIME_DAYS):
        """Returns the files of a certificate and its key. `name` begins with `DNS:` or `IP:`."""
        extensions = ["-addext", f"subjectAltName={name}", "-addext", "basicConstraints=CA:FALSE"]
        return self.create("server", days_left, "-CA", self.root, "-CAkey", self.root_key, *extensions)

    def create(self, stem, days_left, *options):
        certificate, key = self.folder / f"{stem}.pem", self.folder / f"{stem}.key"
        subprocess.run([
            "faketime", "-f", f"{days_left - LIFETIME_DAYS:+}d",
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-subj", f"/CN={stem}",
            "-days", str(LIFETIME_DAYS), "-out", certificate, "-keyout", key, *options,
        ], check=True, capture_output=True)
        # The nodes run as another user.
        key.chmod(0o644)
        return certificate, key


class Pebble:
    """Let's Encrypt's test server, on the outside host. `options` make `tandem serve` use it."""

    def __init__(self, internet, lifetime_seconds=LIFETIME_DAYS * 86400):
        self.log_file = internet.folder / "pebble.log"
        self.root = internet.folder / "pebble-root.pem"
        self.https_ca = FileCa(internet.folder)
        self.options = ["--acme-directory", f"https://{OUTSIDE_IP}:{ACME_PORT}/dir", "--acme-ca", self.https_ca.root]
        certificate, key = self.https_ca.issue(f"IP:{OUTSIDE_IP}")
        config = internet.folder / "pebble.json"
        config.write_text(json.dumps({"pebble": {
            "listenAddress": f"{OUTSIDE_IP}:{ACME_PORT}",
            "managementListenAddress": f"{OUTSIDE_IP}:{MANAGEMENT_PORT}",
            "certificate": str(certificate),
            "privateKey": str(key),
            "httpPort": 80,
            "certificateValidityPeriod": lifetime_seconds,
        }}))
        # By default, Pebble delays validations, rejects nonces and reuses authorizations, all at random.
        environment = {"PATH": os.environ["PATH"], "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"}
        command = ["pebble", "-config", config, "-dnsserver", f"{OUTSIDE_IP}:{DNS_PORT}"]
        with internet.outside.inside():
            internet.cleanup.enter_context(program(command, self.log_file, environment))
            until("Pebble starts", lambda: self.get(ACME_PORT, "/dir"))
            self.root.write_bytes(until("Pebble has a root", lambda: self.get(MANAGEMENT_PORT, "/roots/0")))

    def get(self, port, path):
        context = ssl.create_default_context(cafile=self.https_ca.root)
        connection = http.client.HTTPSConnection(OUTSIDE_IP, port, timeout=DEADLINE_SECONDS, context=context)
        with contextlib.closing(connection), contextlib.suppress(ConnectionRefusedError):
            connection.request("GET", path, headers={"User-Agent": "test"})
            return connection.getresponse().read()

    def accounts(self):
        """Returns the number of nodes that have ordered, because each creates an account before its first order."""
        return self.log_file.read_text().count("accounts in memory")
