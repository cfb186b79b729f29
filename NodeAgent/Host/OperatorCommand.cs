using System.Net;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Channel;
using NodeAgent.Host.Common;

namespace NodeAgent.Host;

/// <summary>Sends an operator's command to the agent that runs in the same container, and prints the result.</summary>
internal static class OperatorCommand
{
    /// <summary>The time to wait for the result. It exceeds the agent's own limit for every command.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static int Run(string[] command)
    {
        var result = new EventLoop("Command")
            .RunAsync(() => SendAsync(Environment.GetEnvironmentVariable, AgentSettings.AgentPort, command)).GetAwaiter().GetResult();
        if (result.Message.Length > 0)
        {
            Output.WriteLine(result.Message);
        }

        return result.IsSuccess ? 0 : 1;
    }

    public static async Task<CommandResult> SendAsync(Func<string, string?> environment, int port, string[] command)
    {
        try
        {
            var identity = new Identity(Identity.Operator, new(environment));
            var node = environment("NODE") ?? "";
            var sender = new RequestSender(await Handshake.ConnectAsync(IPAddress.Loopback, port, identity, node));
            sender.Connection.Introduce(identity);
            EventLoop.Detach(sender.RunAsync());
            var reply = await sender.AskAsync(new(RequestKind.Command, node) { Command = command }, new(Timeout));
            sender.Close();
            return reply?.Result ?? new(false, "the agent didn't reply, and the command may still take effect; see the node's log");
        }
        catch (StartException exception)
        {
            return new(false, exception.Message);
        }
        catch (Exception exception) when (Handshake.IsFailure(exception))
        {
            return new(false, exception is InvalidDataException
                ? "the agent has a different NODE or PEER_SECRET; run the command with the container's environment"
                : "the agent isn't running or doesn't respond; see the node's log");
        }
    }
}
