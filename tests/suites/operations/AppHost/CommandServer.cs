using System.Net;
using System.Net.Sockets;

namespace OperationsAppHost;

/// <summary>
/// Runs dashboard commands for the suite. A connection sends the line <c>RESOURCE COMMAND [ARGUMENT]</c>, and receives <c>+</c> or
/// <c>-</c> followed by the result's message. The command <c>health</c> returns the resource's health.
/// </summary>
internal sealed class CommandServer(DistributedApplication app)
{
    public async Task ListenAsync(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        while (true)
        {
            _ = ServeAsync(await listener.AcceptTcpClientAsync());
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var reader = new StreamReader(client.GetStream());
        await using var writer = new StreamWriter(client.GetStream());
        var words = (await reader.ReadLineAsync() ?? "").Split(' ');
        var (succeeded, message) = !app.ResourceNotifications.TryGetCurrentState(words[0], out var state) ? (false, "no such resource")
            : words[1] == "health" ? GetHealth(state.Snapshot)
            : await ExecuteAsync(state.Resource, words[1], words.ElementAtOrDefault(2));
        await writer.WriteAsync($"{(succeeded ? '+' : '-')}{message}");
    }

    private static (bool, string) GetHealth(CustomResourceSnapshot snapshot) => (
        snapshot.HealthStatus?.ToString() == "Healthy",
        $"{snapshot.State?.Text} {snapshot.Properties.FirstOrDefault(property => property.Name == "redis.problem")?.Value}");

    private async Task<(bool, string)> ExecuteAsync(IResource resource, string name, string? argument)
    {
        if (resource.Annotations.OfType<ResourceCommandAnnotation>().FirstOrDefault(command => command.Name == name) is not { } found)
        {
            return (false, "no such command");
        }

        var inputs = found.Arguments.Select((input, index) => new InteractionInput
        {
            Name = input.Name,
            InputType = input.InputType,
            Options = input.Options,
            AllowCustomChoice = true,
            Value = (index == 0 ? argument : null) ?? input.Value,
        });
        var result = await app.ResourceCommands.ExecuteCommandAsync(
            resource, name, new InteractionInputCollection([.. inputs]), CancellationToken.None);
        return (result.Success, result.Message ?? "");
    }
}
