using System.Text;
using RedisLib.Resp;

namespace RedisLib;

/// <summary>
/// Represents an immutable Redis command and its arguments. The command is encoded once, so it can be sent repeatedly and to multiple nodes
/// without being encoded again.
/// </summary>
public sealed class RedisCommand
{
    /// <summary>
    /// The maximum length of a command name. The limit is far above any real command's length and bounds the names in telemetry.
    /// </summary>
    private const int MaxNameLength = 128;

    private readonly byte[] _wire;
    private readonly int _firstArgument;

    private RedisCommand(string name, int argumentCount, byte[] wire, int firstArgument)
    {
        Name = name;
        ArgumentCount = argumentCount;
        _wire = wire;
        _firstArgument = firstArgument;
    }

    /// <summary>
    /// Gets the command name in uppercase, such as <c>GET</c>. The name excludes subcommands, so <c>CLUSTER INFO</c> is named
    /// <c>CLUSTER</c>.
    /// </summary>
    public string Name { get; }

    /// <summary>Gets the number of arguments, not including the command name.</summary>
    public int ArgumentCount { get; }

    /// <summary>Gets the command name and subcommand for logging. Other arguments are omitted because they may contain secrets.</summary>
    internal string StepName => Name is "CLUSTER" or "SENTINEL" or "CONFIG" or "CLIENT" or "RAFT.CLUSTER" or "RAFT.NODE"
        ? $"{Name} {Encoding.UTF8.GetString(Argument(0))}"
        : Name;

    /// <summary>Gets the command encoded as a RESP array of bulk strings.</summary>
    internal byte[] Wire => _wire;

    /// <summary>Gets a reader positioned before the first argument.</summary>
    internal ArgumentReader Arguments => new(_wire.AsSpan(_firstArgument));

    /// <summary>Creates a command from a name and arguments.</summary>
    /// <param name="name">The command name, such as <c>GET</c>. Pass a subcommand as an argument.</param>
    /// <param name="arguments">The command's arguments.</param>
    /// <exception cref="ArgumentException">The name is empty, too long, or not a single word of printable ASCII characters.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The encoded command exceeds the maximum array size (2 GB).</exception>
    public static RedisCommand Create(string name, params ReadOnlySpan<RedisArgument> arguments)
    {
        var upperName = NormalizeName(name);
        var wire = new byte[GetEncodedSize(upperName.Length, arguments)];
        var at = RespHeader.Write(wire, (byte)'*', arguments.Length + 1);
        at += RespHeader.Write(wire.AsSpan(at), (byte)'$', upperName.Length);
        at += Encoding.ASCII.GetBytes(upperName, wire.AsSpan(at));
        at += RespHeader.WriteLineEnd(wire.AsSpan(at));
        var firstArgument = at;
        foreach (ref readonly var argument in arguments)
        {
            var length = argument.ByteCount;
            at += RespHeader.Write(wire.AsSpan(at), (byte)'$', length);
            argument.Write(wire.AsSpan(at, length));
            at += length;
            at += RespHeader.WriteLineEnd(wire.AsSpan(at));
        }

        return new RedisCommand(upperName, arguments.Length, wire, firstArgument);
    }

    /// <summary>
    /// Wraps this command in another command, as in <c>RAFT.ONCE 1 2 3 SET key value</c>. The result keeps this command's name and
    /// arguments for use in telemetry and error messages.
    /// </summary>
    /// <param name="outer">The name of the outer command.</param>
    /// <param name="arguments">The arguments to insert between the outer command's name and this command.</param>
    internal RedisCommand WrapIn(string outer, params ReadOnlySpan<RedisArgument> arguments)
    {
        var prefix = Create(outer, arguments);
        var ownHeader = RespHeader.Size(ArgumentCount + 1);
        var prefixHeader = RespHeader.Size(arguments.Length + 1);
        var count = arguments.Length + ArgumentCount + 2;
        var size = (long)RespHeader.Size(count) + (prefix._wire.Length - prefixHeader) + (_wire.Length - ownHeader);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, Array.MaxLength, nameof(arguments));
        var wire = new byte[size];
        var at = RespHeader.Write(wire, (byte)'*', count);
        prefix._wire.AsSpan(prefixHeader).CopyTo(wire.AsSpan(at));
        at += prefix._wire.Length - prefixHeader;
        _wire.AsSpan(ownHeader).CopyTo(wire.AsSpan(at));
        return new RedisCommand(Name, ArgumentCount, wire, at + _firstArgument - ownHeader);
    }

    /// <summary>Returns the bytes of the argument at the specified zero-based index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The index is negative, or not less than <see cref="ArgumentCount"/>.</exception>
    public ReadOnlySpan<byte> Argument(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, ArgumentCount);
        return Arguments.Read(skipped: index);
    }

    /// <summary>Returns the command name and argument count. Argument values are omitted because they may contain secrets.</summary>
    public override string ToString() => $"{Name} ({ArgumentCount} arguments)";

    private static string NormalizeName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, MaxNameLength);
        return name.AsSpan().ContainsAnyExceptInRange('!', '~')
            ? throw new ArgumentException(
                $"'{name}' is not a valid command name. Use a single word, and pass subcommands as arguments.", nameof(name))
            : name.ToUpperInvariant();
    }

    private static int GetEncodedSize(int nameLength, ReadOnlySpan<RedisArgument> arguments)
    {
        long size = RespHeader.Size(arguments.Length + 1) + RespHeader.Size(nameLength) + nameLength + RespHeader.LineEndLength;
        foreach (ref readonly var argument in arguments)
        {
            var length = argument.ByteCount;
            size += RespHeader.Size(length) + length + RespHeader.LineEndLength;
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, Array.MaxLength, nameof(arguments));
        return (int)size;
    }
}
