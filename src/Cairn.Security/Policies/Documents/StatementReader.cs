using System.Text.Json;
using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Conditions;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Documents;

/// <summary>Reads the statements of one policy.</summary>
/// <param name="kind">Says whether statements name principals.</param>
/// <param name="bucket">Whose policy it is; empty for others.</param>
/// <param name="variables">Whether the version of the language has variables.</param>
/// <param name="problems">Takes what is wrong.</param>
internal sealed class StatementReader(PolicyKind kind, string bucket, PolicyTextSyntax variables, PolicyProblems problems)
{
    private static readonly string[] Elements =
    [
        "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource", "Condition",
    ];

    /// <summary>Lists of actions repeat within a policy, and a wildcard is compared with every name there is.</summary>
    private readonly Dictionary<string, IReadOnlyList<int>> _actions = new(StringComparer.Ordinal);

    private string _where = "";

    /// <summary>The statement names a resource of another service, or excludes an action of one.</summary>
    private bool _isAboutOtherServices;

    /// <summary>The statement has an s3tables action or ARN. Other statements reach tables only through the admin actions.</summary>
    private bool _mentionsTables;

    private ResourceSet? _roles;
    private bool _namesAssumeRole;

    /// <summary>The statement; null when something is wrong with it.</summary>
    public PolicyStatement? Read(JsonElement json, int number)
    {
        _where = $"Statement {number}";
        _isAboutOtherServices = _mentionsTables = false;
        _roles = null;
        if (ElementReader.ReadObject(json, _where, Elements, problems) is not { } elements || problems.First is not null)
        {
            return null;
        }

        string sid = ReadText(elements, "Sid") ?? "";
        _where = sid.Length == 0 ? _where : $"{_where} ({sid})";
        PolicyEffect effect = ReadEffect(elements);
        PrincipalSet? principals = ReadPrincipals(elements, effect);
        ResourceSet? resources = ReadResources(elements, out ResourceSet? tables);
        int[] actions = ReadActions(elements, resources, effect);
        if (_isAboutOtherServices && effect == PolicyEffect.Allow)
        {
            // It was written for AWS, where "kms:*" or "all but iam:*" does not administer this store.
            actions = [.. actions.Where(action => PolicyActions.HasResource(action) || PolicyActions.IsPerTable(action)
                || (action == PolicyActions.AssumeRole && _roles is not null))];
        }

        if (kind == PolicyKind.Trust && principals is not null
            && TrustStatements.FindProblem(effect, principals, actions, resources is not null) is { } problem)
        {
            Refuse(problem);
        }

        // As in the policies of MinIO: its administration has no resources.
        if (resources is null && actions.Any(PolicyActions.HasResource))
        {
            Refuse("Resource is missing; write for example \"Resource\": \"arn:aws:s3:::bucket/*\"");
        }

        ConditionReader reader = new($"{_where}: Condition", variables, problems)
        {
            Trusted = kind == PolicyKind.Trust ? principals : null,
        };
        List<Condition> conditions = elements.TryGetValue("Condition", out JsonElement condition)
            ? reader.Read(condition)
            : [];
        return problems.First is not null ? null : new PolicyStatement(number, sid, effect, actions)
        {
            Principals = principals,
            Resources = resources,
            Tables = tables,
            Roles = _roles,
            NamesAssumeRole = _namesAssumeRole,
            Kind = kind,
            Conditions = [.. conditions],
        };
    }

    private void Refuse(string problem) => problems.Add($"{_where}: {problem}");

    private string? ReadText(Dictionary<string, JsonElement> elements, string name)
    {
        if (elements.TryGetValue(name, out JsonElement json) && json.ValueKind != JsonValueKind.String)
        {
            Refuse($"{name} is not a string");
            return null;
        }

        return ElementReader.ReadText(elements, name, problems);
    }

    private PolicyEffect ReadEffect(Dictionary<string, JsonElement> elements)
    {
        string? text = ReadText(elements, "Effect");
        if (text is not "Allow" and not "Deny")
        {
            Refuse(text is null ? "Effect is missing; write Allow or Deny" : $"Effect is {text}; write Allow or Deny");
        }

        return text == "Allow" ? PolicyEffect.Allow : PolicyEffect.Deny;
    }

