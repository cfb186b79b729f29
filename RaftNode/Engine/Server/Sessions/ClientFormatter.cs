namespace RaftNode.Server.Sessions;

/// <summary>Formats clients for log messages.</summary>
internal static class ClientFormatter
{
    /// <summary>Returns a short description that identifies a client by its ID, address and name.</summary>
    public static string Describe(Session session) => session.Name.Length == 0
        ? $"id={session.Id} addr={session.Socket.RemoteAddress}"
        : $"id={session.Id} addr={session.Socket.RemoteAddress} name={session.Name}";
}
