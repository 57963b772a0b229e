namespace Cairn.Client.Admin.Sites;

/// <summary>Where this site sends the objects of a bucket.</summary>
/// <param name="Name">Of the bucket.</param>
/// <param name="Sites">The ids of the other sites that it is sent to.</param>
/// <param name="IsFiltered">A filter lets only some of its objects pass.</param>
public sealed record SharedBucket(string Name, IReadOnlyList<string> Sites, bool IsFiltered);
