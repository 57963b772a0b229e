namespace Cairn.Server.Conversion.Nodes;

/// <summary>What a node of a cluster does next.</summary>
internal enum ConversionStep
{
    /// <summary>The node changes nothing, and shows the reason.</summary>
    Wait,

    /// <summary>No node has anything to convert, so this one starts with ordinary drives.</summary>
    Skip,

    /// <summary>The node exits with the reason.</summary>
    Fail,

    /// <summary>The node exits with the reason, which is a report with problems.</summary>
    FailIncomplete,

    /// <summary>The node deletes any unfinished copy, and records a new attempt.</summary>
    Begin,

    /// <summary>The node runs the store without serving clients.</summary>
    Convert,

    /// <summary>The node closes the store, and records the result as pending.</summary>
    Accept,

    /// <summary>The node records the result as final, and restarts to serve clients.</summary>
    Finish,
}
