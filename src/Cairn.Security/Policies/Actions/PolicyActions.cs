using System.Collections.Frozen;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Actions;

/// <summary>All actions that policies may name, numbered. Their case does not count.</summary>
/// <remarks>
/// Purpose: the wildcards of an action are resolved when the policy is read, so that a request looks up one number. And an
/// action that nobody can ever ask for is a mistake, which is best told to its author.
/// </remarks>
internal static class PolicyActions
{
    /// <summary>Operations of S3 that AWS counts among other services.</summary>
    private static readonly string[] RelatedNames =
    [
        "s3express:CreateSession", "s3express:ListAllMyDirectoryBuckets", "s3express:RenameObject",
        "s3-object-lambda:WriteGetObjectResponse",
    ];

    private static readonly string[] KmsNames =
    [
        "API", "AssignPolicy", "AuditLog", "CreateKey", "DeleteIdentity", "DeleteKey", "DeletePolicy",
        "DescribeIdentity", "DescribePolicy", "DescribeSelfIdentity", "ErrorLog", "GetPolicy", "ImportKey",
        "KeyStatus", "ListIdentities", "ListKeys", "ListPolicies", "Metrics", "Status", "Version",
    ];

    private static readonly string[] StsNames =
    [
        "AssumeRole", "AssumeRoleWithCertificate", "AssumeRoleWithCustomToken", "AssumeRoleWithLDAPIdentity",
        "AssumeRoleWithWebIdentity",
    ];

    private static readonly string[] Names =
    [
        .. S3Actions.Names.Select(name => "s3:" + name),
        .. RelatedNames,
        .. AdminActions.Names.Select(name => "admin:" + name),
        .. KmsNames.Select(name => "kms:" + name),
        .. StsNames.Select(name => "sts:" + name),
        .. TableActions.All.Select(action => action.Name),
    ];

    private static readonly string[] UpperNames = [.. Names.Select(name => name.ToUpperInvariant())];

    private static readonly FrozenDictionary<string, int> Numbers =
        Names.Index().ToFrozenDictionary(pair => pair.Item, pair => pair.Index, StringComparer.OrdinalIgnoreCase);

    private static readonly int FirstPerTable = Names.Length - TableActions.All.Count;

    public static int AssumeRole { get; } = Numbers["sts:AssumeRole"];

    public static int AssumeRoleWithWebIdentity { get; } = Numbers["sts:AssumeRoleWithWebIdentity"];

    public static int Count => Names.Length;

    public static bool TryFind(string name, out int number) => Numbers.TryGetValue(name, out number);

    /// <summary>An action as AWS or MinIO spells it.</summary>
    public static string GetName(int number) => Names[number];

    /// <summary>Whether an action is about buckets and objects, so that the Resource element counts.</summary>
    public static bool HasResource(int number) => number < S3Actions.Names.Length + RelatedNames.Length;

    public static bool IsOfAllTables(int number) =>
        !HasResource(number) && Names[number] is TableActions.ReadAll or TableActions.WriteAll or TableActions.ManageAll;

    public static bool IsPerTable(int number) => number >= FirstPerTable;

    /// <summary>Returns the admin action that includes an s3tables action, or null for any other action.</summary>
    public static int? FindBroader(int number) => IsPerTable(number) ? Numbers[TableActions.All[number - FirstPerTable].Broader] : null;

    /// <summary>Whether an Action element that matches nothing is about another service of AWS, and not a mistake.</summary>
    public static bool IsOfOtherService(string text) =>
        text.ToLowerInvariant().Split(':') is [{ Length: > 0 } service and not ("s3" or "admin"), { Length: > 0 }]
        && service.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-');

    /// <summary>The numbers of all actions that an Action element means.</summary>
    /// <param name="text">A name with or without wildcards.</param>
    /// <param name="problem">What is wrong with it, and the way out; null when nothing is.</param>
    public static IReadOnlyList<int> Match(string text, out string? problem)
    {
        problem = null;
        if (TryFind(text, out int number))
        {
            return [number];
        }

        bool hasWildcards = text.AsSpan().ContainsAny('*', '?');
        if (hasWildcards)
        {
            var pattern = new WildcardPattern(
                PolicyText.Parse(text.ToUpperInvariant(), PolicyTextSyntax.Wildcards, out problem)!.Parts);
            int[] numbers = [.. UpperNames.Index().Where(pair => pattern.IsMatch(pair.Item)).Select(pair => pair.Index)];
            if (numbers.Length > 0)
            {
                return numbers;
            }
        }

        problem = !text.Contains(':', StringComparison.Ordinal)
            ? $"has {text} without a service; write it as s3:{text}"
            : hasWildcards
                ? $"has {text}, which matches no action; write for example s3:Get*"
                : $"has {text}, which does not exist{Spelling.Suggest(text, Names)}";
        return [];
    }
}
