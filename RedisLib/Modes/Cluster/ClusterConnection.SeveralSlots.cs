using RedisLib.Resp;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>Implements multi-key commands that span hash slots by sending one command per slot and combining the replies.</summary>
internal sealed partial class ClusterConnection
{
    /// <summary>
    /// The maximum number of per-slot commands in flight. It is enough to keep several masters busy without starving other callers.
    /// </summary>
    private const int MaxPartsInFlight = 512;

    private async ValueTask<RespValue> ExecuteBySlotAsync(RedisCommand command, Access access, CancellationToken cancellationToken)
    {
        var split = SplitCommand.TryCreate(command) ?? throw new RedisServerException(
            "CROSSSLOT", "CROSSSLOT Keys in request don't hash to the same slot", MasterEndpoint ?? Options.Endpoints[0]);
        var deadline = NewDeadline();
        var sent = new List<Task<RespValue>>();
        try
        {
            foreach (var parts in split.Parts.Chunk(MaxPartsInFlight))
            {
                if (deadline.HasPassed)
                {
                    throw Unavailable(
                        command, mayHaveBeenApplied: false, "it has too many keys to process before the deadline (OperationTimeout)");
                }

                sent.AddRange(parts.Select(SendAsync));
                await Task.WhenAll(sent[^parts.Length..]).ConfigureAwait(false);
            }
        }
        catch (RedisException failure) when (split.IsWrite && sent.Exists(MayHaveBeenApplied))
        {
            // Report a partial write. The original exception alone could wrongly imply that nothing was applied.
            var done = sent.Count(part => part.IsCompletedSuccessfully);
            throw Unavailable(
                command, mayHaveBeenApplied: true, $"it succeeded for {done} of {split.Parts.Count} slots: {failure.Message}", failure);
        }

        return split.Combine(await Task.WhenAll(sent).ConfigureAwait(false));

        async Task<RespValue> SendAsync(SplitCommand.Part part) =>
            (await CallAsync(part.Command, part.Slot, access, deadline, cancellationToken).ConfigureAwait(false)).Reply;
    }

    private static bool MayHaveBeenApplied(Task part) =>
        part.Exception?.InnerException is not (RedisServerException or RedisUnavailableException { MayHaveBeenApplied: false });
}
