// Usage: handleErrors(client), once for each client. It logs connection errors, and the failure of a publish call
// that a library such as the Socket.IO adapter doesn't await. Code that awaits the call still gets the error.
export function handleErrors(client) {
  const publish = client.publish;
  client.publish = function (...args) {
    const result = publish.apply(this, args);
    result.catch(console.error);
    return result;
  };
  return client.on('error', console.error);
}
