namespace Cairn.Objects.Engine.Quorum;

/// <summary>The kinds of drive calls. Calls of the same kind have comparable latencies.</summary>
internal enum DriveCall
{
    Read,
    ReadShard,
    Write,
    List,
    Seal,
}
