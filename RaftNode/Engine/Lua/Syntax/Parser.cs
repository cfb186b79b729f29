using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>Parses Lua 5.1 source code into a syntax tree. See https://www.lua.org/manual/5.1/manual.html#8.</summary>
internal sealed partial class Parser
{
    /// <summary>The maximum number of local variables that can be in scope in a function. Each variable occupies a register.</summary>
    private const int MaxLocals = 200;

    /// <summary>The maximum number of upvalues in a function.</summary>
    private const int MaxUpvalues = 60;

    /// <summary>The maximum nesting depth of blocks, functions, and expressions.</summary>
    private const int MaxDepth = 200;

    private static readonly LuaString ArgName = LuaString.Of("arg"u8);
    private static readonly LuaString SelfName = LuaString.Of("self"u8);

    private readonly Lexer _lexer;
    private FunctionSyntax _function;
    private int _depth;
    private int _loops;

    private Parser(ReadOnlyMemory<byte> script, string name)
    {
        _lexer = new Lexer(script, name);
        _function = new FunctionSyntax(null, 0) { IsVararg = true, UsesVararg = true };
    }

    /// <summary>Parses a script as the body of a vararg function.</summary>
    /// <param name="script">The source code.</param>
    /// <param name="name">The chunk name to use in error messages.</param>
    /// <exception cref="LuaSyntaxException">The script is not valid Lua.</exception>
    public static FunctionSyntax Parse(ReadOnlyMemory<byte> script, string name)
    {
        var parser = new Parser(script, name);
        parser._lexer.Next();
        parser._function.Body = parser.ParseBlock();
        parser.Expect(TokenKind.EndOfScript);
        return parser._function;
    }

    private Token Current => _lexer.Current;

    private bool IsAtBlockEnd =>
        Current.Kind is TokenKind.Else or TokenKind.ElseIf or TokenKind.End or TokenKind.EndOfScript or TokenKind.Until;

    private Block ParseBlock()
    {
        var visible = _function.VisibleCount;
        var block = ParseStatements();
        _function.TruncateScope(visible);
        return block;
    }

    private Block ParseStatements()
    {
        Enter();
        var statements = new List<Statement>();
        while (!IsAtBlockEnd)
        {
            var isLast = Current.Kind is TokenKind.Return or TokenKind.Break;
            statements.Add(ParseStatement());
            Skip(';');
            if (isLast)
            {
                break;
            }
        }

        _depth--;
        return new Block(statements);
    }

    private Statement ParseStatement()
    {
        var line = _lexer.Line;
        switch (Current.Kind)
        {
            case TokenKind.If:
                return ParseIf(line);
            case TokenKind.While:
                _lexer.Next();
                var condition = ParseExpression();
                Expect(TokenKind.Do);
                return new WhileStatement(condition, ParseLoopBody(TokenKind.While, line), line);
            case TokenKind.Do:
                _lexer.Next();
                var body = ParseBlock();
                ExpectMatch(TokenKind.End, TokenKind.Do, line);
                return new DoStatement(body, line);
            case TokenKind.For:
                return ParseFor(line);
            case TokenKind.Repeat:
                return ParseRepeat(line);
            case TokenKind.Function:
                return ParseFunctionStatement(line);
            case TokenKind.Local:
                _lexer.Next();
                return TrySkip(TokenKind.Function) ? ParseLocalFunction(line) : ParseLocal();
            case TokenKind.Return:
                _lexer.Next();
                return new ReturnStatement(IsAtBlockEnd || Current.Is(';') ? [] : ParseExpressions(), _lexer.LastLine);
            case TokenKind.Break:
                _lexer.Next();
                return _loops > 0 ? new BreakStatement(line) : throw _lexer.Error("no loop to break");
            default:
                return ParseExpressionStatement();
        }
    }

    private IfStatement ParseIf(int line)
    {
        var branches = new List<(Expression, Block)>();
        do
        {
            _lexer.Next();
            var condition = ParseExpression();
            Expect(TokenKind.Then);
            branches.Add((condition, ParseBlock()));
        }
        while (Current.Kind == TokenKind.ElseIf);

        var otherwise = TrySkip(TokenKind.Else) ? ParseBlock() : null;
        ExpectMatch(TokenKind.End, TokenKind.If, line);
        return new IfStatement(branches, otherwise, line);
    }

    private Block ParseLoopBody(TokenKind kind, int line)
    {
        _loops++;
        var body = ParseBlock();
        _loops--;
        ExpectMatch(TokenKind.End, kind, line);
        return body;
    }

    private RepeatStatement ParseRepeat(int line)
    {
        _lexer.Next();
        var visible = _function.VisibleCount;
        _loops++;
        var body = ParseStatements();
        _loops--;
        ExpectMatch(TokenKind.Until, TokenKind.Repeat, line);
        var condition = ParseExpression();
        _function.TruncateScope(visible);
        return new RepeatStatement(body, condition, line);
    }

