"""Stream consumers. Each app also runs its own producer."""
import uuid
from time import sleep

from client import Redis, ReplyError
from runtime import bug, done, every

# Longer than the producer's interval, so a consumer almost always has unacknowledged entries when a fault begins.
BATCH_SECONDS = 0.4


def produce():
    redis = Redis()
    every(0.2, lambda: redis("XADD", "orders", "MAXLEN", "~", 5000, "*", "total", 1))


def create_group(redis, group="billing"):
    try:
        redis.execute("XGROUP", "CREATE", "orders", group, 0, "MKSTREAM")
    except ReplyError as error:
        if not str(error).startswith("BUSYGROUP"):
            raise


def read_group(redis, consumer, position=">", group="billing", count=20):
    reply = redis("XREADGROUP", "GROUP", group, consumer, "COUNT", count, "BLOCK", 1000, "STREAMS", "orders", position)
    return reply[0][1] if reply else []


def handle(redis, entries, group="billing", acknowledges=True):
    sleep(BATCH_SECONDS)
    for entry_id, _ in entries:
        redis("SET", f"invoice:{entry_id}", "sent", "EX", 60)
        if acknowledges:
            redis("XACK", "orders", group, entry_id)
        done("entry")


def stream_group():
    """A consumer that creates its group and reads its own pending entries whenever it connects."""
    group, position, reconnected = "billing", "0", False

    def join(redis):
        nonlocal group, position, reconnected
        reconnected = redis.has_connected
        if reconnected and bug("joins-wrong-group"):
            group = "default"
        if not (reconnected and bug("group-lost")):
            create_group(redis, group)
        if not (reconnected and bug("entries-stay-pending")):
            position = "0"

    def work():
        nonlocal position
        with redis.connected():
            entries = read_group(redis, "worker", position, group, 1 if reconnected and bug("batch-size-lost") else 20)
        if not entries and not (reconnected and bug("reads-only-history")):
            position = ">"
        handle(redis, entries, group, acknowledges=not (reconnected and position == ">" and bug("stops-acknowledging")))

    redis = Redis(join)
    produce()
    every(0, work)


def stream_autoclaim():
    """A consumer with a random name. A second loop claims the entries that have been pending for five seconds."""
    name, reader, claimer = uuid.uuid4(), Redis(create_group), Redis(create_group)
    produce()
    every(0, lambda: handle(reader, read_group(reader, name)))
    every(2, lambda: handle(claimer, claimer("XAUTOCLAIM", "orders", "billing", name, 5000, 0)[1]))
