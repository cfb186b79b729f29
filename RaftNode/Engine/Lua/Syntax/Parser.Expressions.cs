using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>Parses Lua expressions.</summary>
internal sealed partial class Parser
{
    /// <summary>The precedence of the unary operators, which is higher than that of every binary operator except <c>^</c>.</summary>
    private const int UnaryPriority = 8;

    private List<Expression> ParseExpressions()
    {
        List<Expression> expressions = [ParseExpression()];
        while (Skip(','))
        {
            expressions.Add(ParseExpression());
        }

        return expressions;
    }

    private Expression ParseExpression() => ParseOperators(0);

    /// <summary>
    /// Parses an expression, stopping at the first binary operator whose precedence isn't higher than <paramref name="limit"/>.
    /// </summary>
    private Expression ParseOperators(int limit)
    {
        Enter();
        Expression expression;
        if (GetUnaryOperator(Current) is { } unary)
        {
            _lexer.Next();
            var operand = ParseOperators(UnaryPriority);
            expression = unary == UnaryOperator.Minus && operand is ConstantExpression { Value: { IsNumber: true, Number: not 0 } number }
                ? new ConstantExpression(-number.Number, _lexer.LastLine)
                : new UnaryExpression(unary, operand, _lexer.LastLine);
        }
        else
        {
            expression = ParseSimple();
        }

        while (GetBinaryOperator(Current) is var (operation, left, right) && left > limit)
        {
            _lexer.Next();
            var operand = ParseOperators(right);
            expression = YieldsRightOperand(operation, expression)
                ? new ParenthesizedExpression(operand, _lexer.LastLine)
                : new BinaryExpression(operation, expression, operand, _lexer.LastLine);
        }

        _depth--;
        return expression;
    }

    /// <summary>
    /// Returns whether a logical expression always evaluates to its right operand, as in <c>1 and x</c>. Lua 5.1 optimizes away the left
    /// operand in this case, which affects error messages.
    /// </summary>
    private static bool YieldsRightOperand(BinaryOperator operation, Expression left) => left is ConstantExpression { Value: var value }
        && (operation == BinaryOperator.And ? !value.IsFalse : operation == BinaryOperator.Or && value.IsFalse);

    private static UnaryOperator? GetUnaryOperator(Token token) => token switch
    {
        { Kind: TokenKind.Not } => UnaryOperator.Not,
        { Kind: TokenKind.Character, Character: (byte)'-' } => UnaryOperator.Minus,
        { Kind: TokenKind.Character, Character: (byte)'#' } => UnaryOperator.Length,
        _ => null,
    };

    /// <summary>
    /// Returns the binary operator for a token and its left and right precedence, or <see langword="null"/> if the token isn't a binary
    /// operator.
    /// </summary>
    private static (BinaryOperator Operator, int Left, int Right)? GetBinaryOperator(Token token) => token.Kind switch
    {
        TokenKind.Or => (BinaryOperator.Or, 1, 1),
        TokenKind.And => (BinaryOperator.And, 2, 2),
        TokenKind.Equal => (BinaryOperator.Equal, 3, 3),
        TokenKind.NotEqual => (BinaryOperator.NotEqual, 3, 3),
        TokenKind.LessOrEqual => (BinaryOperator.LessOrEqual, 3, 3),
        TokenKind.GreaterOrEqual => (BinaryOperator.GreaterOrEqual, 3, 3),
        TokenKind.Concat => (BinaryOperator.Concat, 5, 4),
        TokenKind.Character => token.Character switch
        {
            (byte)'<' => (BinaryOperator.Less, 3, 3),
            (byte)'>' => (BinaryOperator.Greater, 3, 3),
            (byte)'+' => (BinaryOperator.Add, 6, 6),
            (byte)'-' => (BinaryOperator.Subtract, 6, 6),
            (byte)'*' => (BinaryOperator.Multiply, 7, 7),
            (byte)'/' => (BinaryOperator.Divide, 7, 7),
            (byte)'%' => (BinaryOperator.Modulo, 7, 7),
            (byte)'^' => (BinaryOperator.Power, 10, 9),
            _ => null,
        },
        _ => null,
    };

    private Expression ParseSimple()
    {
        LuaValue value;
        switch (Current.Kind)
        {
            case TokenKind.Number or TokenKind.String:
                value = Current.Value;
                break;
            case TokenKind.Nil:
                value = LuaValue.Nil;
                break;
            case TokenKind.True:
                value = LuaValue.True;
                break;
            case TokenKind.False:
                value = LuaValue.False;
                break;
            case TokenKind.Dots when !_function.IsVararg:
                throw _lexer.Error("cannot use '...' outside a vararg function");
            case TokenKind.Dots:
                _function.UsesVararg = true;
                _lexer.Next();
                return new VarargExpression(_lexer.LastLine);
            case TokenKind.Function:
                _lexer.Next();
                return ParseFunction(isMethod: false, _lexer.LastLine);
            case TokenKind.Character when Current.Is('{'):
                return ParseTable();
            default:
                return ParsePrimary();
        }

        _lexer.Next();
        return new ConstantExpression(value, _lexer.LastLine);
    }

