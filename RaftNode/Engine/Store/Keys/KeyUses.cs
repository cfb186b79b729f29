using System.Runtime.CompilerServices;

namespace RaftNode.Store.Keys;

/// <summary>
/// Keeps how a key is used in the 32 bits that it has for that: when it was used last and, while the policy of eviction goes by it, how
/// frequently.
/// </summary>
/// <remarks>
/// <c>0, seconds (31 bits)</c> or <c>1, minutes (23 bits), frequency (8 bits)</c>. Each tells which it is, so that it means something after
/// the policy has changed. The times begin anew after 68 and 15 years. The frequency is Redis's: the higher it is, the less likely a use is
/// to raise it.
/// </remarks>
/// <param name="settings">Whether frequencies are kept, and how they grow and fall.</param>
/// <param name="random">Decides whether a use raises a frequency.</param>
internal sealed class KeyUses(EvictionSettings settings, Random random)
{
    /// <summary>The frequency of a new key: with none it would go before it can be used again.</summary>
    public const int FirstFrequency = 5;

    public const int MostFrequency = byte.MaxValue;

    private const uint FrequencyMark = 1u << SecondBits;
    private const int SecondBits = 31;
    private const int MinuteBits = 23;
    private const int FrequencyBits = 8;
    private const int SecondsInMinute = 60;

    /// <summary>A time that is further back would be taken for the future.</summary>
    private const long MostIdleSeconds = (1L << (SecondBits - 1)) - 1;

    public EvictionSettings Settings => settings;

    /// <summary>Whether accesses aren't recorded, because the running command's client has CLIENT NO-TOUCH on.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The use of a key that is new.</summary>
    public uint First(long now) => settings.IsByFrequency ? WithFrequency(FirstFrequency, now) : Seconds(now);

    /// <summary>The use of a key that is used now.</summary>
    public uint Next(uint use, long now) => IsPaused ? use : settings.IsByFrequency ? Raised(use, now) : Seconds(now);

    /// <summary>The use of a key that is new here, with what another server knew of it, as far as the policy goes by that.</summary>
    /// <param name="idleSeconds">The idle time; null if unknown.</param>
    /// <param name="frequency">The frequency of its use; null where that is not known.</param>
    /// <param name="now">The time, in milliseconds of Unix time.</param>
    public uint Restored(long? idleSeconds, int? frequency, long now) =>
        settings.IsByFrequency
            ? WithFrequency(frequency ?? FirstFrequency, now)
            : Seconds(now - (Math.Min(idleSeconds ?? 0, MostIdleSeconds) * 1000));

    /// <summary>Returns the time for which a key has not been used.</summary>
    public static long IdleSecondsOf(uint use, long now) =>
        HasFrequency(use) ? MinutesSince(use, now) * SecondsInMinute : SecondsSince(use, now);

    /// <summary>Returns the frequency of a key's use, from 0 to 255. It falls with time.</summary>
    public int FrequencyOf(uint use, long now)
    {
        var (last, minutes) = HasFrequency(use)
            ? ((int)(use & MostFrequency), MinutesSince(use, now))
            : (FirstFrequency, SecondsSince(use, now) / SecondsInMinute);
        return settings.DecayMinutes == 0 ? last : (int)Math.Max(0, last - (minutes / settings.DecayMinutes));
    }

    private static bool HasFrequency(uint use) => (use & FrequencyMark) != 0;

    private static uint Seconds(long now) => (uint)(now / 1000) & ~FrequencyMark;

    private static uint Minutes(long now) => (uint)(now / 1000 / SecondsInMinute);

    private static uint WithFrequency(int frequency, long now) => FrequencyMark | (Minutes(now) << FrequencyBits) | (uint)frequency;

    private static long SecondsSince(uint use, long now) => Since(Seconds(now), use, SecondBits);

    private static long MinutesSince(uint use, long now) => Since(Minutes(now), use >> FrequencyBits, MinuteBits);

    /// <summary>
    /// Returns the time between two times of which only the last bits are known; 0 where <paramref name="now"/> is the earlier one.
    /// </summary>
    private static int Since(uint now, uint then, int bits) => Math.Max(0, (int)((now - then) << (32 - bits)) >> (32 - bits));

    [MethodImpl(MethodImplOptions.NoInlining)]
    private uint Raised(uint use, long now)
    {
        var frequency = FrequencyOf(use, now);
        var steps = (double)Math.Max(0, frequency - FirstFrequency);
        var isRaised = frequency < MostFrequency && random.NextDouble() * ((steps * settings.LogFactor) + 1) < 1;
        return WithFrequency(isRaised ? frequency + 1 : frequency, now);
    }
}
