namespace Cairn.Objects.Sites;

/// <summary>What a merge did. Nodes exchange these values as numbers, so add new ones at the end.</summary>
public enum MergeOutcome
{
    /// <summary>This site knew all of it.</summary>
    Known,

    /// <summary>This site has changed.</summary>
    Applied,

    /// <summary>This site has changed, and a write went into the conflict log.</summary>
    Conflict,

    /// <summary>Nothing happened: the bucket is missing here, or has no versions yet.</summary>
    BucketMissing,

    /// <summary>Nothing happened: the bucket of that name belongs to another account here.</summary>
    OtherOwner,

    /// <summary>Nothing happened: the state is dated ahead of this site's clock.</summary>
    DateAhead,

    /// <summary>Nothing happened: the merge needs bytes, and was not allowed to fetch them.</summary>
    BodyMissing,

    /// <summary>Nothing happened: the bucket of that name is not known to be the sender's.</summary>
    Namesake,

    /// <summary>Nothing happened: this site has other contents under the same version and date.</summary>
    Contradiction,
}