    /// <summary>An element that can also be written with Not. Exactly one of the two may be there.</summary>
    private JsonElement? FindEither(Dictionary<string, JsonElement> elements, string name, out string found)
    {
        bool isThere = elements.TryGetValue(name, out JsonElement json);
        bool isNegated = elements.TryGetValue("Not" + name, out JsonElement negated);
        found = isNegated ? "Not" + name : name;
        if (isThere && isNegated)
        {
            Refuse($"{name} and Not{name} are mutually exclusive; use only one, or write two statements");
        }

        return isNegated ? negated : isThere ? json : null;
    }

    private PrincipalSet? ReadPrincipals(Dictionary<string, JsonElement> elements, PolicyEffect effect)
    {
        JsonElement? json = FindEither(elements, "Principal", out string name);
        if (kind is not (PolicyKind.Bucket or PolicyKind.Trust))
        {
            if (json is not null)
            {
                Refuse(
                    $"{name} is allowed only in a bucket policy; omit it, because this policy applies to the identities that it is "
                    + "attached to");
            }

            return null;
        }

        if (json is not { } value)
        {
            Refuse("Principal is missing; write \"Principal\": \"*\" for everyone, or {\"AWS\": [ ... ]}");
            return null;
        }

        bool isNegated = name == "NotPrincipal";
        if (isNegated && effect == PolicyEffect.Allow && kind == PolicyKind.Bucket)
        {
            Refuse("NotPrincipal with Allow would open the bucket to everyone else; list the allowed principals in Principal instead");
        }

        return new PrincipalSet([.. PrincipalReader.Read(value, kind, $"{_where}: {name}", problems)], isNegated);
    }

    /// <summary>The numbers of the actions that the statement is about.</summary>
    /// <remarks>
    /// Administration is not in any bucket. So all actions of a bucket, or all but some, do not include it, unless the
    /// resources are everything there is. Where its actions are named, the resources do not count, as in MinIO.
    /// </remarks>
    private int[] ReadActions(Dictionary<string, JsonElement> elements, ResourceSet? resources, PolicyEffect effect)
    {
        if (FindEither(elements, "Action", out string name) is not { } json)
        {
            Refuse("Action is missing; write for example \"Action\": \"s3:GetObject\"");
            return [];
        }

        bool isNegated = name == "NotAction";
        var isMatched = new bool[PolicyActions.Count];
        var isNamed = new bool[PolicyActions.Count];
        foreach (string text in ElementReader.ReadTexts(json, $"{_where}: {name}", takesValues: false, problems))
        {
            if (!_actions.TryGetValue(text, out IReadOnlyList<int>? actions))
            {
                actions = PolicyActions.Match(text, out string? problem);
                _actions[text] = actions;
                if (problem is not null && !PolicyActions.IsOfOtherService(text))
                {
                    Refuse($"{name} {problem}");
                    return [];
                }
            }

            bool isOfOtherService = actions.All(PolicyActions.IsPerTable);
            problems.HasNewSyntax |= isOfOtherService;
            _isAboutOtherServices |= isNegated && isOfOtherService;
            _mentionsTables |= TableActions.HasPrefix(text);
            CheckScope(name, text, actions);
            string service = text[..Math.Max(0, text.IndexOf(':', StringComparison.Ordinal))];
            bool namesService = !isNegated && service.Length > 0 && !service.AsSpan().ContainsAny('*', '?');
            foreach (int action in actions)
            {
                isMatched[action] = true;
                isNamed[action] |= namesService;
            }
        }

        _namesAssumeRole = IsMeant(PolicyActions.AssumeRole);
        isNamed[PolicyActions.AssumeRole] |= _roles is not null;
        IEnumerable<int> meant = kind == PolicyKind.Trust
            ? [PolicyActions.AssumeRole, PolicyActions.AssumeRoleWithWebIdentity]
            : Enumerable.Range(0, isMatched.Length)
                .Where(action => PolicyActions.HasResource(action) || (kind != PolicyKind.Bucket && IsMeant(action)));
        return [.. meant.Where(action => isMatched[action] != isNegated)];

        bool IsMeant(int action)
        {
            if (PolicyActions.IsPerTable(action))
            {
                // A pattern such as "*:Delete*" must deny the action, although it misses the admin action that includes it.
                return _mentionsTables
                    || (effect == PolicyEffect.Deny && !isNegated && !isMatched[PolicyActions.FindBroader(action)!.Value]);
            }

            // An admin action on all tables would bring back the actions and tables that the statement excludes.
            return isNamed[action] || (resources?.IsEverything == true && !(_mentionsTables && PolicyActions.IsOfAllTables(action)));
        }
    }

