"""The bug switches, the lifetime of the process, and the retry loop that all apps share."""
import json
import os
import random
import signal
import tempfile
import threading
from pathlib import Path
from time import monotonic, sleep
from urllib.parse import urlsplit

RETRY_SECONDS = 0.5
CASES = json.loads(Path(__file__).with_name("cases.json").read_text())
APPS = {case["name"]: case for case in CASES["apps"]}
BUGS = {case["name"]: case for case in CASES["bugs"]}

enabled_bugs = set()
on_shutdown = []


def bug(name):
    assert name in BUGS, name
    return name in enabled_bugs


def cache_uri():
    return urlsplit(os.environ["CACHE_URI"])


def seeded(purpose):
    """Returns a separate generator for each purpose, so that thread scheduling doesn't change its sequence."""
    return random.Random(f"{os.environ.get('SEED', 1)}/{purpose}")


def log(line):
    try:
        os.write(1, f"{line}\n".encode())
    except BrokenPipeError:
        pass


def done(work):
    if "TRACE" in os.environ:
        log(f"done {work}")


def state_file(name):
    directory = Path(os.environ.get("STATE_DIR") or Path(tempfile.gettempdir(), f"recovery-{cache_uri().port}"))
    directory.mkdir(parents=True, exist_ok=True)
    return directory / name


def hang():
    threading.Event().wait()


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def stop_loop():
    """Ends the calling thread. The process keeps running."""
    raise SystemExit


def every(pause, step, on_error=None, on_recovery=None):
    """Repeats a step in a new thread, and retries after errors. The pause is in seconds, or is a function that returns seconds."""
    def loop():
        failures, penalty, deadline = 0, 0, float("inf")
        while monotonic() < deadline:
            try:
                step()
            except OSError as error:
                failures += 1
                if failures == 1:
                    log(f"{type(error).__name__}: {error}")
                handle_error(error, failures)
                if on_error:
                    on_error(error)
                if bug("backoff-never-reset"):
                    penalty = min(0.25 * failures, 3)
                sleep(RETRY_SECONDS * (1000 if bug("backoff-in-wrong-unit") else 1))
                continue

            if failures and on_recovery:
                on_recovery()
            if failures and bug("stops-after-3-seconds"):
                deadline = monotonic() + 3
            failures = 0
            sleep(penalty + (pause() if callable(pause) else pause))

    spawn(loop)


def handle_error(error, failures):
    if bug("exits"):
        os._exit(1)
    if bug("exits-with-zero"):
        os._exit(0)
    if bug("exits-then-hangs"):
        state_file("crashed").touch()
        os._exit(1)
    if bug("hangs-first-time") and not state_file("hung").exists():
        state_file("hung").touch()
        hang()
    if bug("gives-up") and failures >= 10:
        stop_loop()
    if bug("wrongpass-is-fatal") and str(error).startswith("WRONGPASS"):
        stop_loop()
    if bug("oom-is-fatal") and str(error).startswith("OOM"):
        stop_loop()
    if bug("timeout-is-fatal") and isinstance(error, TimeoutError):
        stop_loop()


def run(app):
    def shut_down(*_):
        try:
            for callback in on_shutdown:
                callback()
        finally:
            os._exit(0)

    signal.signal(signal.SIGTERM, shut_down)
    signal.signal(signal.SIGINT, shut_down)
    if bug("exits-then-hangs") and state_file("crashed").exists():
        state_file("crashed").unlink()
        log("Waiting for the previous instance to shut down.")
    else:
        app()
    while True:
        sleep(1)
