using System.Net;
using Cairn.Cli.Output;

namespace Cairn.Cli.Sql;

/// <summary>The server has refused a request about tables.</summary>
internal sealed class TablesException(string message) : Exception(message)
{
    /// <summary>The status of the response, or null if it is unknown.</summary>
    public HttpStatusCode? Status { get; init; }

    public bool NeedsKey => Status == HttpStatusCode.Unauthorized;

    /// <summary>The statement up to the place of the mistake, and from there on; null if no place is known.</summary>
    public (string Before, string After)? Place { get; init; }

    /// <summary>The message for a terminal, with the line of the mistake and a mark below its place.</summary>
    public string Describe()
    {
        IEnumerable<string> lines = Message.Replace("\t", "  ").Split('\n').Select(SafeText.Of);
        if (Place is var (before, after))
        {
            string start = SafeText.Of(before.Split('\n')[^1].Replace('\t', ' '));
            lines = [.. lines, $"  {start}{SafeText.Of(after.Split('\n')[0].Replace('\t', ' ').TrimEnd())}",
                $"  {new string(' ', start.Length)}^"];
        }

        return string.Join('\n', lines);
    }
}
