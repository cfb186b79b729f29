using Libraries;
using Libraries.DotNet;

// Tests Redis-backed libraries against RaftNode and prints the results as a table.
//   Libraries PATH [NAME...]    PATH is a Node.js or Python test, or a directory of them. NAME selects libraries (default: all).
var programs = await ExternalTests.FindAsync(args[0]);
Library[] libraries = [.. Caches.All, .. Web.All, .. Locks.All, .. Work.All, NewerCalls.Library, RestrictedUser.Library, .. programs];
var named = args[1..];
var (passed, failed) = (0, 0);

Console.WriteLine("| library | version | one server | a Raft group whose leader is killed |\n| --- | --- | --- | --- |");
foreach (var library in libraries.Where(library => named.Length == 0 || named.Contains(library.Name, StringComparer.OrdinalIgnoreCase)))
{
    var results =
        new[] { await TryAsync(library, TestDeployment.StartServerAsync), await TryAsync(library, TestDeployment.StartGroupAsync) };
    Console.WriteLine($"| {library.Name} | {library.Version} | {string.Join(" | ", results.Select(error => error ?? "works"))} |");
    passed += results.Count(error => error is null);
    failed += results.Count(error => error is not null);
}

Console.WriteLine($"\n{passed} passed, {failed} failed");
return failed == 0 ? 0 : 1;

static async Task<string?> TryAsync(Library library, Func<bool, Task<TestDeployment>> startAsync)
{
    try
    {
        await using var deployment = await startAsync(library.IsRestricted);
        await library.UseAsync(deployment).WaitAsync(TimeSpan.FromMinutes(5));
        return null;
    }
    catch (Exception exception)
    {
        Console.Error.WriteLine($"{library.Name}: {exception}");
        return (exception.InnerException ?? exception).Message.Split('\n')[0].Replace('|', '/');
    }
}
