// Usage: new Redis(url, { reconnectOnError }). For BullMQ, add the option to `connection`.
export const reconnectOnError = error => error.message.includes("READONLY You can't write");
