using System.Net.Sockets;

namespace Operations.Support;

internal static class Listeners
{
    /// <summary>Handles each connection until the listener is disposed. A connection that fails ends only its own handler.</summary>
    public static Task ServeAsync(this TcpListener listener, Func<Socket, Task> handle) => IgnoreFailureAsync(async () =>
    {
        while (true)
        {
            var socket = await listener.AcceptSocketAsync();
            socket.NoDelay = true;
            _ = Task.Run(() => IgnoreFailureAsync(() => handle(socket)));
        }
    });

    private static async Task IgnoreFailureAsync(Func<Task> action)
    {
        try
        {
            await action();
        }
        catch (Exception exception) when (Connection.IsFailure(exception))
        {
            // The peer has exited, or the listener has stopped.
        }
    }
}
