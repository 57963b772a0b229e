namespace Cairn.FunctionalTests.Damage;

/// <summary>What the damage to a kind of file may cost on a single drive.</summary>
internal enum FileRole
{
    /// <summary>Nothing: the node serves everything without a command.</summary>
    Disposable,

    /// <summary>No record, but the drive may need a repair.</summary>
    Bookkeeping,

    /// <summary>The records in the damaged blocks.</summary>
    Table,

    /// <summary>The records in the damaged batches.</summary>
    Log,

    /// <summary>The objects whose entries are damaged.</summary>
    Pack,

    /// <summary>The object that the shard belongs to.</summary>
    Shard,

    /// <summary>Nothing, once the operator has restored the file that the node names.</summary>
    Secret,

    /// <summary>Cairn never reads the file. Only a repair leaves it.</summary>
    Leftover,
}
