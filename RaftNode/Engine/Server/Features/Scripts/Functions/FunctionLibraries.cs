using Microsoft.Extensions.Logging;
using RaftNode.Lua.Compiler;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Syntax;
using RaftNode.Store.Scripts;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>Manages the server's function libraries, whose source code is stored as part of the dataset.</summary>
internal sealed class FunctionLibraries
{
    /// <summary>The Lua chunk name that identifies library code in error messages.</summary>
    private const string ChunkName = "@user_function";

    private readonly ScriptEngine _engine;
    private readonly ScriptSources _texts;
    private readonly ILogger _log;
    private readonly LibraryGlobals _globals;
    private readonly LibrarySet _all = new();
    private long _generation;

    /// <summary>The library that is currently being loaded, or null if there is none.</summary>
    private FunctionLibrary? _loading;

    /// <summary>Initializes the function libraries of a server.</summary>
    /// <param name="engine">The script engine that is dedicated to functions.</param>
    /// <param name="texts">The source code of the libraries, which is stored with the dataset.</param>
    /// <param name="log">The logger for libraries that fail to load.</param>
    public FunctionLibraries(ScriptEngine engine, ScriptSources texts, ILogger log)
    {
        (_engine, _texts, _log) = (engine, texts, log);
        _globals = new LibraryGlobals(engine.State, Register);
    }

    /// <summary>
    /// Gets all libraries. The set is rebuilt if the stored source code has changed, for example after a snapshot was loaded.
    /// </summary>
    public LibrarySet All
    {
        get
        {
            if (_generation != _texts.Generation)
            {
                _all.Clear();
                foreach (var text in _texts.All)
                {
                    LoadStored(text);
                }

                _generation = _texts.Generation;
            }

            return _all;
        }
    }

    /// <summary>Compiles and adds a library.</summary>
    /// <param name="text">The source code of the library.</param>
    /// <param name="replaces">Whether the library may replace an existing library with the same name.</param>
    /// <exception cref="ScriptException">The library is invalid, or its name or a function name is already in use.</exception>
    public FunctionLibrary Load(byte[] text, bool replaces)
    {
        CheckSizeLimit(text.Length);
        var library = Create(text, All, replaces, hasLimit: true);
        Add([library]);
        return library;
    }

    /// <summary>
    /// Stores a library that is replayed from a log, replacing any library with the same name. The library has already been validated, so
    /// running its code is deferred until the libraries are next accessed.
    /// </summary>
    public void AddReplayed(byte[] text)
    {
        if (GetName(text) is { } name && FindSource(name) is { } existing)
        {
            _texts.Remove(existing);
        }

        _texts.Add(text);
    }

    /// <summary>Adds several libraries atomically, for FUNCTION RESTORE.</summary>
    /// <param name="texts">The source code of the libraries.</param>
    /// <param name="replaces">Whether the libraries may replace existing libraries with the same names.</param>
    /// <param name="clears">Whether to delete all existing libraries first.</param>
    /// <exception cref="ScriptException">A library is invalid, or a library or function name is already in use.</exception>
    public void Restore(IReadOnlyList<byte[]> texts, bool replaces, bool clears)
    {
        CheckSizeLimit(texts.Sum(static text => (long)text.Length));
        var restored = new LibrarySet();
        foreach (var text in texts)
        {
            restored.Add([Create(text, restored, replaces: false, hasLimit: true)]);
        }

        if (clears)
        {
            Clear();
        }
        else if (!replaces && restored.Libraries.FirstOrDefault(library => All.Find(library.Name) is not null) is { } existing)
        {
            throw new ScriptException($"ERR Library {existing.Name} already exists");
        }

        Add(restored.Libraries);
    }

    /// <summary>Removes the library with the given name. Returns false if it doesn't exist.</summary>
    public bool Remove(string name)
    {
        // Search the stored source code, because a library that this version can't load exists only there.
        if (FindSource(name) is not { } text)
        {
            return false;
        }

        if (All.Find(name) is { } library)
        {
            _all.Remove(library);
        }

        _texts.Remove(text);
        _generation = _texts.Generation;
        return true;
    }

