"""Calls and API requests that go on while a test disturbs the cluster."""
import base64
import contextlib
import json
import shlex

from installation import NUMBER, TIMEOUT_SECONDS
from kit.api import ApiKey, admin_token
from kit.sip import FollowingPhone
from kit.wait import until

# Far more than a handover needs, and far less than a name stays in a DNS cache.
MAX_GAP_SECONDS = 10


class Calls(contextlib.ExitStack):
    def __init__(self, release):
        super().__init__()
        self.release = release
        self.live = []
        self.ids = []

    def call_each_pod(self):
        """Leaves each pod with a live call, and with the record of an ended one."""
        ip = self.release.own_ip()
        for address in self.release.sip_addresses():
            with FollowingPhone("carrier", address, ip).dial(NUMBER) as short:
                short.await_audio(MAX_GAP_SECONDS)
                short.dialog.hang_up()
            long = self.enter_context(FollowingPhone("carrier", address, ip).dial(NUMBER))
            long.await_audio(MAX_GAP_SECONDS)
            self.live.append(long)
            self.ids += [short.dialog.call_id, long.dialog.call_id]

    def finish(self):
        """Checks that no call and no record is lost, and returns a summary."""
        for caller in self.live:
            caller.await_audio(MAX_GAP_SECONDS)
        gap = max(caller.longest_gap for caller in self.live)
        for caller in self.live:
            caller.dialog.hang_up()
        assert gap < MAX_GAP_SECONDS, f"a call was silent for {gap:.1f} s"
        until("each call has a record", lambda: not self.unrecorded())
        return f"{len(self.ids)} calls, longest gap {gap:.1f} s"

    def unrecorded(self):
        records = self.release.recorded_calls()
        return [call_id for call_id in self.ids if call_id not in records]


class ApiClient:
    """A pod that keeps sending requests with the operator's key to the Service, and repeats none."""

    def __init__(self, release):
        self.release = release
        secret = json.loads(release.shell("kubectl get secret eu -o json"))["data"]
        key = ApiKey(*(base64.b64decode(secret[name]).decode() for name in ["api-key", "api-secret"]))
        request = (f"timeout 10 wget -q -O /dev/null --header 'Authorization: Bearer {admin_token(key)}' --post-data {{}} "
                   "--header 'Content-Type: application/json' http://$EU_SERVICE_HOST:7880/twirp/livekit.SIP/ListSIPInboundTrunk")
        script = f"while sleep 0.1; do {request} && echo ok || busybox date; done"
        image = release.pods()["eu-0"]["spec"]["containers"][0]["image"]
        overrides = json.dumps({"spec": {"hostNetwork": True, "terminationGracePeriodSeconds": 1}})
        release.shell(shlex.join(["kubectl", "run", "client", "--image", image, "--overrides", overrides, "--command", "--", "sh", "-c", script]))
        release.shell(f"kubectl wait --for=condition=Ready pod/client --timeout {TIMEOUT_SECONDS}s")

    def finish(self):
        lines = self.release.shell("kubectl logs client").splitlines()
        errors = [line for line in lines if line != "ok"]
        assert lines and not errors, errors
        return f"{len(lines)} requests"
