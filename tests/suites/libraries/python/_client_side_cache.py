"""Tests client-side caching in redis-py. It requires redis-py 5.1 or later, so it is run by check-current-clients.sh."""
import os
import sys
import time

import redis
from redis.cache import CacheConfig


def eventually(what, condition):
    deadline, last = time.monotonic() + 30, None
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except redis.RedisError as error:
            last = error
        time.sleep(0.02)
    sys.exit(f"Error: timed out waiting until {what} ({last})")


def main():
    if "--version" in sys.argv:
        print("redis-py", redis.__version__)
        return

    address = (os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]))
    reader = redis.Redis(*address, protocol=3, cache_config=CacheConfig(), decode_responses=True)
    writer = redis.Redis(*address)

    def reads_from_cache(price):
        before = writer.info("commandstats").get("cmdstat_hget")
        return reader.hget("prices", "tea") == price and writer.info("commandstats").get("cmdstat_hget") == before

    def change(price):
        eventually("the price is set", lambda: writer.execute_command("HSETEX", "prices", "EX", 600, "FIELDS", 1, "tea", price))
        eventually(f"the price {price} is read from the cache", lambda: reads_from_cache(price))

    change("1")
    change("2")
    print("disturb", flush=True)
    sys.stdin.readline()
    change("3")
    writer.execute_command("HGETDEL", "prices", "FIELDS", 1, "tea")
    eventually("the price is gone", lambda: reader.hget("prices", "tea") is None)


if __name__ == "__main__":
    main()
