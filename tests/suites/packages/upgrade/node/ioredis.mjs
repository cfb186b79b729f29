import Redis from "ioredis";

export const redis = new Redis(process.env.CACHE_URI);
