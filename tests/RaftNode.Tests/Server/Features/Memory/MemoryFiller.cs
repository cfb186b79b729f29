using System.Globalization;
using System.Text;

namespace RaftNode.Tests.Server.Features.Memory;

/// <summary>Provides helpers for filling a server beyond its memory limit.</summary>
internal static class MemoryFiller
{
    public const int ValueBytes = 400;

    private const int Batch = 1000;

    private static readonly string Letters = new('x', ValueBytes);

    /// <summary>Sends a request repeatedly, in pipelines of 1,000, and returns the error replies.</summary>
    /// <param name="client">The client that sends the requests.</param>
    /// <param name="request">A format string, where {0} is a unique number and {1} is a 400-character value.</param>
    /// <param name="first">The number of the first request.</param>
    /// <param name="count">The number of requests.</param>
    public static async Task<IReadOnlyList<string>> FillAsync(this TextClient client, string request, int first, int count)
    {
        var errors = new List<string>();
        for (var number = first; number < first + count; number += Batch)
        {
            var requests = new StringBuilder();
            for (var i = 0; i < Batch; i++)
            {
                requests.AppendFormat(CultureInfo.InvariantCulture, request, number + i, Letters).Append("\r\n");
            }

            await client.SendAsync(requests.ToString());
            for (var i = 0; i < Batch; i++)
            {
                if (await client.ReadLineAsync() is var reply && reply is null or ['-', ..])
                {
                    errors.Add(reply ?? "closed");
                }
            }
        }

        return errors;
    }

    /// <summary>Returns the value of a numeric INFO field.</summary>
    public static async Task<long> GetMetricAsync(this TextClient client, string name)
    {
        var line = (await client.GetTextAsync("INFO")).Split("\r\n").First(line => line.StartsWith(name + ":", StringComparison.Ordinal));
        return long.Parse(line[(name.Length + 1)..], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the number of keys in the selected database.</summary>
    public static async Task<int> CountAsync(this TextClient client) =>
        int.Parse((await client.ExecuteAsync("DBSIZE"))![1..], CultureInfo.InvariantCulture);
}
