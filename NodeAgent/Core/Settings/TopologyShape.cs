using System.Globalization;
using System.Text.Json.Serialization;

namespace NodeAgent.Core.Settings;

/// <summary>Holds the size of a topology.</summary>
/// <param name="Servers">The number of data nodes, including the <see cref="Skipped"/> ones.</param>
/// <param name="Sentinels">The number of sentinels.</param>
/// <param name="ReplicasPerShard">The number of replicas of each primary in a cluster; otherwise, 0.</param>
internal sealed record TopologyShape(int Servers, int Sentinels, int ReplicasPerShard)
{
    /// <summary>Gets the comma-separated numbers of the data nodes that aren't members, or null. A local resize can leave gaps.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Skipped { get; init; }

    /// <summary>Gets the request to move slots, or null. A local cluster moves slots only while its shape has a request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SlotMoveRequest? SlotMove { get; init; }

    /// <summary>Parses the contents of a shape file, such as <c>6 0 1</c> or <c>8 0 1 skip=1,4 move=3,ID</c>.</summary>
    /// <returns>The shape, or null if the contents are invalid.</returns>
    public static TopologyShape? Parse(string? text)
    {
        if (text?.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is not { Length: >= 3 } words
            || Array.ConvertAll(words[..3], ParseCount) is not [>= 0 and var servers, >= 0 and var sentinels, >= 0 and var replicas])
        {
            return null;
        }

        TopologyShape? shape = new(servers, sentinels, replicas);
        foreach (var option in words[3..])
        {
            shape = shape?.WithOption(option.Split('=', ','));
        }

        return shape;
    }

    /// <summary>Returns whether the data node that has a number is a member.</summary>
    public bool Includes(int number) => number <= Servers && Skipped?.Split(',').Contains($"{number}") != true;

    /// <summary>Returns the number of data nodes that are members.</summary>
    public int CountMembers() => Enumerable.Range(1, Servers).Count(Includes);

    /// <summary>Returns the contents of a shape file.</summary>
    public override string ToString() => $"{Servers} {Sentinels} {ReplicasPerShard}"
        + (Skipped is null ? null : $" skip={Skipped}")
        + (SlotMove is null ? null : $" move={SlotMove.Shards},{SlotMove.Id}");

    private static int ParseCount(string word) =>
        ushort.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : -1;

    private TopologyShape? WithOption(string[] option) => option switch
    {
        ["skip", .. var numbers] when numbers.All(number => ParseCount(number) > 0) => this with { Skipped = string.Join(',', numbers) },
        ["move", var shards, var id] when ParseCount(shards) > 0 => this with { SlotMove = new(ParseCount(shards), id) },
        _ => null,
    };
}

/// <summary>Asks a local cluster to divide its slots evenly among a number of shards.</summary>
/// <param name="Shards">The number of shards.</param>
/// <param name="Id">An ID of letters and digits, which distinguishes this request from an earlier one for the same number.</param>
internal sealed record SlotMoveRequest(int Shards, string Id);