    /// <summary>Parses a name or a parenthesized expression, followed by any field accesses and calls.</summary>
    private Expression ParsePrimary()
    {
        var expression = ParsePrefix();
        while (true)
        {
            if (Skip('.'))
            {
                expression = new IndexExpression(expression, ExpectKey(), _lexer.LastLine);
            }
            else if (Current.Is('['))
            {
                expression = new IndexExpression(expression, ParseKey(), _lexer.LastLine);
            }
            else if (Skip(':'))
            {
                var method = ExpectKey();
                expression = ParseCall(expression, method);
            }
            else if (Current.Kind == TokenKind.String || Current.Is('{') || Current.Is('('))
            {
                expression = ParseCall(expression, method: null);
            }
            else
            {
                return expression;
            }
        }
    }

    private Expression ParsePrefix()
    {
        var line = _lexer.Line;
        if (Skip('('))
        {
            var inner = ParseExpression();
            ExpectBracket(')', '(', line);
            return new ParenthesizedExpression(inner, _lexer.LastLine);
        }

        if (Current.Kind != TokenKind.Name)
        {
            throw _lexer.Error("unexpected symbol");
        }

        var expression = _function.Resolve(ExpectName(), line);
        CheckUpvalues();
        return expression;
    }

    private Expression ParseKey()
    {
        _lexer.Next();
        var key = ParseExpression();
        ExpectCharacter(']');
        return key;
    }

    private CallExpression ParseCall(Expression function, ConstantExpression? method)
    {
        var line = _lexer.Line;
        if (Current.Kind == TokenKind.String)
        {
            var text = new ConstantExpression(Current.Value, line);
            _lexer.Next();
            return new CallExpression(function, method, [text], line);
        }

        if (Current.Is('{'))
        {
            return new CallExpression(function, method, [ParseTable()], line);
        }

        if (!Current.Is('('))
        {
            throw _lexer.Error("function arguments expected");
        }

        if (line != _lexer.LastLine)
        {
            throw _lexer.Error("ambiguous syntax (function call x new statement)");
        }

        _lexer.Next();
        IReadOnlyList<Expression> arguments = Current.Is(')') ? [] : ParseExpressions();
        ExpectBracket(')', '(', line);
        return new CallExpression(function, method, arguments, line);
    }

    private TableExpression ParseTable()
    {
        var line = _lexer.Line;
        _lexer.Next();
        var items = new List<TableItem>();
        while (!Current.Is('}'))
        {
            items.Add(ParseItem());
            if (!Skip(',') && !Skip(';'))
            {
                break;
            }
        }

        ExpectBracket('}', '{', line);
        return new TableExpression(items, _lexer.LastLine);
    }

    private TableItem ParseItem()
    {
        Expression? key = null;
        if (Current.Is('['))
        {
            key = ParseKey();
            ExpectCharacter('=');
        }
        else if (Current.Kind == TokenKind.Name && _lexer.Ahead.Is('='))
        {
            key = ExpectKey();
            ExpectCharacter('=');
        }

        return new TableItem(key, ParseExpression());
    }

    /// <summary>Parses the parameter list and the body of a function.</summary>
    private FunctionExpression ParseFunction(bool isMethod, int line)
    {
        var (enclosing, loops) = (_function, _loops);
        _function = new FunctionSyntax(enclosing, line);
        _loops = 0;
        if (isMethod)
        {
            _function.Parameters.Add(Declare(SelfName));
        }

        ExpectCharacter('(');
        if (!Current.Is(')'))
        {
            ParseParameters();
        }

        ExpectCharacter(')');
        _function.Body = ParseBlock();
        ExpectMatch(TokenKind.End, TokenKind.Function, line);
        var function = _function;
        (_function, _loops) = (enclosing, loops);
        return new FunctionExpression(function, _lexer.LastLine);
    }

    private void ParseParameters()
    {
        do
        {
            if (TrySkip(TokenKind.Dots))
            {
                _function.IsVararg = true;
                _function.Parameters.Add(Declare(ArgName));
            }
            else if (Current.Kind == TokenKind.Name)
            {
                _function.Parameters.Add(Declare(ExpectName()));
            }
            else
            {
                throw _lexer.Error($"{Token.GetText(TokenKind.Name)} or '...' expected");
            }
        }
        while (!_function.IsVararg && Skip(','));
    }

    private void ExpectBracket(char end, char begin, int line)
    {
        if (!Skip(end))
        {
            throw MatchError(end.ToString(), begin.ToString(), line);
        }
    }
}
