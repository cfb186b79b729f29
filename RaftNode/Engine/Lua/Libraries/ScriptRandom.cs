namespace RaftNode.Lua.Libraries;

/// <summary>
/// Generates random numbers for Lua scripts. Like Redis, it uses the <c>lrand48</c> algorithm, so a seed produces the same sequence on
/// every server.
/// </summary>
internal sealed class ScriptRandom
{
    private const ulong Factor = 0x5DEECE66D;
    private const ulong Addend = 0xB;
    private const ulong LowBitsOfSeed = 0x330E;

    /// <summary>The state of the generator before it is seeded.</summary>
    private const ulong FirstState = 0x1234ABCD330E;

    private const int SeedShift = 16;
    private const ulong Mask = (1UL << 48) - 1;
    private const int DroppedBits = 17;

    private ulong _state = FirstState;

    public void Seed(int seed) => _state = ((ulong)(uint)seed << SeedShift) | LowBitsOfSeed;

    /// <summary>Returns the next random number in the range [0, 1).</summary>
    public double Next()
    {
        _state = ((_state * Factor) + Addend) & Mask;
        return (double)((_state >> DroppedBits) % int.MaxValue) / int.MaxValue;
    }
}
