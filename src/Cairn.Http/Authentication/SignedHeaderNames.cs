using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Primitives.SigV4;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Cairn.Http.Authentication;

/// <summary>The list of header names that a version 4 signature covers.</summary>
public static class SignedHeaderNames
{
    /// <summary>MinIO's header that deletes a bucket or a prefix together with its contents.</summary>
    public const string ForceDeleteHeader = "x-minio-force-delete";

    /// <summary>Appends the covered headers in the list's order, with the values received.</summary>
    /// <returns>False when the list names a header twice.</returns>
    public static bool TryAppendTo(
        ref CanonicalRequest canonical, scoped ReadOnlySpan<char> names, HeaderList headers, HttpContext http)
    {
        foreach (Range range in names.Split(';'))
        {
            ReadOnlySpan<char> name = names[range];
            if (!headers.TrySign(name, out StringValues values))
            {
                return false;
            }

            values = values.Count == 0 ? RestoreDropped(name, http) : values;
            canonical.AppendHeaderName(name);
            for (int index = 0; index < values.Count; index++)
            {
                canonical.AppendHeaderValue(values[index], isFirst: index == 0);
            }

            canonical.AppendHeaderEnd();
        }

        return true;
    }

    /// <summary>
    /// The error for a header that must be covered and is not: host, and those that change what a request means, which are
    /// all of x-amz-* (a copy source added to a presigned PUT would read any object) and the forced delete. Only after
    /// <see cref="TryAppendTo"/>.
    /// </summary>
    public static S3Error? CheckCoverage(ReadOnlySpan<char> names, HeaderList headers)
    {
        string? missing = Contains(names, "host") ? null : "host";
        foreach ((string name, _, bool isSigned) in headers.Headers)
        {
            if (!isSigned
                && (name.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase)
                    || name.Equals(ForceDeleteHeader, StringComparison.OrdinalIgnoreCase)))
            {
                missing = missing is null ? name : $"{missing}, {name}";
            }
        }

        return missing is null
            ? null
            : S3Error.AccessDenied
                .Because("There were headers present in the request which were not signed")
                .With("HeadersNotSigned", missing.ToLowerInvariant());
    }

    /// <summary>Proxies drop these two headers even if they are signed. Each can have had only one value.</summary>
    private static StringValues RestoreDropped(ReadOnlySpan<char> name, HttpContext http) => name switch
    {
        "expect" => "100-continue",
        "content-length" when http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false } => "0",
        _ => StringValues.Empty,
    };

    private static bool Contains(ReadOnlySpan<char> names, string name)
    {
        foreach (Range range in names.Split(';'))
        {
            if (names[range].Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }
}
