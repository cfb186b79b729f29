namespace NodeAgent.Tests.Simulation.Checks;

/// <summary>Represents a unique write. It also stands for a copy of the data, which consists of it and the writes before it.</summary>
internal sealed class Write(Write? previous, int shard, long time)
{
    public Write? Previous => previous;

    public int Depth { get; } = (previous?.Depth ?? 0) + 1;

    public int Shard => shard;

    public long Time => time;

    /// <summary>Gets or sets a value indicating whether its primary failed before it could record which replicas lack it.</summary>
    public bool IsExposed { get; set; }

    /// <summary>Gets or sets a value indicating whether its primary was already failing when it acknowledged the write.</summary>
    public bool IsLate { get; set; }

    /// <summary>Gets or sets the documented exception under which the write was lost, or null.</summary>
    public string? Excuse { get; set; }

    public bool IsIn(Write? copy)
    {
        while (copy?.Depth > Depth)
        {
            copy = copy.Previous;
        }

        return copy == this;
    }

    public override string ToString() => $"write {Depth} of shard {shard} ({time / 1000.0:F3})";
}
