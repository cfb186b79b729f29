namespace ApiService.Clients;

internal static partial class ClientsLog
{
    [LoggerMessage(11, LogLevel.Warning, "{Topology}: StackExchange.Redis failed to connect and will keep retrying: {Reason}")]
    public static partial void CannotConnect(ILogger logger, string topology, string reason);
}
