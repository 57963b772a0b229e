namespace Cairn.Security.Limits;

/// <summary>The requests that share an allowance. Nodes send these numbers to each other.</summary>
public enum LimitScope
{
    /// <summary>All requests that are signed with a credential of the account.</summary>
    Account = 0,

    /// <summary>The requests of one access key, its temporary credentials and its share links.</summary>
    Key = 1,

    /// <summary>The anonymous requests to the account's buckets. They are separate so that visitors cannot lock the owner out.</summary>
    Anonymous = 2,
}
