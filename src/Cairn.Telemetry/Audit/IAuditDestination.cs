namespace Cairn.Telemetry.Audit;

/// <summary>Takes records of the audit log, in order.</summary>
public interface IAuditDestination
{
    /// <summary>What it is, for messages; without secrets.</summary>
    string Name { get; }

    /// <summary>The destination has a size limit, and has used half of it.</summary>
    bool IsHalfFull => false;

    /// <summary>Appends whole lines. They are in the hands of the operating system on return.</summary>
    /// <exception cref="IOException">They were not taken and are to be appended again.</exception>
    /// <exception cref="UnauthorizedAccessException">As for an IOException.</exception>
    void Append(ReadOnlySpan<byte> lines);
}
