namespace RaftNode.Lua.Libraries;

/// <summary>
/// The random numbers of scripts: those of <c>lrand48</c>, which Redis gives them, so that a seed has the same ones everywhere.
/// </summary>
internal sealed class ScriptRandom
{
    private const ulong Factor = 0x5DEECE66D;
    private const ulong Addend = 0xB;
    private const ulong LowBitsOfSeed = 0x330E;

    /// <summary>The state before any seed.</summary>
    private const ulong FirstState = 0x1234ABCD330E;

    private const int SeedShift = 16;
    private const ulong Mask = (1UL << 48) - 1;
    private const int DroppedBits = 17;

    private ulong _state = FirstState;

    public void Seed(int seed) => _state = ((ulong)(uint)seed << SeedShift) | LowBitsOfSeed;

    /// <summary>The next number from 0 on, below 1.</summary>
    public double Next()
    {
        _state = ((_state * Factor) + Addend) & Mask;
        return (double)((_state >> DroppedBits) % int.MaxValue) / int.MaxValue;
    }
}
