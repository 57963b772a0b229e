namespace Cairn.Objects.Engine.Quorum;

/// <summary>Calls of one kind are comparable in time.</summary>
internal enum DriveCall
{
    Read,
    ReadShard,
    Write,
    List,
    Seal,
}
