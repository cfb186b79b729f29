"""Serves PUT /KEY/VALUE and GET /KEY with the Redis client from client.py."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from client import cache


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        _, key, value = self.path.split("/")
        self.reply(lambda: cache.set(key, value) and value.encode())

    def do_GET(self):
        self.reply(lambda: cache.get(self.path[1:]) or b"")

    def reply(self, command):
        try:
            status, body = 200, command()
        except Exception as error:
            status, body = 500, repr(error).encode()
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("localhost", int(os.environ["PORT"])), Handler).serve_forever()
