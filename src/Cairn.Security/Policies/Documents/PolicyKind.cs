namespace Cairn.Security.Policies.Documents;

/// <summary>What a policy is attached to.</summary>
public enum PolicyKind
{
    /// <summary>A user or a group; the policy names no principals.</summary>
    Identity = 0,

    /// <summary>Temporary keys or a service account, which may do no more than it says.</summary>
    Session,

    /// <summary>A bucket; each statement names its principals.</summary>
    Bucket,

    /// <summary>A role; each statement names who may assume it.</summary>
    Trust,
}
