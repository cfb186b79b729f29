"""Apps that recover from Redis faults, unless a planted bug is switched on. cases.json lists the apps and the bugs.

Usage: python3 main.py APP [BUG...]

CACHE_URI  The Redis server, as redis://[:PASSWORD@]HOST:PORT. TLS isn't supported.
PORT       The HTTP port of a web app.
SEED       The seed of the random traffic. The default is 1.
STATE_DIR  An empty directory for the files that outlive a process. The default is a temporary directory named after the Redis port.
TRACE      If set, the app prints a line for each unit of work that it completes.
"""
import sys

sys.dont_write_bytecode = True

import importlib

import runtime


def main(name=None, *bugs):
    if name not in runtime.APPS:
        sys.exit(f"{__doc__}\nApps: {', '.join(runtime.APPS)}")
    available = [bug for bug, case in runtime.BUGS.items() if case["app"] == name or case.get("anyApp")]
    if not set(bugs) <= set(available):
        sys.exit(f"The bugs of {name} are: {', '.join(available)}")

    runtime.enabled_bugs.update(bugs)
    module = importlib.import_module(runtime.APPS[name]["module"])
    runtime.run(getattr(module, name.replace("-", "_")))


main(*sys.argv[1:])
