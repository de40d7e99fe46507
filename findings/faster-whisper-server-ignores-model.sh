#!/usr/bin/env bash
# faster-whisper-server 0.0.3 offers OpenAI's transcription API, but reads the field `model_name` in place of `model`. With
# several models in its configuration, every request in OpenAI's form therefore selects `whisper-1`. A stand-in, which
# answers with the path of its model, replaces Whisper here, so that nothing is downloaded.
#
# Output seen:
#   model=german: models/default
#   model_name=german: models/german
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m pip install --quiet --no-compile --target packages faster-whisper-server==0.0.3 fastapi==0.170.9 httpx2==2.18.4
cat >models.yaml <<'YAML'
models:
  - {name: whisper-1, path: models/default}
  - {name: german, path: models/german}
YAML

FWS_CONFIG_PATH=models.yaml PYTHONPATH=packages python3 - <<'PYTHON'
import wave
from pathlib import Path
from types import SimpleNamespace

from fastapi.testclient import TestClient
from faster_whisper_server import app, models


class Model:
    def __init__(self, path, **_):
        self.path = path

    def transcribe(self, _audio, **_):
        return [SimpleNamespace(text=self.path)], None


models.WhisperModel = Model
with wave.open("second.wav", "wb") as sound:
    sound.setparams((1, 2, 16000, 0, "NONE", ""))
    sound.writeframes(bytes(32000))

seen = []
with TestClient(app) as client:
    for field in ("model", "model_name"):
        response = client.post("/v1/audio/transcriptions", data={field: "german"}, files={"file": Path("second.wav").read_bytes()})
        seen.append(f"{field}=german: {response.json()['text']}")
print(*seen, sep="\n")
assert seen == ["model=german: models/default", "model_name=german: models/german"]
PYTHON
