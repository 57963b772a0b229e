using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration.Buckets;

/// <summary>The differences between the two listings of a key.</summary>
internal sealed class KeyPlan
{
    private readonly Dictionary<string, SourceVersion> _listed;

    public KeyPlan(List<VersionPlan> versions, SourceKey target)
    {
        _listed = target.Versions.ToDictionary(version => version.Id);
        Versions = versions;
        Missing = versions.FindAll(version => !version.Matches(FindListed(version)));
        Extra = [.. target.Versions.Reverse().ExceptBy(versions.Select(version => version.Id), version => version.Id)];
        IsInOrder = versions.Select(FindListed).OfType<SourceVersion>().SequenceEqual(target.Versions.Reverse().Except(Extra));
    }

    /// <summary>The source's versions, oldest first.</summary>
    public List<VersionPlan> Versions { get; }

    /// <summary>The versions that the target lacks or lists differently, oldest first.</summary>
    public List<VersionPlan> Missing { get; }

    /// <summary>The versions that only the target has, oldest first.</summary>
    public List<SourceVersion> Extra { get; }

    public bool IsInOrder { get; }

    public bool HasDifferences => Missing.Count + Extra.Count > 0;

    public SourceVersion? FindListed(VersionPlan version) => _listed.GetValueOrDefault(version.Id);
}
