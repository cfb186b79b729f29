using RedisLib.Resp;

namespace RedisLib.Slots;

/// <summary>
/// Enumerates the keys of a command in a single pass without allocating. Enumeration stops early if the command has too few arguments.
/// </summary>
/// <param name="command">The command to read keys from.</param>
/// <param name="first">The index of the argument that contains the first key.</param>
/// <param name="count">The number of keys.</param>
/// <param name="step">The number of arguments from one key to the next.</param>
/// <param name="gap">The number of extra arguments between the first and second keys.</param>
internal ref struct KeyEnumerator(RedisCommand command, int first, int count, int step = 1, int gap = 0)
{
    private ArgumentReader _arguments = command.Arguments;
    private int _argumentsLeft = command.ArgumentCount;
    private int _skipped = first;
    private int _keysRead;

    public ReadOnlySpan<byte> Current { get; private set; }

    public readonly KeyEnumerator GetEnumerator() => this;

    public bool MoveNext()
    {
        if (_keysRead >= count || _skipped >= _argumentsLeft)
        {
            return false;
        }

        Current = _arguments.Read(_skipped);
        _argumentsLeft -= _skipped + 1;
        _skipped = step - 1 + (_keysRead++ == 0 ? gap : 0);
        return true;
    }
}
