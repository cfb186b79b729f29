using RaftNode.Commands;
using RaftNode.Persistence.Aof;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Appends the effects of write commands to the AOF.</summary>
internal sealed class AofEffectConsumer(AofAppender appender) : IEffectConsumer
{
    /// <inheritdoc/>
    /// <exception cref="AofException">The append failed, so the dataset no longer matches the AOF.</exception>
    public void Consume(Effects effects)
    {
        if (effects.IsOverflowed)
        {
            throw new AofException("A command or transaction produced more than 2 GB of changes, which is too large to write to the AOF");
        }

        var count = 0;
        for (var i = 0; i < effects.Count; i++)
        {
            count += effects.IsMessage(i) ? 0 : 1;
        }

        if (count == 0)
        {
            return;
        }

        appender.Begin(effects.GetDatabase(0), count);
        for (var i = 0; i < effects.Count; i++)
        {
            if (!effects.IsMessage(i))
            {
                appender.Append(effects.GetDatabase(i), effects[i]);
            }
        }

        appender.End();
    }
}
