import os
import redis

cache = redis.from_url(os.environ["CACHE_URI"])
