namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Who has changed a bucket, which decides what replication owes for the change.</summary>
internal enum ChangeOrigin
{
    /// <summary>A client, or a command that its user has asked for.</summary>
    Client,
    Migration,
    Lifecycle,
    Replication,

    /// <summary>The other site.</summary>
    Site,

    /// <summary>The operator has given up a lost version.</summary>
    Loss,
}
