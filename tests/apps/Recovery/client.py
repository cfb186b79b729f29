"""A minimal Redis client and connection pool."""
import select
import socket
import threading
from contextlib import contextmanager
from urllib.parse import unquote

from runtime import bug, cache_uri

# Longer than a blocking command's one-second wait, and short enough to detect a silent connection quickly.
TIMEOUT_SECONDS = 2.5


class ReplyError(OSError):
    pass


class Redis:
    """A connection for one thread at a time. Any error closes it, and the next command reconnects and calls on_connect."""

    def __init__(self, on_connect=None, database=0):
        self.on_connect, self.database = on_connect, database
        self.socket, self.buffer = None, b""
        self.has_connected, self.readonly_errors, self.leaked = False, 0, []

    def __call__(self, *command):
        with self.connected():
            return self.execute(*command)

    @contextmanager
    def connected(self):
        if not self.socket:
            self.connect()
        try:
            yield
        except OSError as error:
            if not self.survives(error):
                self.close()
            raise

    def connect(self):
        uri = cache_uri()
        self.socket = socket.create_connection((uri.hostname, uri.port), None if bug("no-read-timeout") else TIMEOUT_SECONDS)
        try:
            if uri.password and not (self.has_connected and bug("auth-lost")):
                self.execute("AUTH", unquote(uri.password))
            if self.database and not (self.has_connected and bug("database-lost")):
                self.execute("SELECT", self.database)
            if self.on_connect:
                self.on_connect(self)
        except OSError:
            self.close()
            raise
        self.has_connected = True

    def survives(self, error):
        if str(error).startswith("READONLY"):
            self.readonly_errors += 1
            return bug("stays-on-replica") or (bug("reconnects-once") and self.readonly_errors > 1)
        return isinstance(error, TimeoutError) and bug("replies-out-of-step")

    def close(self):
        if bug("leaks-sockets"):
            self.leaked.append(self.socket)
        elif self.socket:
            self.socket.close()
        self.socket, self.buffer = None, b""

    def execute(self, *command):
        """Sends a command on the open socket, without error handling."""
        words = [str(word).encode() for word in command]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        return self.read()

    def receive(self):
        """Returns a subscriber's next message, or None. After an idle second, it checks the connection with PING."""
        with self.connected():
            if self.buffer or select.select([self.socket], [], [], 1)[0]:
                reply = self.read()
            elif bug("no-heartbeat"):
                return None
            else:
                reply = self.execute("PING")
            return reply if reply[0] in ("message", "pmessage") else None

    def read(self):
        line = self.read_line()
        kind, text = line[0], line[1:]
        if kind == "-":
            raise ReplyError(text)
        if kind in "+:":
            return text if kind == "+" else int(text)
        if text == "-1":
            return None
        # The apps don't store line breaks, so a bulk string is one line.
        return [self.read() for _ in range(int(text))] if kind == "*" else self.read_line()

    def read_line(self):
        while b"\r\n" not in self.buffer:
            chunk = self.socket.recv(4096)
            if not chunk:
                raise ConnectionError("The server closed the connection.")
            self.buffer += chunk
        line, self.buffer = self.buffer.split(b"\r\n", 1)
        return line.decode()


class Pool:
    """Opens connections on demand, and uses them in rotation. An error discards the idle ones, which are probably broken too."""

    def __init__(self, size=10):
        self.slots, self.lock, self.idle = threading.Semaphore(size), threading.Lock(), []
        self.bypassed, self.leaked = False, []

    def __call__(self, *command):
        if not self.slots.acquire(timeout=TIMEOUT_SECONDS):
            raise TimeoutError("The connection pool is exhausted.")
        with self.lock:
            redis = self.idle.pop(0) if self.idle else Redis()
        loses_slot = False
        try:
            return redis(*command)
        except OSError:
            loses_slot, self.bypassed = bug("pool-exhausted"), bug("connection-per-command")
            with self.lock:
                while self.idle:
                    self.idle.pop().close()
            raise
        finally:
            with self.lock:
                (self.leaked if self.bypassed else self.idle).append(redis)
            if not loses_slot:
                self.slots.release()
