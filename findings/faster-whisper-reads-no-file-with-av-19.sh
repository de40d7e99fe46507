#!/usr/bin/env bash
# faster-whisper 1.2.1 accepts any PyAV from 11 on, but passes an argument that PyAV 19 no longer has. Since pip chooses that
# version on Python 3.12 and later, a fresh installation there cannot read any audio file. Needs such a Python: PYTHON names it.
#
# Output seen:
#   av 18.1.1: 16000 samples
#   av 19.1.0: open() got an unexpected keyword argument 'metadata_errors'
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
for python in "${PYTHON:-python3}" python3.{12,13,14} ~/.pyenv/versions/3.1[2-9]*/bin/python; do
    "$python" -c 'import sys; sys.exit(sys.version_info < (3, 12))' 2>/dev/null && break
done
"$python" -m venv venv

for version in 18.1.1 19.1.0; do
    venv/bin/pip install --quiet --no-compile --disable-pip-version-check faster-whisper==1.2.1 "av==$version"
    venv/bin/python - <<'PYTHON' | tee -a seen
import wave

import av
from faster_whisper import decode_audio

with wave.open("second.wav", "wb") as sound:
    sound.setparams((1, 2, 16000, 0, "NONE", ""))
    sound.writeframes(bytes(32000))
try:
    print(f"av {av.__version__}: {len(decode_audio('second.wav'))} samples")
except TypeError as error:
    print(f"av {av.__version__}: {error}")
PYTHON
done
grep -qx 'av 18.1.1: 16000 samples' seen
grep -q "^av 19.1.0: .*unexpected keyword argument 'metadata_errors'" seen
