using Cairn.Security.Policies.Conditions;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Documents;

/// <summary>A Resource or NotResource element: buckets and keys without the beginning that all ARNs of S3 share.</summary>
internal sealed record ResourceSet(PolicyText[] Resources, bool IsNegated)
{
    public const int ArnParts = 6;

    /// <summary>Whether it is about all that there is, also outside of S3.</summary>
    public bool IsEverything { get; init; }

    /// <summary>Bucket and key of an ARN, or an asterisk for everything; null for what is not in S3.</summary>
    public static string? FindPath(string text) => text == "*"
        ? text
        : text.Split(':', ArnParts) is ["arn", not "", "s3" or "*", "" or "*", "" or "*", { Length: > 0 } path] ? path : null;

    public static bool IsOfOtherService(string text) =>
        text.Split(':', ArnParts) is ["arn", not "", not ("s3" or "*" or ""), _, _, { Length: > 0 }];

    /// <summary>Returns the resources that spell out the name of a bucket. NotResource never names a bucket in this sense.</summary>
    public ResourceSet Naming(string bucket) => new(
        Array.FindAll(Resources, resource => !IsNegated
            && resource.Parts is [{ Kind: PatternPartKind.Literal, Text: { } start }, ..]
            && start.Split('/')[0] == bucket),
        IsNegated: false);

    /// <param name="resource">Bucket/key, the bucket alone, or empty for the service itself.</param>
    /// <param name="request">Where variables take their values from.</param>
    /// <param name="isDeny">The effect of the statement.</param>
    public bool Includes(ReadOnlySpan<char> resource, in AccessRequest request, bool isDeny)
    {
        TextMatch result = TextMatch.No;
        for (int index = 0; index < Resources.Length && result != TextMatch.Yes; index++)
        {
            TextMatch match = Resources[index].Match(resource, request);
            result = match == TextMatch.No ? result : match;
        }

        return IsNegated ? Condition.DiffersFor(result, isDeny) : result == TextMatch.Yes;
    }
}
