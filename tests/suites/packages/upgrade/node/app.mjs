// Serves PUT /KEY/VALUE and GET /KEY. The argument names the module that creates the Redis client.
import { createServer } from "node:http";

const { redis } = await import(process.argv[2]);

createServer(async (request, response) => {
  const [, key, value] = request.url.split("/");
  try {
    if (request.method === "PUT") {
      await redis.set(key, value);
    }
    response.end(value ?? (await redis.get(key)));
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(process.env.PORT, "localhost");
