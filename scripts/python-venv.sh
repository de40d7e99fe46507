# shellcheck shell=bash
# Sourced in the folder of an example. Unless PYTHON is set, it installs requirements.txt into .venv and sets PYTHON.

fail() {
    echo "error: $1" >&2
    exit 1
}

if [ -z "${PYTHON:-}" ]; then
    PYTHON=.venv/bin/python
    # The copy is made last, so that an interrupted installation is repeated.
    if ! cmp -s requirements.txt .venv/requirements.txt; then
        echo "Installing Python packages into $PWD/.venv"
        python3 -m venv .venv || fail "install Python with venv: sudo apt-get install python3-venv"
        "$PYTHON" -m pip install --quiet --disable-pip-version-check -r requirements.txt
        cp requirements.txt .venv/
    fi
fi
