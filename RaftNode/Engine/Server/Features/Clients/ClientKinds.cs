using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Clients;

/// <summary>The client types that the TYPE filter of CLIENT LIST and CLIENT KILL accepts.</summary>
internal enum ClientKind
{
    Normal,
    Master,
    Replica,
    PubSub,
}

/// <summary>Provides methods to parse a client type and to determine the type of a client.</summary>
internal static class ClientKinds
{
    public static ClientKind GetKind(Session session) =>
        session.IsMaster ? ClientKind.Master : session.IsReplica ? ClientKind.Replica
        : session.Class == ClientClass.PubSub ? ClientKind.PubSub : ClientKind.Normal;

    /// <summary>Parses a client type name, or replies with an error if the name is unknown.</summary>
    public static bool TryRead(CommandContext context, int index, out ClientKind? kind)
    {
        var name = Errors.Quote(context[index]);
        kind = name.ToLowerInvariant() switch
        {
            "normal" => ClientKind.Normal,
            "master" or "primary" => ClientKind.Master,
            "replica" or "slave" => ClientKind.Replica,
            "pubsub" => ClientKind.PubSub,
            _ => null,
        };
        if (kind is null)
        {
            context.Fail($"ERR Unknown client type '{name}'");
        }

        return kind is not null;
    }
}
