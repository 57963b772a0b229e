using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>A way to administer the store over HTTP: Cairn's own, or one that clients of another store speak.</summary>
/// <param name="Roots">What its paths begin with; a longer one first.</param>
/// <param name="Operations">What there is. What has no row does not exist and is refused.</param>
/// <param name="Unknown">Answers a path without a row, to those who may do everything.</param>
/// <param name="WriteErrorAsync">Answers with an error.</param>
public sealed record AdminProtocol(
    IReadOnlyList<string> Roots,
    IReadOnlyList<AdminOperation> Operations,
    Func<string, S3Error> Unknown,
    Func<S3Call, S3Error, Task> WriteErrorAsync)
{
    /// <summary>Whether a request with such a path is meant for it, and not for a bucket of that name; null: always.</summary>
    public Predicate<HttpRequest>? IsMeant { get; init; }

    /// <summary>The length of the root that a path begins with; 0: none.</summary>
    public int FindRoot(ReadOnlySpan<char> path)
    {
        foreach (string root in Roots)
        {
            if (path.StartsWith(root, StringComparison.Ordinal))
            {
                return root.Length;
            }
        }

        return 0;
    }

    /// <param name="method">Of the request.</param>
    /// <param name="path">Behind the root.</param>
    /// <param name="hasPath">Whether there is an operation of this path, be it with another method.</param>
    public AdminOperation? Find(string method, ReadOnlySpan<char> path, out bool hasPath)
    {
        hasPath = false;
        foreach (AdminOperation row in Operations)
        {
            if (row.Path.EndsWith('/') ? path.StartsWith(row.Path, StringComparison.Ordinal) : path.SequenceEqual(row.Path))
            {
                hasPath = true;
                if (row.Method == method)
                {
                    return row;
                }
            }
        }

        return null;
    }
}
