namespace Cairn.Security.Policies.Documents;

/// <summary>Keeps the first thing that is wrong with a policy: what follows may only come of it.</summary>
internal sealed class PolicyProblems
{
    /// <summary>Null while nothing is wrong.</summary>
    public string? First { get; private set; }

    /// <summary>Something was accepted that earlier releases refuse.</summary>
    public bool HasNewSyntax { get; set; }

    /// <param name="problem">A sentence; its full stop may be left out.</param>
    public void Add(string problem) => First ??= problem[^1] is '.' or '?' ? problem : problem + ".";
}
