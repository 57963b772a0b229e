using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;

namespace Cairn.Security.Identities.Revocation;

/// <summary>Ends everything that stems from a user, access key or role, in one change.</summary>
/// <remarks>
/// Method: keys whose secrets have leaked are removed, so that nobody enables them again. Keys that stem from the
/// source are only disabled, because some may be legitimate. <see cref="Endings"/> ends what was derived from either.
/// See: docs/access/leaks.md.
/// </remarks>
/// <param name="Source">The source that has leaked, as <see cref="SourceNames"/> describes it.</param>
/// <param name="Since">Keys that stem from the source are spared if they have not changed since this time.</param>
/// <param name="CallerKey">This key is not disabled, so that the administrator can go on working.</param>
public sealed record Leak(string Source, DateTimeOffset? Since, string CallerKey)
{
    /// <summary>Whether the caller may list access keys, so that an error can name some.</summary>
    public bool MayNameKeys { get; init; }

    /// <summary>Returns the source for the one name that is not null, or null if no user can have that name.</summary>
    public static string? FindSource(string? user, string? accessKey, string? role, string rootAccessKey) =>
        (user ?? accessKey) == rootAccessKey ? SourceNames.Root
        : accessKey is not null ? SourceNames.OfKey(accessKey)
        : role is not null ? SourceNames.OfRole(role)
        : user is [not '/', ..] ? RevokedNames.Normalize(user)
        : null;

    public IdentityProblem? End(IdentityEdit edit)
    {
        if (EndSource(edit) is { } unknown && CheckRemoved(edit.Before.State, unknown) is { } problem)
        {
            return problem;
        }

        Dictionary<string, AccessKeyRecord> keys = edit.State.AccessKeys;
        KeyAncestry ancestry = new(edit.Before.State, Source);
        foreach (string name in keys.Keys.Where(key => key != CallerKey && Stems(key, keys[key], ancestry)).ToArray())
        {
            keys[name] = keys[name] with { IsDisabled = true };
        }

        return null;
    }

    /// <summary>Lists the keys for which it cannot be known whether they stem from the source.</summary>
    public string[] ListSuspects(IdentityState state)
    {
        KeyAncestry ancestry = new(state, Source);
        return Source == SourceNames.Root
            ? []
            : [.. state.AccessKeys.Keys.Where(key => ancestry.Trace(key) == Descent.Possible)];
    }

    /// <summary>Describes the keys that may stem from the source, but that this change cannot trace.</summary>
    public IEnumerable<AccessFinding> ListUntraced(IdentityChange change, bool hasOtherSites)
    {
        if (change.After.State.AccessKeys.Values.Any(
            key => key is { CreatedBy: null, MadeWith: null } && key.IsActive(change.Now)))
        {
            yield return AccessFinding.Remains("note", "untraced", "Keys whose creator was not recorded, such as those "
                + "from release 0.3.0 or earlier. Review them in 'cairn admin key list --json' and in the audit log.");
        }

        AccessKeyRecord? leaked = change.Before.State.AccessKeys.GetValueOrDefault(SourceNames.FindKey(Source) ?? "");
        if (change.After.Account.IsStore && (Source == SourceNames.Root || leaked is { Owner: "" }))
        {
            yield return AccessFinding.Remains("note", "accounts", "Any keys that root created for other accounts. "
                + "Replace them with 'cairn admin account create-key ID --only'.");
        }

        if (hasOtherSites)
        {
            yield return AccessFinding.Remains("note", "sites", "Keys that were created at another site and have not "
                + "arrived here. Run this command AGAIN when all sites have caught up.");
        }
    }

    /// <summary>Accepts a source that has been removed in a hurry. A misspelled name must disable nothing.</summary>
    private IdentityProblem? CheckRemoved(IdentityState state, IdentityProblem unknown)
    {
        string[] suspects = [.. ListSuspects(state).Where(key => !state.AccessKeys[key].IsDisabled)];
        if (state.AccessKeys.Values.Any(key => new CreatorList(key.CreatedBy).MayContain(Source))
            || (suspects.Length > 0 && state.Revocations.ContainsKey(Source)))
        {
            return null;
        }

        string names = MayNameKeys ? string.Join(", ", suspects) : "you lack the permission to list them";
        return suspects.Length == 0 ? unknown : unknown with
        {
            Message = $"{unknown.Message} If the name is right, disable the keys that may stem from it "
                + $"because their records of creators are incomplete: {names}.",
        };
    }

    private IdentityProblem? EndSource(IdentityEdit edit)
    {
        if (Source == SourceNames.Root)
        {
            SessionChanges.End(edit, Source);
            return null;
        }

        if (SourceNames.FindKey(Source) is { } accessKey)
        {
            const string Hint = " If these are temporary credentials, revoke their user or role.";
            IdentityProblem? problem = KeyChanges.Remove(edit, accessKey);
            return problem is null ? null : problem with { Message = problem.Message + Hint };
        }

        if (Source.Contains('/', StringComparison.Ordinal))
        {
            return RevokedNames.CheckExternal(edit, Source) ?? SessionChanges.Revoke(edit, Source);
        }

        Dictionary<string, AccessKeyRecord> keys = edit.State.AccessKeys;
        foreach (string name in keys.Keys.Where(name => keys[name].Owner == Source).ToArray())
        {
            KeyChanges.Remove(edit, name);
        }

        return UserChanges.Switch(edit, Source, isDisabled: true);
    }

    /// <summary>All keys stem from root. Disabling those of users needs a time, or it would stop the store.</summary>
    private bool Stems(string name, AccessKeyRecord key, KeyAncestry ancestry) => IsRecent(key)
        && (Source == SourceNames.Root
            ? Since is not null || key.Owner.Length == 0
            : ancestry.Trace(name) != Descent.None);

    /// <summary>A new secret advances the generation to at least the time of the change.</summary>
    private bool IsRecent(AccessKeyRecord key) =>
        Since is not { } since || key.Created >= since || key.Generation >= since.ToUnixTimeMilliseconds();
}
