using System.Text;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>A collection of function libraries in which every function name is unique.</summary>
internal sealed class LibrarySet
{
    /// <summary>The maximum length of a function name that can be looked up without a heap allocation.</summary>
    private const int ShortNameLength = 64;

    private readonly Dictionary<string, FunctionLibrary> _libraries = new(StringComparer.Ordinal);

    /// <summary>The functions of all libraries, keyed by case-insensitive name.</summary>
    private readonly Dictionary<string, Function> _functions = new(StringComparer.OrdinalIgnoreCase);

    public IReadOnlyCollection<FunctionLibrary> Libraries => _libraries.Values;

    public int FunctionCount => _functions.Count;

    public FunctionLibrary? Find(string name) => _libraries.GetValueOrDefault(name);

    public Function? FindFunction(ReadOnlySpan<byte> name)
    {
        var text = name.Length <= ShortNameLength ? stackalloc char[ShortNameLength] : new char[name.Length];
        var length = Encoding.Latin1.GetChars(name, text);
        return _functions.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var function) ? function : null;
    }

    /// <summary>Adds libraries atomically, replacing existing libraries with the same names.</summary>
    /// <exception cref="ScriptException">A function name is already used by a library that isn't being replaced.</exception>
    public void Add(IReadOnlyCollection<FunctionLibrary> libraries)
    {
        var replaced = libraries.Select(library => Find(library.Name)).OfType<FunctionLibrary>().ToArray();
        foreach (var name in libraries.SelectMany(library => library.Functions.Keys))
        {
            if (_functions.ContainsKey(name) && !replaced.Any(library => library.Functions.ContainsKey(name)))
            {
                throw new ScriptException($"ERR Function {name} already exists");
            }
        }

        Array.ForEach(replaced, Remove);
        foreach (var library in libraries)
        {
            _libraries.Add(library.Name, library);
            foreach (var (name, function) in library.Functions)
            {
                _functions.Add(name, function);
            }
        }
    }

    public void Remove(FunctionLibrary library)
    {
        _libraries.Remove(library.Name);
        foreach (var name in library.Functions.Keys)
        {
            _functions.Remove(name);
        }
    }

    public void Clear()
    {
        _libraries.Clear();
        _functions.Clear();
    }
}
