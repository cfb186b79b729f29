using RaftNode.Commands;

namespace RaftNode.Tests.Commands;

public sealed class ArgumentSyntaxTests
{
    [Fact]
    public void An_argument_is_a_string_unless_its_type_is_specified()
    {
        Assert.Equal(
            [("key", ArgumentType.Key), ("value", ArgumentType.String), ("count", ArgumentType.Integer), ("at", ArgumentType.UnixTime)],
            ArgumentSyntax.Parse("key value count:integer at:time").Select(argument => (argument.Name, argument.Type)));
    }

    [Fact]
    public void A_token_attaches_to_the_next_argument_or_is_a_pure_token()
    {
        var arguments = ArgumentSyntax.Parse("[GET] [COUNT count:integer]");

        Assert.Equal(["GET", "COUNT"], arguments.Select(argument => argument.Token));
        Assert.Equal([ArgumentType.PureToken, ArgumentType.Integer], arguments.Select(argument => argument.Type));
        Assert.All(arguments, argument => Assert.True(argument.IsOptional));
    }

    [Fact]
    public void OneOf_and_block_arguments_have_nested_arguments()
    {
        var choice = Assert.Single(ArgumentSyntax.Parse("(NX | EX seconds:integer | LIMIT (offset count))"));

        Assert.Equal(ArgumentType.OneOf, choice.Type);
        Assert.Equal([ArgumentType.PureToken, ArgumentType.Integer, ArgumentType.Block], choice.Parts.Select(part => part.Type));
        Assert.Equal("LIMIT", choice.Parts[2].Token);
        Assert.Equal(["offset", "count"], choice.Parts[2].Parts.Select(part => part.Name));
    }

    [Fact]
    public void A_token_repeats_only_if_it_is_inside_the_repeated_group()
    {
        var arguments = ArgumentSyntax.Parse("[GET pattern:pattern]... [KEYS key...] (field value)...");

        Assert.All(arguments, argument => Assert.True(argument.IsMultiple));
        Assert.Equal([true, false, false], arguments.Select(argument => argument.RepeatsToken));
    }

    [Theory]
    [InlineData("key)")]
    [InlineData("(key]")]
    [InlineData("count:numeral")]
    public void Invalid_syntax_is_rejected(string text) => Assert.Throws<FormatException>(() => ArgumentSyntax.Parse(text));
}
