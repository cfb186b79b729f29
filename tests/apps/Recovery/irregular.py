"""Correct workers whose rates or keys change for reasons other than a bug."""
import collections
import itertools
import uuid
from time import monotonic, sleep

from client import Redis
from queues import consume, produce
from runtime import done, every, seeded, stop_loop


def count(pause, key):
    def step():
        redis("INCR", key)
        done("count")

    redis = Redis()
    every(pause, step)


def poisson():
    """Two queues with random arrivals, at three jobs per second and at one every two seconds."""
    jobs, emails = seeded("jobs"), seeded("emails")
    produce(lambda: jobs.expovariate(3))
    produce(lambda: emails.expovariate(0.5), "emails")
    consume(0.05)
    consume(0.05, "emails")


def rare_work():
    """A heartbeat, work that occurs every six seconds on average, and a job that runs every 20 seconds."""
    random = seeded("audits")
    count(2, "heartbeats")
    count(lambda: random.expovariate(1 / 6), "audits")
    count(20, "backups")


def bursts():
    """Bursts of about 30 jobs, separated by up to 10 idle seconds."""
    random = seeded("bursts")
    produce(lambda: random.uniform(3, 10) if random.random() < 1 / 30 else 0.08)
    consume(0.02)


def changing_load():
    """The load alternates between two and six jobs per second, every 15 to 30 seconds."""
    start, period = monotonic(), seeded("period").uniform(15, 30)
    produce(lambda: 1 / 2 if (monotonic() - start) // period % 2 else 1 / 6)
    consume(0.05)


def startup_job():
    """An import that finishes after 10 to 30 seconds of work, next to steady work."""
    redis, rows = Redis(), list(range(seeded("rows").randint(50, 150)))

    def import_row():
        redis("HSET", f"import:{rows[-1]}", "state", "imported")
        rows.pop()
        if not rows:
            stop_loop()

    every(0.2, import_row)
    count(0.5, "heartbeats")


def startup_backlog():
    """The worker runs at five times its usual rate until it has drained the jobs that are queued at startup."""
    redis, size = Redis(), seeded("backlog").randint(100, 200)

    def fill():
        missing = size - redis("LLEN", "jobs")
        if missing > 0:
            redis("LPUSH", "jobs", *range(missing))
        stop_loop()

    every(0, fill)
    produce(0.5)
    consume(0.1)


def buffering_producer():
    """The producer buffers jobs during a fault. The worker then runs at three times its usual rate to catch up."""
    redis, outbox, ids = Redis(), collections.deque(), itertools.count()

    def flush():
        while outbox:
            redis("LPUSH", "jobs", outbox[0])
            outbox.popleft()

    every(0.25, lambda: outbox.append(next(ids)))
    every(0.1, flush)
    consume(0.08)


def exponential_backoff():
    """Three loops that back off for up to eight seconds with jitter, and therefore resume at different times."""
    def start_loop(random):
        def step():
            for attempt in itertools.count():
                try:
                    redis("INCR", "samples")
                    return done("sample")
                except OSError:
                    sleep(min(2 ** attempt, 32) * 0.25 * random.uniform(0.5, 1))

        redis = Redis()
        every(0.5, step)

    for index in range(3):
        start_loop(seeded(index))


def instance_id():
    """Keys contain an ID of the process or of the connection. The IDs don't depend on the seed, so that a restart changes them."""
    connection = None

    def register(_):
        nonlocal connection
        connection = uuid.uuid4().hex[:12]

    def announce():
        with redis.connected():
            redis("SET", f"presence:{connection}", 1, "EX", 10)
        done("presence")

    redis = Redis(register)
    every(0.5, announce)
    # Like the suffix of a Kubernetes pod name, this ID can consist of letters only.
    suffix = "".join("bcdfghjklmnpqrstvwxz2456789"[byte % 27] for byte in uuid.uuid4().bytes[:5])
    count(0.5, f"worker:{suffix}:ticks")


def recycled_connections():
    """Opens a new connection for every run of a job."""
    def run():
        redis = Redis()
        redis("INCR", "runs")
        sleep(0.5)
        redis.close()
        done("run")

    every(0.2, run)