    private void CheckScope(string element, string text, IReadOnlyList<int> actions)
    {
        if (kind == PolicyKind.Bucket && !actions.Any(PolicyActions.HasResource))
        {
            Refuse($"{element} has {text}, which does not apply to buckets; use S3 actions, such as s3:GetObject");
        }

        // Trust policies that were written for AWS often have these two actions. They match nothing here.
        if (kind == PolicyKind.Trust && text is not ("sts:TagSession" or "sts:SetSourceIdentity")
            && !actions.Contains(PolicyActions.AssumeRole)
            && !actions.Contains(PolicyActions.AssumeRoleWithWebIdentity))
        {
            Refuse($"{element} has {text}; a trust policy accepts sts:AssumeRole and sts:AssumeRoleWithWebIdentity");
        }
    }

    private ResourceSet? ReadResources(Dictionary<string, JsonElement> elements, out ResourceSet? tables)
    {
        tables = null;
        if (FindEither(elements, "Resource", out string name) is not { } json)
        {
            return null;
        }

        var resources = new List<PolicyText>();
        List<string> texts = ElementReader.ReadTexts(json, $"{_where}: {name}", takesValues: false, problems);
        foreach (string text in texts)
        {
            if (kind != PolicyKind.Bucket && ResourceSet.IsOfOtherService(text))
            {
                problems.HasNewSyntax = _isAboutOtherServices = true;
            }
            else if (ResourceSet.FindPath(text) is not { } path)
            {
                Refuse($"{name} has {text}, which names no bucket or object; "
                    + "write *, arn:aws:s3:::bucket or arn:aws:s3:::bucket/key");
            }
            else if (PolicyText.Parse(path, variables | PolicyTextSyntax.Wildcards, out string? problem) is not { } resource)
            {
                Refuse($"{name} has {text}, which {problem}");
            }
            else if (kind == PolicyKind.Bucket && !IsInBucket(path))
            {
                Refuse($"{name} has {text}, which is outside the bucket; write arn:aws:s3:::{bucket} for the bucket, "
                    + $"arn:aws:s3:::{bucket}/* for its objects");
            }
            else
            {
                resources.Add(resource);
            }
        }

        bool isNegated = name == "NotResource";
        _roles = RoleResources.Read(texts, isNegated, variables);
        tables = new ResourceSet(ReadTables(name, texts), isNegated);
        return new ResourceSet([.. resources], isNegated) { IsEverything = texts.Contains("*") != isNegated };
    }

    private PolicyText[] ReadTables(string element, List<string> texts)
    {
        List<PolicyText> tables = [];
        foreach (string text in texts)
        {
            if ((text == "*" ? text : TableResources.FindPath(text)) is not { } path)
            {
                continue;
            }

            _mentionsTables |= text != "*";
            if (PolicyText.Parse(path, variables | PolicyTextSyntax.Wildcards, out string? problem) is { } table)
            {
                tables.Add(table);
            }
            else
            {
                Refuse($"{element} has {text}, which {problem}");
            }
        }

        return [.. tables];
    }

    /// <summary>Whether what stands for the bucket in a path fits this one.</summary>
    private bool IsInBucket(string path)
    {
        int slash = path.IndexOf('/', StringComparison.Ordinal);
        PolicyText? pattern = PolicyText.Parse(slash < 0 ? path : path[..slash], PolicyTextSyntax.Wildcards, out string? _);
        return new WildcardPattern(pattern!.Parts).IsMatch(bucket);
    }
}
