using System.Text;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Represents the file <c>ballots-v1</c>, which holds a node's promises and the facts that must survive its restart.</summary>
/// <remarks>
/// The lines are <c>shard ID</c>, <c>servers COUNT</c>, <c>predecessor NODE</c>, <c>left-early</c>, <c>retired</c>, <c>absent NODE...</c>,
/// and one <c>ballot ID EPOCH PRIMARY NODE:EPOCH:OFFSET...</c> for each shard.
/// </remarks>
internal sealed class BallotFile
{
    private const string FileName = "ballots-v1";
    private const string NoPrimary = "-";

    private readonly IDataDirectory _files;
    private readonly SortedDictionary<string, Ballot> _ballots = new(StringComparer.Ordinal);
    private int _version;
    private int _savedVersion;

    /// <summary>Reads the file, if it exists.</summary>
    /// <exception cref="StartException">The file is damaged.</exception>
    public BallotFile(IDataDirectory files)
    {
        _files = files;
        try
        {
            foreach (var line in (files.Read(FileName) ?? "").Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
            {
                Read(line.Split(' '));
            }
        }
        catch (Exception exception) when (exception is FormatException or OverflowException)
        {
            throw new StartException($"the file {FileName} is damaged. Delete it, and the node then learns its contents from the others.");
        }

        _savedVersion = _version;
    }

    /// <summary>Gets or sets the ID of the shard that the node's files belong to.</summary>
    public string? Shard { get; set => Change(ref field, value, field == value); }

    /// <inheritdoc cref="CopyStatus.ServerCount"/>
    public int ServerCount { get; set => Change(ref field, value, field == value); }

    /// <summary>Gets or sets the primary that this node last tried to replace.</summary>
    public string? Predecessor { get; set => Change(ref field, value, field == value); }

    /// <inheritdoc cref="CopyStatus.LeftEarly"/>
    public bool LeftEarly { get; set => Change(ref field, value, field == value); }

    /// <inheritdoc cref="Term.IsRetired"/>
    public bool IsRetired { get; set => Change(ref field, value, field == value); }

    /// <summary>Gets or sets the data nodes that were unreachable while this node was the primary.</summary>
    public IReadOnlyList<string> Absent { get; set => Change(ref field, value, field.SequenceEqual(value)); } = [];

    public bool IsSaved => _savedVersion == _version;

    public Ballot this[string shard]
    {
        get => _ballots.GetValueOrDefault(shard, Ballot.Empty);
        set
        {
            _version += ReferenceEquals(this[shard], value) ? 0 : 1;
            _ballots[shard] = value;
        }
    }

    /// <summary>Saves any changes, and returns whether that succeeded.</summary>
    public async Task<bool> SaveAsync()
    {
        var version = _version;
        if (!IsSaved && await _files.SaveAsync(FileName, Write()))
        {
            _savedVersion = Math.Max(_savedVersion, version);
        }

        return _savedVersion >= version;
    }

    private static KeyValuePair<string, Position> ReadFloor(string text) => text.Split(':') is [var node, var epoch, var offset]
        ? new(node, new(long.Parse(epoch), long.Parse(offset)))
        : throw new FormatException();

    private void Change<T>(ref T current, T value, bool isSame)
    {
        current = value;
        _version += isSame ? 0 : 1;
    }

    private void Read(string[] words)
    {
        switch (words)
        {
            case ["shard", var shard]:
                Shard = shard;
                break;
            case ["servers", var count]:
                ServerCount = int.Parse(count);
                break;
            case ["predecessor", var node]:
                Predecessor = node;
                break;
            case ["left-early"]:
                LeftEarly = true;
                break;
            case ["retired"]:
                IsRetired = true;
                break;
            case ["absent", .. var nodes]:
                Absent = nodes;
                break;
            case ["ballot", var shard, var epoch, var primary, .. var floors]:
                this[shard] = new(long.Parse(epoch), primary == NoPrimary ? null : primary, floors.Select(ReadFloor).ToDictionary());
                break;
            default:
                throw new FormatException();
        }
    }

    private string Write()
    {
        var text = new StringBuilder()
            .Append(Shard is null ? null : $"shard {Shard}\n")
            .Append(ServerCount == 0 ? null : $"servers {ServerCount}\n")
            .Append(Predecessor is null ? null : $"predecessor {Predecessor}\n")
            .Append(LeftEarly ? "left-early\n" : null)
            .Append(IsRetired ? "retired\n" : null)
            .Append(Absent.Count == 0 ? null : $"absent {string.Join(' ', Absent)}\n");
        foreach (var (shard, ballot) in _ballots)
        {
            var floors = ballot.Floors.Select(floor => $" {floor.Key}:{floor.Value.Epoch}:{floor.Value.Offset}");
            text.Append($"ballot {shard} {ballot.Epoch} {ballot.Primary ?? NoPrimary}{string.Concat(floors)}\n");
        }

        return text.ToString();
    }
}
