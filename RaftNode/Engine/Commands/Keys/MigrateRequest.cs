using System.Text;
using RedisLib.Resp;

namespace RaftNode.Commands.Keys;

/// <summary>The parsed options of a MIGRATE request. See https://redis.io/docs/latest/commands/migrate/</summary>
internal sealed class MigrateRequest
{
    public const int FirstOption = 6;

    private const int SingleKey = 3;
    private const KeyUse Use = KeyUse.ReadWrite | KeyUse.Access | KeyUse.Delete;

    /// <summary>Parses the options of a MIGRATE request. The request must already have passed the arity check.</summary>
    public MigrateRequest(in RespRequest request)
    {
        Keys = [SingleKey];
        for (var i = FirstOption; i < request.Count && Error is null; i++)
        {
            var credentials = Ascii.EqualsIgnoreCase(request[i], "AUTH"u8) ? 1 : Ascii.EqualsIgnoreCase(request[i], "AUTH2"u8) ? 2 : 0;
            if (credentials > 0 && i + credentials < request.Count)
            {
                Credentials = [.. Enumerable.Range(i + 1, credentials)];
                Secrets.AddRange(Credentials);
                i += credentials;
            }
            else if (Ascii.EqualsIgnoreCase(request[i], "COPY"u8))
            {
                Copies = true;
            }
            else if (Ascii.EqualsIgnoreCase(request[i], "REPLACE"u8))
            {
                Replaces = true;
            }
            else if (!Ascii.EqualsIgnoreCase(request[i], "KEYS"u8))
            {
                Error = "ERR syntax error";
            }
            else if (!request[SingleKey].IsEmpty)
            {
                Error = "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string";
            }
            else
            {
                Keys = [.. Enumerable.Range(i + 1, request.Count - i - 1)];
                break;
            }
        }
    }

    public static KeySpecification KeySpecification { get; } =
        new KeySpecification(KeyRange.At(SingleKey), KeyRange.After("KEYS", searchFrom: -2, last: -1)) { Finder = FindKeys }
            .WithUse(Use, Use | KeyUse.Incomplete);

    /// <summary>The error to reply with, or null if the options are valid.</summary>
    public string? Error { get; }

    /// <summary>The argument indexes of the keys to migrate.</summary>
    public int[] Keys { get; }

    /// <summary>
    /// The argument indexes of the credentials to send to the target server with AUTH. Empty if the request has no credentials.
    /// </summary>
    public int[] Credentials { get; } = [];

    /// <summary>The argument indexes of all credentials, including credentials that a later AUTH option overrides.</summary>
    public List<int> Secrets { get; } = [];

    public bool Copies { get; }

    public bool Replaces { get; }

    private static bool FindKeys(in RespRequest request, List<KeyPosition> found)
    {
        found.AddRange(new MigrateRequest(request).Keys.Select(position => new KeyPosition(position, Use)));
        return true;
    }
}
