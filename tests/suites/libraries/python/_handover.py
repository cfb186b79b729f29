"""A redis-py 7+ load generator for ../Handovers/Loads.cs. Sends one request at a time, up to 1,000 per second."""
import os
import select
import sys

import redis

client = redis.Redis(os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]), protocol=3)
client.ping()
print("redis-py", redis.__version__, flush=True)
requests, errors = 0, []
while not select.select([sys.stdin], [], [], 0.001)[0]:
    requests += 1
    try:
        client.incr("count")
    except redis.RedisError as error:
        errors.append(error)
if errors:
    print(repr(errors[0]), file=sys.stderr)
print(requests, len(errors), sep="\n")
