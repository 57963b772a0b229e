namespace Cairn.Objects.Records;

/// <summary>The kind of request that wrote a version in one piece. Stored: never renumber.</summary>
public enum WriteMethod
{
    Put = 0,
    Copy = 1,

    /// <summary>An upload form.</summary>
    Post = 2,
}
