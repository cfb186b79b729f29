using System.Runtime.CompilerServices;

namespace RaftNode.Store.Keys;

/// <summary>Encodes a key's eviction data in 32 bits: the last access time and, under an LFU policy, the access frequency.</summary>
/// <remarks>
/// The layout is <c>0, seconds (31 bits)</c> or <c>1, minutes (23 bits), frequency (8 bits)</c>. The top bit identifies the format, so the
/// data remains valid after the policy changes. The timestamps wrap around after about 68 and 16 years, respectively. As in Redis, the
/// frequency is a logarithmic counter: the higher it is, the less likely an access is to increment it.
/// </remarks>
/// <param name="settings">The eviction settings, which determine whether frequencies are tracked and how they grow and decay.</param>
/// <param name="random">The random number generator that decides whether an access increments the counter.</param>
internal sealed class KeyAccessTracker(EvictionSettings settings, Random random)
{
    /// <summary>
    /// The initial LFU counter of a new key. A nonzero value prevents new keys from being evicted before they can be accessed again.
    /// </summary>
    public const int InitialFrequency = 5;

    public const int MaxFrequency = byte.MaxValue;

    private const uint FrequencyFlag = 1u << SecondBits;
    private const int SecondBits = 31;
    private const int MinuteBits = 23;
    private const int FrequencyBits = 8;
    private const int SecondsPerMinute = 60;

    /// <summary>
    /// The maximum idle time that can be represented, in seconds. An older timestamp would wrap around and appear to be in the future.
    /// </summary>
    private const long MaxIdleSeconds = (1L << (SecondBits - 1)) - 1;

    public EvictionSettings Settings => settings;

    /// <summary>
    /// Gets or sets a value indicating whether access tracking is suspended because the current client has enabled <c>CLIENT NO-TOUCH</c>.
    /// </summary>
    public bool IsPaused { get; set; }

    /// <summary>Returns the initial access data for a new key.</summary>
    public uint Create(long now) => settings.IsLfu ? WithFrequency(InitialFrequency, now) : Seconds(now);

    /// <summary>Returns the updated access data for a key that is being accessed.</summary>
    public uint Touch(uint access, long now) => IsPaused ? access : settings.IsLfu ? IncrementFrequency(access, now) : Seconds(now);

    /// <summary>
    /// Returns the access data for a restored key, using either its saved idle time or its saved frequency, depending on the policy.
    /// </summary>
    /// <param name="idleSeconds">The idle time in seconds, or <see langword="null"/> if unknown.</param>
    /// <param name="frequency">The LFU counter, or <see langword="null"/> if unknown.</param>
    /// <param name="now">The current time, in Unix milliseconds.</param>
    public uint Restore(long? idleSeconds, int? frequency, long now) =>
        settings.IsLfu
            ? WithFrequency(frequency ?? InitialFrequency, now)
            : Seconds(now - (Math.Min(idleSeconds ?? 0, MaxIdleSeconds) * 1000));

    /// <summary>Returns the number of seconds since a key was last accessed.</summary>
    public static long GetIdleSeconds(uint access, long now) =>
        HasFrequency(access) ? MinutesSince(access, now) * SecondsPerMinute : SecondsSince(access, now);

    /// <summary>Returns a key's LFU counter, from 0 to 255, after applying decay for the time that the key has been idle.</summary>
    public int GetFrequency(uint access, long now)
    {
        var (last, minutes) = HasFrequency(access)
            ? ((int)(access & MaxFrequency), MinutesSince(access, now))
            : (InitialFrequency, SecondsSince(access, now) / SecondsPerMinute);
        return settings.DecayMinutes == 0 ? last : (int)Math.Max(0, last - (minutes / settings.DecayMinutes));
    }

    private static bool HasFrequency(uint access) => (access & FrequencyFlag) != 0;

    private static uint Seconds(long now) => (uint)(now / 1000) & ~FrequencyFlag;

    private static uint Minutes(long now) => (uint)(now / 1000 / SecondsPerMinute);

    private static uint WithFrequency(int frequency, long now) => FrequencyFlag | (Minutes(now) << FrequencyBits) | (uint)frequency;

    private static long SecondsSince(uint access, long now) => Since(Seconds(now), access, SecondBits);

    private static long MinutesSince(uint access, long now) => Since(Minutes(now), access >> FrequencyBits, MinuteBits);

    /// <summary>
    /// Returns the difference between two timestamps that are truncated to the given number of bits, or 0 if <paramref name="now"/> is the
    /// earlier timestamp.
    /// </summary>
    private static int Since(uint now, uint then, int bits) => Math.Max(0, (int)((now - then) << (32 - bits)) >> (32 - bits));

    [MethodImpl(MethodImplOptions.NoInlining)]
    private uint IncrementFrequency(uint access, long now)
    {
        var frequency = GetFrequency(access, now);
        var steps = (double)Math.Max(0, frequency - InitialFrequency);
        var shouldIncrement = frequency < MaxFrequency && random.NextDouble() * ((steps * settings.LogFactor) + 1) < 1;
        return WithFrequency(shouldIncrement ? frequency + 1 : frequency, now);
    }
}
