"""Subscribers. Each app also runs its own publisher."""
import uuid
from time import monotonic

from client import Redis
from runtime import bug, done, every, hang, seeded


def publish(pause, *channels):
    def send():
        # A replica accepts PUBLISH, so it's the write that moves this connection off a demoted primary.
        number = redis("INCR", "sequence")
        for channel in channels:
            redis("PUBLISH", channel, number)

    redis = Redis()
    every(pause, send)


def subscriber():
    """Counts the messages of two channels in Redis."""
    def start_listener():
        def subscribe(redis):
            nonlocal handlers
            channels = ["prices", "stock"]
            if redis.has_connected:
                if bug("subscription-lost"):
                    channels = []
                if bug("one-channel-lost"):
                    channels = channels[-1:]
                if bug("wrong-channel"):
                    channels = [str(channel.encode()) for channel in channels]
                if bug("handler-duplicated"):
                    handlers += 1
            if channels:
                redis.execute("SUBSCRIBE", *channels)
            if redis.has_connected and bug("subscription-duplicated"):
                start_listener()
            if redis.has_connected and bug("subscribed-but-not-reading"):
                hang()

        def listen():
            if message := listener.receive():
                for _ in range(handlers):
                    writer("INCR", f"handled:{message[1]}")
                    done(message[1])

        listener, writer, handlers = Redis(subscribe), Redis(), 1
        every(0, listen, on_error=lambda _: bug("subscribes-only-at-startup") and not listener.has_connected and hang())

    start_listener()
    publish(0.4, "prices", "stock")


def keyspace_events():
    """Enables keyspace notifications whenever it connects, and handles them in memory."""
    def subscribe(redis):
        if not (redis.has_connected and bug("setting-lost")):
            redis.execute("CONFIG", "SET", "notify-keyspace-events", "E$")
        redis.execute("SUBSCRIBE" if redis.has_connected and bug("pattern-becomes-literal") else "PSUBSCRIBE", "__keyevent@*__:set")

    listener, writer = Redis(subscribe), Redis()
    every(0, lambda: listener.receive() and done("event"))
    every(0.4, lambda: writer("SET", "settings:theme", "dark"))


def chat_rooms():
    """Three users who each join a room for a random time, leave it, and join another one later."""
    def start_user(random):
        def visit():
            room, end = f"room:{uuid.uuid4()}", monotonic() + random.uniform(2, 25)
            listener = Redis(lambda redis: redis.execute("SUBSCRIBE", room, "lobby"))
            while monotonic() < end:
                if listener.receive():
                    done("message")
            listener.close()

        every(lambda: random.uniform(1, 8), visit)

    for user in range(3):
        start_user(seeded(user))
    publish(0.5, "lobby")
