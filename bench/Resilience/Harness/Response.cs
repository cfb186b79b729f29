namespace Resilience.Bench.Harness;

/// <summary>The outcome of one HTTP request. Times are in seconds from the start of the trial.</summary>
internal sealed record Response(long Id, int Instance, string Path, double Sent, double Completed, bool IsOk, string Body)
{
    public string Endpoint => Path.Split('/')[0];

    public bool IsRead => Trial.Caches.Contains(Endpoint);

    public bool IsHotRead => Path.Contains("/hot", StringComparison.Ordinal);

    public double Seconds => Completed - Sent;

    public bool IsFast => IsOk && Seconds <= 1;

    public bool IsHit => IsOk && !Body.Contains($":{Id}:", StringComparison.Ordinal);

    public bool IsOld => IsOk && Body.StartsWith("old:", StringComparison.Ordinal);
}
