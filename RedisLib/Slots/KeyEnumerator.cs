using RedisLib.Resp;

namespace RedisLib.Slots;

/// <summary>
/// Walks over the keys of a command in one pass and without allocating. Keys that a malformed command lacks are left out.
/// </summary>
/// <param name="command">The command.</param>
/// <param name="first">The argument that is the first key.</param>
/// <param name="count">The number of keys.</param>
/// <param name="step">The distance from one key to the next.</param>
/// <param name="gap">The further arguments between the first key and the second.</param>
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
