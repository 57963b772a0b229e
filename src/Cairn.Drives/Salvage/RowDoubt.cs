namespace Cairn.Drives.Salvage;

/// <summary>Whether a lost part of an index may have held a later change of a row.</summary>
internal enum RowDoubt
{
    None,

    /// <summary>The key lies in the range of a lost part, and nothing shows which keys that part held.</summary>
    Possible,

    /// <summary>The filter of a damaged table names the key. It errs for about one in a hundred keys.</summary>
    Likely,
}