    public void Clear()
    {
        _all.Clear();
        _texts.Clear();
        _generation = _texts.Generation;
    }

    private byte[]? FindSource(string name) => _texts.All.FirstOrDefault(text => GetName(text) == name);

    private static string? GetName(byte[] text)
    {
        try
        {
            return LibraryHeader.Read(text).Name;
        }
        catch (ScriptException)
        {
            return null;
        }
    }

    private void CheckSizeLimit(long bytes)
    {
        if (_texts.Bytes + bytes > ScriptSources.MaxBytes)
        {
            throw new ScriptException(
                $"ERR the libraries would exceed {ScriptSources.MaxBytes >> 20} MB. Use FUNCTION DELETE or FUNCTION FLUSH to free space");
        }
    }

    private void Add(IReadOnlyCollection<FunctionLibrary> libraries)
    {
        var replaced = libraries.Select(library => All.Find(library.Name)).OfType<FunctionLibrary>().ToArray();
        _all.Add(libraries);
        foreach (var library in replaced)
        {
            _texts.Remove(library.Text);
        }

        foreach (var library in libraries)
        {
            _texts.Add(library.Text);
        }

        _generation = _texts.Generation;
    }

    /// <summary>
    /// Loads a library from its stored source code. If loading fails, the error is logged and the source is kept for a server version that
    /// supports it.
    /// </summary>
    private void LoadStored(byte[] text)
    {
        try
        {
            _all.Add([Create(text, _all, replaces: true, hasLimit: false)]);
        }
        catch (ScriptException exception)
        {
            _log.LibraryNotLoaded(exception.Message);
        }
    }

    private FunctionLibrary Create(byte[] text, LibrarySet others, bool replaces, bool hasLimit)
    {
        var header = LibraryHeader.Read(text);
        if (!LibraryHeader.IsValidName(header.Name))
        {
            throw new ScriptException($"ERR {LibraryHeader.InvalidNameError}");
        }

        if (!header.Engine.Equals("lua", StringComparison.OrdinalIgnoreCase))
        {
            throw new ScriptException($"ERR Engine '{header.Engine}' not found");
        }

        if (!replaces && others.Find(header.Name) is not null)
        {
            throw new ScriptException($"ERR Library '{header.Name}' already exists");
        }

        var library = new FunctionLibrary(header.Name, text);
        Run(library, Compile(text.AsMemory(header.End)), hasLimit);
        return library.Functions.Count > 0 ? library : throw new ScriptException("ERR No functions registered");
    }

    private static FunctionPrototype Compile(ReadOnlyMemory<byte> code)
    {
        try
        {
            return FunctionCompiler.Compile(code, ChunkName);
        }
        catch (LuaSyntaxException exception)
        {
            throw new ScriptException($"ERR Error compiling function: {exception.Message}");
        }
    }

    private void Run(FunctionLibrary library, FunctionPrototype code, bool hasLimit)
    {
        _loading = library;
        _globals.IsLoading = true;
        try
        {
            _engine.Load(new LuaClosure(code, [], _globals.Table), hasLimit);
        }
        finally
        {
            _loading = null;
            _globals.IsLoading = false;
        }
    }

    private int Register(in LuaCall call)
    {
        if (_loading is not { } library)
        {
            throw FunctionRegistration.CreateError("redis.register_function can only be called on FUNCTION LOAD command");
        }

        var function = FunctionRegistration.Read(call);
        if (!LibraryHeader.IsValidName(function.Name))
        {
            throw FunctionRegistration.CreateError(LibraryHeader.InvalidNameError);
        }

        return library.Functions.TryAdd(function.Name, function)
            ? 0
            : throw FunctionRegistration.CreateError("Function already exists in the library");
    }
}
