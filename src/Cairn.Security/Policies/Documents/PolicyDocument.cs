using Cairn.Security.Policies.Actions;

namespace Cairn.Security.Policies.Documents;

/// <summary>A policy that was read and found right.</summary>
/// <remarks>
/// Purpose: everything that can be worked out without a request is worked out when the policy is read, once.
/// Invariants: immutable.
/// Concurrency: any thread.
/// See: <see cref="PolicyParser"/> reads one.
/// </remarks>
public sealed class PolicyDocument
{
    internal PolicyDocument(string name, PolicyKind kind, IReadOnlyList<PolicyStatement> statements)
    {
        Name = name;
        Kind = kind;
        Statements = statements;
        Index = new StatementIndex(statements);
        IsPublic = kind == PolicyKind.Bucket && statements.Any(PublicStatement.IsPublic);
    }

    /// <summary>What administrators know it by; empty for the policy of a session or a bucket.</summary>
    public string Name { get; }

    public PolicyKind Kind { get; }

    /// <summary>The Id element; null when there is none.</summary>
    public string? Id { get; init; }

    public IReadOnlyList<PolicyStatement> Statements { get; }

    /// <summary>Whether it opens a bucket to the public, in the sense of Block Public Access.</summary>
    public bool IsPublic { get; }

    /// <summary>It has "ID", a repeated Sid or something of another service, which nodes below wire version 14 cannot read.</summary>
    public bool HasNewSyntax { get; init; }

    /// <summary>Whether it has s3tables actions, which nodes below wire version 18 ignore.</summary>
    internal bool HasTableActions => Statements.Any(statement => statement.Actions.Any(PolicyActions.IsPerTable));

    internal StatementIndex Index { get; }
}
