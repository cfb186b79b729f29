"""Workers that take jobs from lists. Each app also runs its own producer."""
import itertools
import os
import signal
from time import sleep

from client import Redis
from runtime import bug, done, every, on_shutdown, stop_loop

# How long orphaned workers keep running. It outlasts a scenario, but doesn't leave them on the machine forever.
ORPHAN_SECONDS = 240


def produce(pause, queue="jobs"):
    redis, ids, copies = Redis(), itertools.count(), 1

    def push():
        job = next(ids)
        for _ in range(copies):
            redis("LPUSH", queue, job)

    def recovered():
        nonlocal queue, copies
        if bug("pushes-to-wrong-queue"):
            queue = "default"
        if bug("pushes-twice"):
            copies = 2

    every(pause, push, on_error=lambda _: bug("producer-dies") and stop_loop(), on_recovery=recovered)


def consume(job_seconds, queue="jobs", on_error=None):
    redis, blocks, discards = Redis(), True, False

    def work():
        job = redis("BRPOP", queue, 1) if blocks else redis("RPOP", queue)
        if job and not discards:
            sleep(job_seconds)
            redis("SET", f"result:{queue}:{job[1] if blocks else job}", "ok", "EX", 60)
            done(queue)

    def recovered():
        nonlocal queue, blocks, discards
        blocks, discards = not bug("busy-polls"), bug("discards-jobs")
        if bug("pops-wrong-queue"):
            queue = "default"

    every(lambda: 0 if blocks else 0.05, work, on_error, recovered)


def list_queue():
    """Five workers that can each handle two jobs per second, for a load of six per second."""
    survivors = 0 if bug("all-workers-die") else 1 if bug("most-workers-die") else 2 if bug("falls-behind") else 5
    produce(1 / 6)
    for index in range(5):
        consume(0.5, on_error=None if index < survivors else lambda _: stop_loop())


def reliable_queue():
    """Each worker keeps its job in a processing list, and requeues that list when it connects."""
    def start_worker(processing):
        def requeue(redis):
            if not (redis.has_connected and bug("jobs-stranded")):
                while redis.execute("LMOVE", processing, "jobs", "RIGHT", "RIGHT"):
                    pass

        def work():
            nonlocal job
            if not (job and failed and bug("repeats-one-job")):
                job = redis("BLMOVE", "jobs", processing, "RIGHT", "LEFT", 1)
            if job:
                sleep(0.5)
                redis("SET", f"result:{job}", "ok", "EX", 60)
                if redis("LREM", "processing:0" if failed and bug("acks-wrong-list") else processing, 1, job):
                    done("job")

        def on_error(_):
            nonlocal failed
            failed = True

        redis, job, failed = Redis(requeue), None, False
        every(0, work, on_error)

    produce(0.2)
    for index in range(1, 5):
        start_worker(f"processing:{index}")


def prefork():
    """A parent process that produces jobs, and three worker processes. Two workers are enough for the load."""
    parent = os.getpid()

    def fork_worker(index):
        def on_error(_):
            if index == 0 and bug("one-process-exits"):
                os._exit(1)
            if (index == 1 and bug("one-process-hangs")) or bug("crash-leaves-children"):
                stop_loop()

        if child := os.fork():
            return child
        consume(0.2, on_error=on_error)
        while os.getppid() == parent:
            sleep(0.2)
        if bug("crash-leaves-children"):
            sleep(ORPHAN_SECONDS)
        os._exit(0)

    def stop_workers():
        for child in children:
            os.kill(child, signal.SIGTERM)

    children, redis = [fork_worker(index) for index in range(3)], Redis()
    on_shutdown.append(stop_workers)
    produce(1 / 6)
    every(1, lambda: redis("SET", "supervisor:alive", 1, "EX", 10), lambda _: bug("crash-leaves-children") and os._exit(1))
