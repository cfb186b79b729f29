using RaftNode.Commands;

namespace RaftNode.Server.Features.Transactions;

/// <summary>Provides MULTI/EXEC transactions and optimistic locking with WATCH.</summary>
internal sealed class TransactionsFeature : Feature
{
    public override FeatureParts Attach(ServerContext server) => new()
    {
        Commands = CommandGroup.Transactions.Of(new TransactionCommands(new WatchedKeys(server.KeyspaceEvents), server).Definitions),
        RemoveSession = static session => session.EndTransaction(),
    };
}
