"""Tests Celery with Redis as both the message broker and the result backend."""
import os
import subprocess
import sys

import celery

url = f"redis://{os.environ.get('REDIS_HOST')}:{os.environ.get('REDIS_PORT') or 0}/0"
app = celery.Celery("tasks", broker=url, backend=url)


@app.task
def add(a, b):
    return a + b


def main():
    if "--version" in sys.argv:
        print("celery", celery.__version__)
        return

    worker = subprocess.Popen([sys.executable, "-m", "celery", "-A", "tasks", "worker", "--pool", "solo", "--loglevel", "ERROR"], stdout=subprocess.DEVNULL)
    try:
        from tasks import add as task  # Use the task name that the worker registered.

        results = [task.apply_async((number, 1), countdown=number % 2) for number in range(10)]
        print("disturb", flush=True)
        sys.stdin.readline()
        results += [task.apply_async((number, 1)) for number in range(10, 20)]
        sums = [result.get(timeout=60) for result in results]
        assert sums == list(range(1, 21)), f"Error: unexpected sums: {sums}"
    finally:
        worker.terminate()
        worker.wait()


if __name__ == "__main__":
    main()
