namespace Cairn.Server.Conversion;

/// <summary>The operations of the conversion service. The numbers are sent between nodes, so they must not change.</summary>
internal enum ConversionCall : byte
{
    Report = 1,
    CheckSpace = 2,
    CheckUnchanged = 3,
    Stat = 4,
    List = 5,
    Read = 6,
    ReadFolders = 7,
}
