"""Finds the code blocks of a page, and runs them as a reader types them. The header of `walkthrough` describes their markup."""
import os
import re
import signal
import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path

from kit import ROOT

# The longest time for one block, in seconds.
TIMEOUT = 120

SET_UP = ROOT / "docs/recipes/README.md"
SET_UP_LINK = "README.md#set-up-a-test-node"


@dataclass
class Block:
    page: Path
    line: int
    # "sh", "python", "Ctrl-C", or the language of a file to save.
    language: str
    code: str = ""
    note: str = ""
    expected: list[str] = field(default_factory=list)

    def missing_lines(self, output):
        """Returns the expected lines that `output` lacks. The widths of columns do not count."""
        lines = [" ".join(line.split()) for line in output.splitlines()]
        patterns = {line: ".*".join(map(re.escape, " ".join(line.split()).split("…"))) for line in self.expected}
        return [line for line, pattern in patterns.items() if not any(re.fullmatch(pattern, other) for other in lines)]


def blocks(page):
    text = page.read_text()
    found = blocks(SET_UP) if SET_UP_LINK in text else []
    note = ""
    for part in re.finditer(r"<!-- test: (.*?) -->|^ *```(\w*)\n(.*?)^ *```", text, re.MULTILINE | re.DOTALL):
        comment, language, code = part.groups()
        line = text.count("\n", 0, part.start()) + 1
        if comment and comment.startswith("stop, "):
            break
        if language == "mermaid":
            continue
        if comment == "Ctrl-C":
            found.append(Block(page, line, comment))
        elif comment in ("keeps running", "repeat") or (comment or "").startswith(("skip, ", "save as ", "installs ")):
            note = comment
        elif language == "text" and found and not note:
            found[-1].expected += filter(str.strip, code.splitlines())
        elif language in ("sh", "python") or note.startswith(("skip, ", "save as ")):
            found.append(Block(page, line, language, code, note))
            note = ""
        else:
            sys.exit(f"{page}:{line}: this cannot be run; see the header of tests/book/walkthrough")
    return [block for block in found if not block.note.startswith("skip")]


class Reader:
    """The terminals of a reader. Variables and the working directory carry over from one block to the next."""

    def __init__(self, home, folder, path):
        """The terminals begin in `folder`, with `path` as their PATH. The blocks' logs go to `home`."""
        self.home = home
        self.running = []
        self.variables = {"PATH": path, "HOME": str(home), "PWD": str(folder), "LANG": "C.UTF-8"}

    def follow_all(self, blocks):
        """Ends the program at the first block that fails."""
        for block in blocks:
            try:
                mistake = self.follow(block)
            except subprocess.TimeoutExpired:
                mistake = f"the block has not ended after {TIMEOUT} s"
            if mistake:
                sys.exit(f"{block.page}:{block.line}: {mistake}")

    def follow(self, block):
        """Returns what is wrong, or None."""
        if block.language == "Ctrl-C":
            return self.interrupt()
        if block.note.startswith("save as "):
            Path(self.variables["PWD"], block.note.removeprefix("save as ")).write_text(block.code)
            return None
        if block.note.startswith("installs "):
            return self.install(block)
        log = self.home / f".{block.page.stem}.{block.line}.log"
        deadline = time.monotonic() + TIMEOUT
        process = self.start(block, log)
        if block.note == "keeps running":
            self.running.append(process)
            while block.missing_lines(log.read_text()) and process.poll() is None and time.monotonic() < deadline:
                time.sleep(0.1)
            has_failed = process.poll() is not None
        else:
            has_failed = process.wait(TIMEOUT) != 0
            while block.note == "repeat" and (has_failed or block.missing_lines(log.read_text())) and time.monotonic() < deadline:
                time.sleep(0.1)
                has_failed = self.start(block, log).wait(TIMEOUT) != 0
            self.keep_variables()
        if has_failed:
            return f"the block has ended with a failure, or too early:\n{log.read_text()}"
        if missing := block.missing_lines(log.read_text()):
            return f"the block does not print {missing}:\n{log.read_text()}"
        return None

    def install(self, block):
        """Activates an environment of tests/setup, if it has the packages that the block names. No registry can be reached here."""
        programs = ROOT / "target/tools" / block.note.removeprefix("installs ") / "bin"
        self.variables["PATH"] = f"{programs}:{self.variables['PATH']}"
        for package in re.search(r"^pip install (.+)", block.code, re.MULTILINE)[1].split():
            look_up = f"import importlib.metadata; importlib.metadata.version({package!r})"
            if subprocess.run([programs / "python3", "-c", look_up], check=False).returncode:
                return f"{programs.parent} lacks the package {package}"
        return None

    def start(self, block, log):
        if block.language == "python":
            command = ["python3", "-u", "-c", block.code]
        else:
            command = ["bash", "-aeu", "-o", "pipefail", "-c", f'{block.code}\nenv -0 >"$HOME/.variables"']
        # Ctrl-C must work although `isolated` runs this program in the background, where SIGINT is ignored.
        command = ["env", "--default-signal=INT", *command]
        with log.open("w") as output:
            return subprocess.Popen(command, cwd=self.variables["PWD"], env=self.variables, start_new_session=True,
                                    stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def keep_variables(self):
        file = self.home / ".variables"
        if file.exists():
            self.variables = dict(entry.split("=", 1) for entry in file.read_text().split("\0") if entry)
            file.unlink()

    def interrupt(self):
        while self.running:
            process = self.running.pop()
            if process.poll() is not None:
                return f"a block has ended before Ctrl-C: {process.args[-1]}"
            os.killpg(process.pid, signal.SIGINT)
            process.wait(TIMEOUT)
        return None