    private Statement ParseFor(int line)
    {
        _lexer.Next();
        var visible = _function.VisibleCount;
        var first = ExpectName();
        Statement loop;
        if (Current.Is('='))
        {
            _lexer.Next();
            var start = ParseExpression();
            ExpectCharacter(',');
            var limit = ParseExpression();
            var step = Skip(',') ? ParseExpression() : null;
            Expect(TokenKind.Do);
            var variable = Declare(first);
            loop = new NumericForStatement(variable, start, limit, step, ParseLoopBody(TokenKind.For, line), line);
        }
        else if (Current.Is(',') || Current.Kind == TokenKind.In)
        {
            List<LuaString> names = [first];
            while (Skip(','))
            {
                names.Add(ExpectName());
            }

            Expect(TokenKind.In);
            var values = ParseExpressions();
            Expect(TokenKind.Do);
            var variables = names.ConvertAll(Declare);
            loop = new GenericForStatement(variables, values, ParseLoopBody(TokenKind.For, line), line);
        }
        else
        {
            throw _lexer.Error("'=' or 'in' expected");
        }

        _function.TruncateScope(visible);
        return loop;
    }

    private AssignmentStatement ParseFunctionStatement(int line)
    {
        _lexer.Next();
        var target = _function.Resolve(ExpectName(), _lexer.LastLine);
        CheckUpvalues();
        while (Skip('.'))
        {
            target = new IndexExpression(target, ExpectKey(), _lexer.LastLine);
        }

        var isMethod = Skip(':');
        if (isMethod)
        {
            target = new IndexExpression(target, ExpectKey(), _lexer.LastLine);
        }

        return new AssignmentStatement([target], [ParseFunction(isMethod, line)], line);
    }

    private LocalFunctionStatement ParseLocalFunction(int line)
    {
        // Declare the variable first, so that the function can call itself recursively.
        var variable = Declare(ExpectName());
        return new LocalFunctionStatement(variable, ParseFunction(isMethod: false, _lexer.Line), line);
    }

    private LocalStatement ParseLocal()
    {
        var names = new List<LuaString>();
        do
        {
            names.Add(ExpectName());
        }
        while (Skip(','));

        IReadOnlyList<Expression> values = Skip('=') ? ParseExpressions() : [];

        // Declare the variables last, because they aren't in scope in their own initializers.
        return new LocalStatement(names.ConvertAll(Declare), values, _lexer.LastLine);
    }

    private Statement ParseExpressionStatement()
    {
        var first = ParsePrimary();
        if (first is CallExpression call)
        {
            return new CallStatement(call, call.Line);
        }

        List<Expression> targets = [first];
        while (Skip(','))
        {
            targets.Add(ParsePrimary());
        }

        if (!targets.TrueForAll(static target => target is LocalExpression or UpvalueExpression or GlobalExpression or IndexExpression))
        {
            throw _lexer.Error("syntax error");
        }

        ExpectCharacter('=');
        return new AssignmentStatement(targets, ParseExpressions(), _lexer.LastLine);
    }

    private LocalVariable Declare(LuaString name)
    {
        var variable = new LocalVariable(name);
        _function.AddToScope(variable);
        return _function.VisibleCount <= MaxLocals ? variable : throw LimitError(MaxLocals, "local variables");
    }

    private void CheckUpvalues()
    {
        if (_function.Upvalues.Count > MaxUpvalues)
        {
            throw LimitError(MaxUpvalues, "upvalues");
        }
    }

    private LuaSyntaxException LimitError(int limit, string what) => _lexer.Error(
        $"{(_function.Line == 0 ? "main function" : $"function at line {_function.Line}")} has more than {limit} {what}", near: null);

    private void Enter()
    {
        _depth++;
        if (_depth > MaxDepth)
        {
            throw _lexer.Error("chunk has too many syntax levels", near: null);
        }
    }

    private bool Skip(char character)
    {
        if (!Current.Is(character))
        {
            return false;
        }

        _lexer.Next();
        return true;
    }

    private bool TrySkip(TokenKind kind)
    {
        if (Current.Kind != kind)
        {
            return false;
        }

        _lexer.Next();
        return true;
    }

    private void Expect(TokenKind kind)
    {
        if (!TrySkip(kind))
        {
            throw _lexer.Error($"'{Token.GetText(kind)}' expected");
        }
    }

    private void ExpectCharacter(char character)
    {
        if (!Skip(character))
        {
            throw _lexer.Error($"'{character}' expected");
        }
    }

    /// <summary>
    /// Consumes the closing token of a construct. If the token is missing, the error names the opening token when that token is on a
    /// different line.
    /// </summary>
    private void ExpectMatch(TokenKind kind, TokenKind begin, int line)
    {
        if (!TrySkip(kind))
        {
            throw MatchError(Token.GetText(kind), Token.GetText(begin), line);
        }
    }

    private LuaSyntaxException MatchError(string end, string begin, int line) =>
        _lexer.Error(line == _lexer.Line ? $"'{end}' expected" : $"'{end}' expected (to close '{begin}' at line {line})");

    private LuaString ExpectName()
    {
        if (Current.Kind != TokenKind.Name)
        {
            throw _lexer.Error($"'{Token.GetText(TokenKind.Name)}' expected");
        }

        var name = Current.Value.As<LuaString>()!;
        _lexer.Next();
        return name;
    }

    private ConstantExpression ExpectKey()
    {
        var name = ExpectName();
        return new ConstantExpression(name, _lexer.LastLine);
    }
}
