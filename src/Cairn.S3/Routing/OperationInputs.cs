using System.Collections.Frozen;
using Cairn.Http.Errors;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Microsoft.Extensions.Primitives;

namespace Cairn.S3.Routing;

/// <summary>Decides for each header and parameter of a request whether its operation may run.</summary>
/// <remarks>
/// Purpose: an operation only looks at what it understands. Without this check it would succeed without doing what the
/// rest of the request asks for.
/// Invariants: what the operation's row heeds or ignores passes; what the row or <see cref="KnownInputs"/> refuses is an
/// error. A name that neither of them knows passes too, as with AWS: new clients send new headers by default, and so far
/// all of them could be ignored. Only new members of a family that protects data are refused.
/// Concurrency: immutable.
/// </remarks>
public sealed class OperationInputs
{
    /// <summary>Null: passes.</summary>
    private readonly FrozenDictionary<string, InputRefusal?> _rules;

    private readonly bool _isWrite;

    /// <summary>Another store can hand over versions by it.</summary>
    private readonly bool _takesVersions;

    public OperationInputs(OperationRow row)
    {
        _isWrite = row.Method is not ("GET" or "HEAD" or "OPTIONS");
        _takesVersions = row.ReplicationAction is not null;
        var rules = new Dictionary<string, InputRefusal?>(StringComparer.OrdinalIgnoreCase);
        foreach (InputRefusal refusal in KnownInputs.Refused.Where(refusal => _isWrite || !refusal.IsForWritesOnly))
        {
            rules[refusal.Name] = refusal;
        }

        foreach (string name in (string[])
            [.. KnownInputs.HeededByAll, .. KnownInputs.Ignored.Select(ignored => ignored.Name), .. row.Heeds, .. row.Ignores])
        {
            rules[name] = null;
        }

        foreach (InputRefusal refusal in row.Refuses)
        {
            rules[refusal.Name] = refusal;
        }

        _rules = rules.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Whether something says what becomes of this header or parameter.</summary>
    public bool Knows(string name) => _rules.ContainsKey(name);

    /// <summary>The error for the first header or parameter that must not be ignored.</summary>
    public S3Error? Check(S3Call call)
    {
        foreach ((string name, StringValues values, _) in call.Headers.Headers)
        {
            if (MayHaveRule(name) && FindError(name, values) is { } error && !IsReplicated(call, name))
            {
                return error;
            }
        }

        foreach ((string name, string value) in call.Query.Parameters)
        {
            if (FindError(name, value) is { } error && !IsReplicated(call, name))
            {
                return error;
            }
        }

        return null;
    }

    // Who may do so has been decided: by the row's action for it.
    private bool IsReplicated(S3Call call, string name) =>
        _takesVersions && ReplicationHeaders.Guarded.Contains(name, StringComparer.OrdinalIgnoreCase) && call.IsReplication;

    // x-amz-*, x-minio-*, If-* and Content-Range: most headers of a small request are none of these.
    private static bool MayHaveRule(string name) => name.Length > 2
        && ((name[0] | 0x20) == 'x' ? name[1] == '-' : name[2] == '-' || name.Length == "Content-Range".Length);

    private S3Error? FindError(string name, StringValues values)
    {
        if (!_rules.TryGetValue(name, out InputRefusal? refusal))
        {
            return _isWrite && KnownInputs.Protects(name)
                ? InputRefusal.NotImplemented(name, $"The header {name} is not implemented.").Error
                : null;
        }

        return refusal is not null && refusal.Applies(values.ToString()) ? refusal.Error : null;
    }
}
