using System.Text;
using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;

namespace RaftNode.Tests.Server.Sessions;

public sealed class LaggingSubscriberTests
{
    private const int MessageBytes = 64 << 10;

    /// <summary>
    /// The number of messages that the subscriber lags behind. At 8 MB, the lag exceeds the kernel's buffers, so the server's output buffer
    /// is never empty.
    /// </summary>
    private const int Lag = 128;

    private const int Messages = 8 * Lag;

    [Fact]
    public void The_output_buffer_of_a_subscriber_that_never_catches_up_does_not_keep_sent_messages()
    {
        using var server = new InProcessServer("maxmemory 64mb", "client-output-buffer-limit pubsub 0 0 0");
        using var publisher = server.Connect();
        using var subscriber = server.Connect();
        subscriber.LimitReceiveBuffer(4 * MessageBytes);
        subscriber.Do("SUBSCRIBE channel");
        for (var number = 0; number < Lag; number++)
        {
            Publish(number);
        }

        // Backpressure is triggered when a client with this much unsent output sends a request.
        subscriber.Send(CommandRunner.Words("PING"));
        for (var number = Lag; number < Messages; number++)
        {
            Publish(number);
            var reply = subscriber.Receive().AsArray();
            var message = reply[0].AsString() == "pong" ? subscriber.Receive().AsArray() : reply;
            Assert.Equal(number - Lag, int.Parse(message[2].AsString()));
        }

        // The upper bound allows for two factors: up to half of the buffer has already been sent, and the buffer grows by doubling.
        var fields = publisher.Text("CLIENT LIST TYPE pubsub").Split(' ');
        Assert.InRange(Field("tot-mem="), Field("omem="), 5 * Lag * MessageBytes);
        Assert.NotEqual(0, Field("omem="));
        Assert.Contains("cmd=ping", fields);

        void Publish(int number) =>
            publisher.Execute([.. CommandRunner.Words("PUBLISH channel"), Encoding.ASCII.GetBytes($"{number}".PadRight(MessageBytes))]);

        long Field(string prefix) =>
            long.Parse(fields.Single(field => field.StartsWith(prefix, StringComparison.Ordinal))[prefix.Length..]);
    }
}
