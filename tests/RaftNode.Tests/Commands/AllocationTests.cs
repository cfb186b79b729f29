namespace RaftNode.Tests.Commands;

/// <summary>Tests that frequently used commands don't allocate managed memory.</summary>
public sealed class AllocationTests
{
    [Theory]
    [InlineData("SETBIT k 10000 1", "SETBIT k 10000 0")]
    [InlineData("GETBIT k 100", "BITCOUNT k", "BITPOS k 1")]
    [InlineData("BITFIELD k INCRBY u16 #3 1 GET u8 0")]
    [InlineData("PFADD sparse a b c", "PFCOUNT sparse")]
    [InlineData("PFADD dense a b c", "PFCOUNT dense")]
    [InlineData("INCREX counter UBOUND 100 EX 10 ENX")]
    public void Commands_do_not_allocate_managed_memory(params string[] lines)
    {
        var runner = new CommandRunner();
        runner.Run("SETBIT k 10000 1");
        runner.Run("PFADD sparse a b c d");
        runner.Run("PFADD dense a b c d");
        runner.Run("PFDEBUG TODENSE dense");

        Assert.True(runner.RunsWithoutAllocation(lines));
    }
}
