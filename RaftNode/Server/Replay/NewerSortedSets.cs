using System.Globalization;
using System.Text;

namespace RaftNode.Server.Replay;

/// <summary>Changes of sorted sets in the logs of Redis 8.8.</summary>
internal static class NewerSortedSets
{
    /// <summary><c>(ZUNIONSTORE | ZINTERSTORE) target count key... [WEIGHTS weight...] AGGREGATE COUNT</c></summary>
    /// <remarks>A score is the sum of the weights of the sources that have the member, the smallest source first.</remarks>
    public static void StoreCounts(RequestWords words, ReplayedData data, bool isUnion)
    {
        var (target, keys) = (words.Take(), words.TakeCounted());
        var weights = Array.ConvertAll(keys, _ => 1.0);
        string? aggregate = null;
        while (words.Left > 0 || aggregate is null)
        {
            if (words.TakeKeyword("WEIGHTS", "AGGREGATE") == "WEIGHTS")
            {
                weights = Array.ConvertAll(keys, _ => words.TakeDouble());
            }
            else
            {
                aggregate = words.TakeKeyword("COUNT");
            }
        }

        var members = keys.Zip(weights, (key, weight) => (Members: data.Run("ZUNION", "1"u8.ToArray(), key).AsArray(), Weight: weight))
            .OrderBy(source => source.Members.Count)
            .SelectMany(source => source.Members, (source, member) => (Name: Encoding.Latin1.GetString(member.AsBytes()), source.Weight))
            .ToLookup(member => member.Name, member => member.Weight, StringComparer.Ordinal);
        data.Run("DEL", target);
        foreach (var member in members.Where(member => isUnion || member.Count() == keys.Length))
        {
            var score = member.Aggregate((sum, weight) => double.IsNaN(sum + weight) ? 0 : sum + weight);
            var text = Encoding.ASCII.GetBytes(score.ToString(CultureInfo.InvariantCulture));
            data.Run("ZADD", target, text, Encoding.Latin1.GetBytes(member.Key));
        }
    }
}
