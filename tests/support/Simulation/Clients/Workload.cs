namespace Simulation.Clients;

/// <summary>Generates random client operations. Written values are unique, so each one can be traced to a single write.</summary>
internal sealed class Workload
{
    private readonly Random _random;
    private readonly (int Weight, Func<Workload, string[][]> Draw)[] _kinds;
    private int _values;

    /// <summary>
    /// Randomly selects the kinds of operations for a run. A narrow workload uses a single kind, so all clients contend for the same keys.
    /// </summary>
    public Workload(Random random, bool isNarrow = false)
    {
        _random = random;

        // Use a random subset of the operation kinds, including at least one that reads. Without writes or expiring keys,
        // a deposed leader has no failed replication to alert it, which can expose stale reads.
        _kinds = [Kinds[random.Next(Kinds.Length - 1)], .. Kinds.Where(_ => !isNarrow && random.Next(2) == 0)];
    }

    private static (int Weight, Func<Workload, string[][]> Draw)[] Kinds { get; } =
    [
        (22, workload => workload.Text()),
        (12, workload => workload.Counter()),
        (22, workload => workload.List()),
        (8, workload => workload.Queue()),
        (12, workload => workload.Pair()),
        (12, workload => workload.Stream()),
        (7, workload => workload.Lock()),
        (8, workload => workload.Watched()),
        (8, workload => workload.Function()),
        (12, workload => workload.Noise()),
    ];

    /// <summary>Generates a client's next operation.</summary>
    /// <param name="client">The client ID.</param>
    /// <param name="watched">The value that the client just read for a compare-and-set, or <see langword="null"/> if there is none.</param>
    public Operation Next(int client, string? watched)
    {
        if (watched is not null)
        {
            return new Operation(client, "w0", [["SET", "w0", Value()]]) { Expected = watched };
        }

        var number = _random.Next(_kinds.Sum(kind => kind.Weight));
        foreach (var (weight, draw) in _kinds)
        {
            if ((number -= weight) < 0)
            {
                var commands = draw(this);
                return new Operation(
                    client, GetKeyGroup(commands), commands) { Runner = LuaWrappers.CanRun(commands) ? PickRunner() : Runner.Client };
            }
        }

        throw new InvalidOperationException("The weights are wrong.");
    }

    /// <summary>Returns the operations that read every checked key at the end of a run.</summary>
    public static IEnumerable<Operation> ReadAll() =>
        new[] { "s0", "s1", "n0", "n1", "l0", "l1", "q0", "t0", "x0", "w0", "version" }
            .Select(key => key[0] switch
            {
                'l' or 'q' => ["LRANGE", key, "0", "-1"],
                't' => ["XRANGE", key, "-", "+"],
                'v' => ["FCALL_RO", key, "0"],
                _ => (string[])["GET", key],
            })
            .Select(command => new Operation(0, command[1], [command]))
            .Append(new Operation(0, "p", [["LRANGE", "p0", "0", "-1"], ["LRANGE", "p1", "0", "-1"]]));

    /// <summary>
    /// Returns the key group for the commands. Keys used in the same transaction share a group. An empty string marks data that is only
    /// compared across nodes and isn't checked for linearizability.
    /// </summary>
    public static string GetKeyGroup(string[][] commands) => commands[0][1][0] switch
    {
        _ when commands[0][0] is "XGROUP" or "SCRIPT" => "",
        'p' => "p",
        'z' => "",
        _ => commands[0][1],
    };

    private Runner PickRunner() => _random.Next(8) switch
    {
        0 => Runner.Script,
        1 => Runner.Function,
        _ => Runner.Client,
    };

    private string[][] Text()
    {
        var key = $"s{_random.Next(2)}";
        return _random.Next(10) switch
        {
            < 4 => [["GET", key]],
            < 7 => [["SET", key, Value()]],
            7 => [["APPEND", key, Value()]],
            8 => [["SET", key, Value(), "NX"]],
            _ => [[_random.Next(2) == 0 ? "DEL" : "GETDEL", key]],
        };
    }

    private string[][] Counter()
    {
        var key = $"n{_random.Next(2)}";
        return _random.Next(3) == 0 ? [["GET", key]] : [["INCR", key]];
    }

    private string[][] List()
    {
        var key = $"l{_random.Next(2)}";
        return _random.Next(20) switch
        {
            < 8 => [["LRANGE", key, "0", "-1"]],
            < 17 => [["RPUSH", key, Value()]],
            < 19 => [["LPOP", key]],
            _ => [["DEL", key]],
        };
    }

    private string[][] Stream() => _random.Next(20) switch
    {
        < 8 => [["XRANGE", "t0", "-", "+"]],
        < 17 => [["XADD", "t0", "1-*", "f", Value()]],
        < 19 => [["XTRIM", "t0", "MAXLEN", "3"]],
        _ => [["DEL", "t0"]],
    };

    private string[][] Queue() => _random.Next(3) switch
    {
        0 => [["RPUSH", "q0", Value()]],
        1 => [["BLPOP", "q0", "0.3"]],
        _ => [["LRANGE", "q0", "0", "-1"]],
    };

    private string[][] Pair()
    {
        if (_random.Next(2) == 0)
        {
            return [["LRANGE", "p0", "0", "-1"], ["LRANGE", "p1", "0", "-1"]];
        }

        var value = Value();
        return _random.Next(8) == 0 ? [["DEL", "p0"], ["DEL", "p1"]] : [["RPUSH", "p0", value], ["RPUSH", "p1", value]];
    }

    private string[][] Watched() => _random.Next(4) == 0 ? [["SET", "w0", Value()]] : [["GET", "w0"]];

    private string[][] Lock() => _random.Next(3) switch
    {
        0 => [["SET", "x0", Value(), "NX", "PX", $"{_random.Next(50, 900)}"]],
        1 => [["DEL", "x0"]],
        _ => [["GET", "x0"]],
    };

    private string[][] Function() => _random.Next(3) == 0 ? [["FUNCTION", "version", Value()]] : [["FCALL_RO", "version", "0"]];

    private string[][] Noise() => _random.Next(13) switch
    {
        0 => [["SADD", "z0", Value(), Value(), Value()]],
        1 => [["SPOP", "z0"]],
        2 => [["ZADD", "z1", $"{_random.Next(9)}", Value()]],
        3 => [["ZPOPMIN", "z1"]],
        4 => [["HINCRBY", "z2", $"f{_random.Next(4)}", "1"]],
        5 => [["PEXPIRE", $"z{_random.Next(3)}", $"{_random.Next(2000)}"]],
        6 => [["SET", $"z{_random.Next(3, 6)}", Value(), "PX", $"{_random.Next(1, 1500)}"]],
        7 => [["HINCRBYFLOAT", "z2", $"g{_random.Next(4)}", "0.1"]],
        8 => [["GETEX", $"z{_random.Next(3, 6)}", "PX", $"{_random.Next(1, 1000)}"]],
        9 => [["XADD", "z8", "MAXLEN", "~", "9", "*", "f", Value()]],
        10 =>
        [
            ["XGROUP", "CREATE", "z8", "g", "$", "MKSTREAM"],
            ["XREADGROUP", "GROUP", "g", $"c{_random.Next(2)}", "COUNT", "2", "STREAMS", "z8", ">"],
            ["XAUTOCLAIM", "z8", "g", "c2", "100", "-"],
        ],
        11 => [["SCRIPT", "LOAD", $"return '{Value()}'"]],
        _ => [["COPY", $"z{_random.Next(3, 6)}", $"z{_random.Next(6, 8)}", "REPLACE"]],
    };

    private string Value() => $"v{_values++}";
}
