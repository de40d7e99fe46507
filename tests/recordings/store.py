"""A stand-in for Amazon S3 and for the services that give a node its credentials. It checks no signature."""
import hashlib
import itertools
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote, urlsplit

EXPIRY = "2099-01-01T00:00:00Z"


class Handler(BaseHTTPRequestHandler):
    def serve(self):
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        query = dict(parse_qsl(url.query, keep_blank_values=True))
        status, fields, content = self.server.answer(self.command, unquote(url.path), query, self.headers, body)
        self.server.after(self.command, query)
        self.send_response(status)
        for name, value in (fields | {"Content-Length": len(content)}).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *_):
        pass


class Store(ThreadingHTTPServer):
    """Every bucket keeps versions, and demands a checksum. A delete marker is a version with None. For a `with` block."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.versions_by_path = {}
        self.parts_by_upload = {}
        self.ids = map("v{}".format, itertools.count())
        self.is_locked = False
        # The ids of the keys that have signed, and the paths at which credentials were fetched.
        self.signers = set()
        self.fetches = []
        # Runs between the effect of a request and its response.
        self.after = lambda method, query: None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_):
        """A killed node takes no response."""

    def settings(self, bucket):
        return {"bucket": bucket, "endpoint": self.url, "access_key": "key", "secret": "secret"}

    def files(self):
        return [path for path, versions in list(self.versions_by_path.items()) for content in list(versions.values()) if content is not None]

    def answer(self, method, path, query, fields, body):
        if re.match("/(pod|sts|latest)", path):
            return 200, {}, self.credentials(path).encode()
        self.signers.add(re.search(r"(?:^|Credential=)(\w+)/", query.get("X-Amz-Credential") or fields["Authorization"])[1])
        if "versions" in query:
            return 200, {}, self.listing(path, query["prefix"]).encode()
        if method == "PUT" and "x-amz-checksum-sha256" not in fields:
            return 400, {}, b""
        if "uploads" in query or "uploadId" in query:
            return self.multipart(method, path, query, body)
        if method == "PUT":
            return 200, self.add(path, body), b""
        if method == "DELETE":
            return self.delete(path, query.get("versionId"))
        version, content = next(reversed(self.versions_by_path.get(path, {}).items()), (None, None))
        if content is None:
            return 404, {"x-amz-delete-marker": "true", "x-amz-version-id": version} if version else {}, b""
        return self.read(version, content, fields["Range"])

    def credentials(self, path):
        if path == "/latest/api/token" or path.endswith("security-credentials/"):
            return "name"
        key = path.split("/")[1]
        self.fetches.append(key)
        values = {"AccessKeyId": key, "SecretAccessKey": "secret", "Token": "token", "SessionToken": "token", "Expiration": EXPIRY}
        if key != "sts":
            return json.dumps(values)
        tags = "".join(f"<{name}>{value}</{name}>" for name, value in values.items())
        return f"<Response><AssumeRoleWithWebIdentityResult><Credentials>{tags}</Credentials></AssumeRoleWithWebIdentityResult></Response>"

    def listing(self, bucket, key):
        versions = self.versions_by_path.get(bucket + key, {}).items()
        rows = [f"<Version><Key>{key}</Key><VersionId>{one}</VersionId><Size>{len(content)}</Size></Version>" for one, content in versions if content]
        return f"<ListVersionsResult><IsTruncated>false</IsTruncated>{''.join(rows)}</ListVersionsResult>"

    def add(self, path, content):
        version = next(self.ids)
        self.versions_by_path.setdefault(path, {})[version] = content
        return {"ETag": '"1"', "x-amz-version-id": version}

    def multipart(self, method, path, query, body):
        if "uploads" in query:
            upload = next(self.ids)
            self.parts_by_upload[upload] = []
            return 200, {}, f"<Result><UploadId>{upload}</UploadId></Result>".encode()
        if query["uploadId"] not in self.parts_by_upload:
            return 404, {}, b""
        if method == "PUT":
            self.parts_by_upload[query["uploadId"]].append(body)
            return 200, {"ETag": hashlib.sha256(body).hexdigest()}, b""
        parts = self.parts_by_upload.pop(query["uploadId"])
        return (204, {}, b"") if method == "DELETE" else (200, self.add(path, b"".join(parts)), b"<Result><ETag>1</ETag></Result>")

    def delete(self, path, version):
        if not version:
            return 204, self.add(path, None) | {"x-amz-delete-marker": "true"}, b""
        versions = self.versions_by_path.get(path, {})
        if self.is_locked and versions.get(version) is not None:
            return 403, {}, b""
        versions.pop(version, None)
        return 204, {}, b""

    @staticmethod
    def read(version, content, wanted):
        fields = {"x-amz-version-id": version, "ETag": '"1"', "Last-Modified": "Tue, 05 Jan 2027 12:00:00 GMT"}
        if not wanted:
            return 200, fields, content
        first, last = map(int, re.findall(r"\d+", wanted))
        return 206, fields | {"Content-Range": f"bytes {first}-{last}/{len(content)}"}, content[first:last + 1]
