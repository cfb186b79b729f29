using Microsoft.Extensions.Logging;
using RaftNode.Lua.Compiler;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Syntax;
using RaftNode.Store.Scripts;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>The libraries of this server, whose texts are part of its data.</summary>
internal sealed class FunctionLibraries
{
    /// <summary>The name of the code of every library in errors.</summary>
    private const string ChunkName = "@user_function";

    private readonly ScriptEngine _engine;
    private readonly ProgramTexts _texts;
    private readonly ILogger _log;
    private readonly LibraryGlobals _globals;
    private readonly LibrarySet _all = new();
    private long _generation;

    /// <summary>The library whose code runs.</summary>
    private FunctionLibrary? _loading;

    /// <summary>Creates the function libraries of a server.</summary>
    /// <param name="engine">The engine that runs the libraries, and nothing else.</param>
    /// <param name="texts">The texts of the libraries, which are kept with the data.</param>
    /// <param name="log">Logs the libraries that cannot be loaded.</param>
    public FunctionLibraries(ScriptEngine engine, ProgramTexts texts, ILogger log)
    {
        (_engine, _texts, _log) = (engine, texts, log);
        _globals = new LibraryGlobals(engine.State, Register);
    }

    /// <summary>All libraries, including those that a file or a snapshot has brought.</summary>
    public LibrarySet All
    {
        get
        {
            if (_generation != _texts.Generation)
            {
                _all.Clear();
                foreach (var text in _texts.All)
                {
                    TakeKept(text);
                }

                _generation = _texts.Generation;
            }

            return _all;
        }
    }

    /// <summary>Adds a library.</summary>
    /// <param name="text">The library's source text.</param>
    /// <param name="replaces">Whether it may take the place of one of its name.</param>
    /// <exception cref="ScriptException">The library is invalid, or a name is taken.</exception>
    public FunctionLibrary Load(byte[] text, bool replaces)
    {
        DemandRoom(text.Length);
        var library = Create(text, All, replaces, hasLimit: true);
        Add([library]);
        return library;
    }

    /// <summary>
    /// Takes a library that a log has, in place of one of its name. Its code has run where it was loaded, and runs here when its functions
    /// are asked for.
    /// </summary>
    public void Keep(byte[] text)
    {
        if (NameOf(text) is { } name && TextOf(name) is { } former)
        {
            _texts.Remove(former);
        }

        _texts.Add(text);
    }

    /// <summary>Adds several libraries, or none.</summary>
    /// <param name="texts">The source texts of the libraries.</param>
    /// <param name="replaces">Whether they may take the place of those of their names.</param>
    /// <param name="clears">Whether all others go.</param>
    /// <exception cref="ScriptException">A library is invalid, or a name is taken.</exception>
    public void Restore(IReadOnlyList<byte[]> texts, bool replaces, bool clears)
    {
        DemandRoom(texts.Sum(static text => (long)text.Length));
        var restored = new LibrarySet();
        foreach (var text in texts)
        {
            restored.Add([Create(text, restored, replaces: false, hasLimit: true)]);
        }

        if (clears)
        {
            Clear();
        }
        else if (!replaces && restored.Libraries.FirstOrDefault(library => All.Find(library.Name) is not null) is { } known)
        {
            throw new ScriptException($"ERR Library {known.Name} already exists");
        }

        Add(restored.Libraries);
    }

    /// <summary>Removes a library, if there is one of the name.</summary>
    public bool Remove(string name)
    {
        // One that this version cannot load is among the texts alone.
        if (TextOf(name) is not { } text)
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

    private byte[]? TextOf(string name) => _texts.All.FirstOrDefault(text => NameOf(text) == name);

    private static string? NameOf(byte[] text)
    {
        try
        {
            return LibraryHead.Read(text).Name;
        }
        catch (ScriptException)
        {
            return null;
        }
    }

    private void DemandRoom(long bytes)
    {
        if (_texts.Bytes + bytes > ProgramTexts.MaxBytes)
        {
            throw new ScriptException(
                $"ERR all libraries would take more than {ProgramTexts.MaxBytes >> 20} MB. FUNCTION DELETE and FUNCTION FLUSH make room");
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

    /// <summary>Takes a library of the data. One that does not load stays there, for a server that knows it.</summary>
    private void TakeKept(byte[] text)
    {
        try
        {
            _all.Add([Create(text, _all, replaces: true, hasLimit: false)]);
        }
        catch (ScriptException problem)
        {
            _log.LibraryNotLoaded(problem.Message);
        }
    }

    private FunctionLibrary Create(byte[] text, LibrarySet others, bool replaces, bool hasLimit)
    {
        var head = LibraryHead.Read(text);
        if (!LibraryHead.IsName(head.Name))
        {
            throw new ScriptException($"ERR {LibraryHead.BadName}");
        }

        if (!head.Engine.Equals("lua", StringComparison.OrdinalIgnoreCase))
        {
            throw new ScriptException($"ERR Engine '{head.Engine}' not found");
        }

        if (!replaces && others.Find(head.Name) is not null)
        {
            throw new ScriptException($"ERR Library '{head.Name}' already exists");
        }

        var library = new FunctionLibrary(head.Name, text);
        Run(library, Compile(text.AsMemory(head.End)), hasLimit);
        return library.Functions.Count > 0 ? library : throw new ScriptException("ERR No functions registered");
    }

    private static FunctionPrototype Compile(ReadOnlyMemory<byte> code)
    {
        try
        {
            return FunctionCompiler.Compile(code, ChunkName);
        }
        catch (LuaSyntaxException problem)
        {
            throw new ScriptException($"ERR Error compiling function: {problem.Message}");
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
            throw FunctionRegistration.Problem("redis.register_function can only be called on FUNCTION LOAD command");
        }

        var function = FunctionRegistration.Read(call);
        if (!LibraryHead.IsName(function.Name))
        {
            throw FunctionRegistration.Problem(LibraryHead.BadName);
        }

        return library.Functions.TryAdd(function.Name, function)
            ? 0
            : throw FunctionRegistration.Problem("Function already exists in the library");
    }
}
