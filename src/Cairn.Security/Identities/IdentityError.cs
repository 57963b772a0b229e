namespace Cairn.Security.Identities;

/// <summary>Why something was not done to users, groups, keys or policies. The admin API answers with these names.</summary>
public enum IdentityError
{
    NoSuchUser = 0,
    NoSuchGroup,
    NoSuchAccessKey,
    NoSuchPolicy,
    UserExists,
    GroupExists,
    AccessKeyExists,
    InvalidName,
    InvalidSecretKey,
    InvalidExpiry,
    InvalidDescription,
    InvalidPolicy,

    /// <summary>It belongs to the product and cannot be changed.</summary>
    BuiltInPolicy,

    /// <summary>It is attached to somebody.</summary>
    PolicyInUse,

    /// <summary>The change would give rights that the caller has not.</summary>
    ExceedsOwnRights,

    NoSuchAccount,

    /// <summary>The account still has buckets.</summary>
    AccountInUse,

    /// <summary>The caller's access key was removed, disabled or changed while the request was under way.</summary>
    InvalidAccessKeyId,

    /// <summary>A stated limit.</summary>
    TooMany,

    /// <summary>Others changed something all the time.</summary>
    Conflict,

    /// <summary>The secrets cannot be decrypted with this root password.</summary>
    SecretsLocked,

    /// <summary>Too few drives answer, or another node runs an older release.</summary>
    Unavailable,

    NoSuchRole,
}
