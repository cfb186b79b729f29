"""Web apps. They return 500 while Redis fails, unless they have a fallback."""
import itertools
import os
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from time import sleep

from client import Pool, Redis, ReplyError
from runtime import bug, done, every, seeded, spawn

COUNT = "local count = redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], 60) return count"


def serve(routes):
    """Serves each path with a function that returns an HTTP status, or None for 200."""
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            try:
                status = routes.get(self.path, lambda: 404)() or 200
            except OSError:
                status = 500
            with suppress(ConnectionError):
                self.send_response(status)
                self.send_header("Content-Length", "0")
                self.end_headers()

        def log_message(self, *_):
            pass

    spawn(ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever)


def shop():
    """Two pages that need Redis, and a health check."""
    pool, visitors, failed = Pool(), itertools.count(), threading.Event()

    def redis(*command):
        try:
            return pool(*command)
        except OSError:
            failed.set()
            raise

    def triggered(name):
        return bug(name) and failed.is_set()

    def home():
        visitor = next(visitors)
        if triggered("circuit-stays-open"):
            return 503
        if (triggered("half-of-requests-fail") and visitor % 2) or (triggered("fifth-of-requests-fail") and visitor % 5 == 0):
            return 500
        sleep(3 if triggered("stays-very-slow") else 0.8 if triggered("stays-slow") else 0)
        for _ in range(4 if triggered("middleware-duplicated") else 1):
            redis("INCR", "views")

    def cart():
        if triggered("redirects-to-login"):
            return 302
        if triggered("one-route-hangs"):
            sleep(30)
        redis("HSET", "cart:1", "item", 1)
        redis("HGETALL", "cart:1")

    def health():
        redis("PING")
        return 503 if triggered("health-stuck") else 200

    serve({"/": home, "/cart": cart, "/health": health})


def profiles():
    """Shares one connection among all requests, and checks that a reply belongs to the request."""
    redis, lock, users = Redis(), threading.Lock(), itertools.count()

    def profile():
        user = str(next(users))
        if not lock.acquire(timeout=1):
            return 503
        try:
            redis("SET", f"profile:{user}", user, "EX", 60)
            return 200 if redis("GET", f"profile:{user}") == user else 500
        finally:
            lock.release()

    serve({"/": profile})


def rate_limiter():
    """Counts requests with a script, which it loads on first use and after NOSCRIPT."""
    redis, digest, load_error = Pool(), None, None

    def page():
        nonlocal digest, load_error
        if load_error and bug("startup-error-cached"):
            return 500
        try:
            digest = digest or redis("SCRIPT", "LOAD", COUNT)
        except OSError as error:
            load_error = error
            raise
        try:
            redis("EVALSHA", digest, 1, "rate:client")
        except ReplyError as error:
            if not str(error).startswith("NOSCRIPT") or bug("script-lost"):
                raise
            if bug("limiter-fails-open"):
                return 200
            redis("EVAL", COUNT, 1, "rate:client")
        done("count")

    serve({"/": page})


def catalog():
    """Caches pages for a few seconds, and renders them itself while Redis fails."""
    redis, failed = Pool(), False

    def page():
        nonlocal failed
        if failed and bug("permanent-fallback"):
            return
        try:
            redis("INCR", "views")
            if redis("GET", "page:home"):
                done("hit")
                return
            sleep(0.1)
            if not (failed and bug("cache-writes-disabled")):
                redis("SET", "page:home", "html", *([] if failed and bug("expiration-lost") else ["PX", 2500]))
                done("refresh")
        except OSError:
            failed = True

    serve({"/": page})


def prices():
    """Caches prices without an expiration. It invalidates a price when it changes, and retries the invalidations that fail."""
    redis, database, unsent, changes, lock = Pool(), [0] * 200, set(), itertools.count(), threading.Lock()

    def change():
        with lock:
            product = next(changes) % len(database)
            database[product] += 1
            unsent.add(f"price:{product}")
            keys = list(unsent)
            if bug("invalidations-lost"):
                unsent.clear()
            redis("DEL", *keys)
            unsent.clear()

    def page():
        if not lock.acquire(timeout=1):
            return 503
        try:
            keys = [f"price:{product}" for product in range(len(database))]
            cached = redis("MGET", *keys)
            missing = [word for key, price, value in zip(keys, database, cached) if value is None for word in (key, price)]
            if missing:
                redis("MSET", *missing)
            done("fresh" if all(value in (None, str(price)) for price, value in zip(database, cached)) else "stale")
        finally:
            lock.release()

    # The database is in memory, so the prices that an earlier process cached are invalid.
    unsent.update(f"price:{product}" for product in range(len(database)))
    every(0.5, change)
    serve({"/": page})


def warming_cache():
    """Misses and writes become rarer as the cache fills, and return when Redis loses its data."""
    redis, random = Pool(), seeded("products")

    def page():
        redis("INCR", "views")
        for product in random.sample(range(40), 3):
            if not redis("GET", f"product:{product}"):
                sleep(0.1)
                redis("SET", f"product:{product}", "details", "EX", 3600)

    serve({"/": page})


def flaky_requests():
    """Another dependency fails 8% of the requests."""
    redis, random, failure_rate = Pool(), seeded("failures"), 0.08

    def page():
        nonlocal failure_rate
        try:
            redis("INCR", "views")
        except OSError:
            if bug("error-rate-rises"):
                failure_rate = 0.6
            raise
        return 500 if random.random() < failure_rate else 200

    serve({"/": page})


def slow_requests():
    """Another dependency delays 10% of the requests by several seconds."""
    redis, random = Pool(), seeded("delays")

    def page():
        redis("INCR", "views")
        sleep(random.uniform(1.5, 3) if random.random() < 0.1 else random.uniform(0, 0.1))

    serve({"/": page})


def growing_pool():
    """Requests wait for Redis in a thread pool with a connection per thread. It grows during a fault, and never shrinks."""
    threads, local, generation = ThreadPoolExecutor(16), threading.local(), 0

    def count_view():
        nonlocal generation
        for _ in range(6):
            # After an error on any connection, each thread replaces its own before using it.
            if getattr(local, "generation", None) != generation:
                local.redis, local.generation = Redis(), generation
            try:
                local.redis("INCR", "views")
                return 200
            except OSError:
                generation += 1
                sleep(1)
        return 503

    serve({"/": lambda: threads.submit(count_view).result()})
