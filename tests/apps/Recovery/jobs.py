"""Periodic jobs."""
import threading
import uuid
from time import sleep, time

from client import Redis
from runtime import bug, done, every, on_shutdown, stop_loop

RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"
RENEW = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('EXPIRE', KEYS[1], ARGV[2]) end return 0"


def lock_job():
    """A job that runs back to back under a lock. The process finishes the current run before it shuts down."""
    redis, running, stopping = Redis(), threading.Lock(), threading.Event()

    def run():
        if stopping.is_set():
            stop_loop()
        with running:
            token = uuid.uuid4()
            acquired = redis("SET", "lock:report", token, "NX", "EX", 86400 if bug("lock-never-released") else 4)
            sleep(0.7)
            if acquired:
                redis("INCR", "report:runs")
                redis("EVAL", RELEASE, 1, "lock:report", token)
                done("report")

    on_shutdown.extend([stopping.set, lambda: running.acquire(timeout=3)])
    every(0, run, on_error=lambda _: bug("mutex-never-released") and running.acquire())


def leader():
    """A job that runs while this instance holds a lease."""
    elector, worker, token, has_led = Redis(), Redis(), uuid.uuid4(), False

    def elect():
        nonlocal has_led
        leads = elector("EVAL", RENEW, 1, "leader", token, 4)
        if not leads and not (has_led and bug("never-reelected")):
            leads = elector("SET", "leader", token, "NX", "EX", 4)
        has_led = has_led or leads

    def work():
        if worker("GET", "leader") == str(token):
            worker("INCR", "sweeps")
            done("sweep")

    on_shutdown.append(lambda: Redis()("EVAL", RELEASE, 1, "leader", token))
    every(1, elect)
    every(0.5, work)


def session_worker():
    """A worker that needs a ten-second session, which a timer renews. It opens a new session whenever it connects."""
    def renew(redis):
        redis("SET", "session:worker", 1, "EX", 10)

    def work():
        if worker("EXISTS", "session:worker"):
            worker("INCR", "exports")
            done("export")

    worker, timer = Redis(renew), Redis()
    every(0.25, work)
    every(7, lambda: renew(timer), on_error=lambda _: bug("stops-when-session-expires") and stop_loop())


def scheduler():
    """Runs the tasks in a sorted set when they're due, and has a fast timer and a slow one. It uses database 3."""
    prefix = "shop:"

    def register(redis):
        if not (redis.has_connected and bug("schedule-lost")):
            redis.execute("ZADD", "schedule", "NX", 0, "email", 0, "sync")

    def poll():
        for task in poller("ZRANGEBYSCORE", "schedule", 0, time()):
            poller("INCR", f"{prefix}runs:{task}")
            poller("ZADD", "schedule", time() + 0.9, task)
            done("task")

    def recovered():
        nonlocal prefix
        if bug("key-prefix-lost"):
            prefix = ""
        if bug("timer-duplicated"):
            start_timer("metrics", 0.5)

    def start_timer(name, pause, on_error=None):
        def tick():
            redis("HINCRBY", f"{prefix}{name}", "ticks", 1)
            done(name)

        redis = Redis(database=3)
        every(pause, tick, on_error)

    poller = Redis(register, database=3)
    if bug("exits-at-startup"):
        poller.connect()
    every(0.5, poll, on_recovery=recovered)
    start_timer("metrics", 0.5)
    start_timer("cleanup", 5, lambda _: bug("slow-timer-dies") and stop_loop())
