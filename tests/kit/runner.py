"""Selects and runs the tests of a suite, and prints their results.

    with Runner("tests/example/run", TESTS) as runner:
        for name in runner.selected:
            runner.run(name, TESTS[name])

`cargo xtask` reads these lines. Each selected test has exactly one of the first three:

    test NAME ... ok (12.3 s)          a figure that the test returns follows as `ok, FIGURE`
    test NAME ... FAILED (12.3 s)
    test NAME ... FLAKY (12.3 s)       it passed only when it was repeated
    skipped: REASON
"""
import asyncio
import contextlib
import io
import multiprocessing
import os
import signal
import sys
import threading
import time
import traceback
from dataclasses import dataclass

from . import ROOT

_printing = threading.Lock()


def say(text):
    """Prints lines in one piece, also among threads."""
    with _printing:
        sys.stdout.write(f"{text}\n")
        sys.stdout.flush()


def note_skipped(reason):
    """Reports that tests cannot run here. In CI, that ends the program as a failure."""
    say(f"skipped: {reason}")
    if os.environ.get("CI"):
        sys.exit(1)


def skip(reason):
    """Ends a program whose tests cannot run here."""
    note_skipped(reason)
    sys.exit(0)


def isolate():
    """Starts the program again in a network namespace of its own, in which all ports are free."""
    if not os.environ.get("TANDEM_ISOLATED"):
        isolated = ROOT / "tests/kit/isolated"
        os.execve(isolated, [isolated, sys.executable, *sys.argv], os.environ | {"TANDEM_ISOLATED": "1"})


def run_main(main):
    """Runs a coroutine and returns its result. SIGTERM cancels it, which stops its processes."""
    async def cancellable():
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
        return await main

    return asyncio.run(cancellable())


@dataclass
class Attempt:
    """One run of a test. `failure` is a traceback, and `output` the text that the test has printed in another process."""

    name: str
    seconds: float = 0
    figure: object = None
    failure: str = ""
    output: str = ""

    @contextlib.contextmanager
    def observed(self):
        begun = time.monotonic()
        try:
            yield
        except Exception:
            self.failure = traceback.format_exc()
        self.seconds = time.monotonic() - begun


def attempt_in_process(item):
    name, test = item
    attempt = Attempt(name)
    with contextlib.redirect_stdout(io.StringIO()) as output, attempt.observed():
        attempt.figure = test()
    attempt.output = output.getvalue()
    return attempt


def matching(names, filters):
    """A filter selects the test with exactly this name, or else all whose names contain it."""
    def matches(name, text):
        return name == text if text in names else text in name

    if unknown := [text for text in filters if not any(matches(name, text) for name in names)]:
        sys.exit("\n".join([f"No test matches {', '.join(unknown)}. The tests are:", *names]))
    return [name for name in names if not filters or any(matches(name, text) for text in filters)]


class Runner:
    """A `with` block, whose end exits the program: with 0 only if all selected tests have passed.

    `command` runs the suite, and `filters` are by default the program's arguments. If at most `max_repeated` tests fail, the
    suite may run them again: see `to_repeat`. NO_REPEAT=1 forbids that.
    """

    def __init__(self, command, names, filters=None, max_repeated=0):
        self.command = command
        self.selected = matching(list(names), sys.argv[1:] if filters is None else filters)
        self.max_repeated = 0 if os.environ.get("NO_REPEAT") else max_repeated
        self.first_failures = {}
        self.results = {}

    def __enter__(self):
        return self

    def __exit__(self, _kind, error, _traceback):
        if error and not isinstance(error, Exception):
            return
        if error:
            say("".join(traceback.format_exception(error)).rstrip())
        for name in self.selected:
            if name not in self.results:
                self.conclude(self.first_failures.get(name, Attempt(name)), "FAILED")
        failed = [name for name, result in self.results.items() if result == "FAILED"]
        say(" ".join([f"{len(self.results) - len(failed)} passed, {len(failed)} failed", *failed]))
        sys.exit(1 if failed or error else 0)

    def run(self, name, test, *arguments):
        """Runs a test in this thread."""
        attempt = Attempt(name)
        with attempt.observed():
            attempt.figure = test(*arguments)
        self.record(attempt)

    async def run_async(self, name, test, *arguments):
        attempt = Attempt(name)
        with attempt.observed():
            attempt.figure = await test(*arguments)
        self.record(attempt)

    def run_in_processes(self, tests, jobs):
        """Runs the selected ones among `tests`, a dictionary by name, in their order and `jobs` at a time."""
        items = [item for item in tests.items() if item[0] in self.selected]
        # Forked workers inherit the handler of SIGTERM, which stops their nodes.
        with multiprocessing.get_context("fork").Pool(max(1, min(jobs, len(items)))) as pool:
            for attempt in pool.imap_unordered(attempt_in_process, items):
                self.record(attempt)
            # Without this, the end of the block would send SIGTERM to idle workers.
            pool.close()
            pool.join()

    def to_repeat(self):
        """Returns the names of the failed tests that may run once more."""
        return list(self.first_failures) if len(self.first_failures) <= self.max_repeated else []

    def record(self, attempt):
        is_repetition = attempt.name in self.first_failures
        if not attempt.failure:
            self.conclude(attempt, "FLAKY" if is_repetition else "ok")
        elif self.max_repeated and not is_repetition:
            self.first_failures[attempt.name] = Attempt(attempt.name, attempt.seconds)
            say(f"-- the first attempt of {attempt.name} has failed\n{attempt.output}{attempt.failure.rstrip()}")
        else:
            self.conclude(attempt, "FAILED")

    def conclude(self, attempt, result):
        self.results[attempt.name] = result
        lines = (attempt.output + attempt.failure).splitlines()
        if result != "ok":
            lines.append(f"repeat it with: {self.command} {attempt.name}")
        elif attempt.figure:
            result = f"ok, {' '.join(str(attempt.figure).split())}"
        say("\n".join([*lines, f"test {attempt.name} ... {result} ({attempt.seconds:.1f} s)"]))
