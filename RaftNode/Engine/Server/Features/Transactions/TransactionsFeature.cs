using RaftNode.Commands;

namespace RaftNode.Server.Features.Transactions;

/// <summary>Executes commands together that a client has queued, unless a key that it watches was changed meanwhile.</summary>
internal sealed class TransactionsFeature : Feature
{
    public override FeatureParts Join(ServerContext server) => new()
    {
        Commands = CommandGroup.Transactions.Of(new TransactionCommands(new WatchedKeys(server.News), server).Rows),
        Forget = static session => session.EndTransaction(),
    };
}
