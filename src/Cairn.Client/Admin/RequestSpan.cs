namespace Cairn.Client.Admin;

/// <summary>A part of the time that a request took.</summary>
/// <param name="Step">
/// authorize, operation or send; of a drive: readRecord, prepare, writeRecord, holdShards, readShard or writeShard.
/// </param>
/// <param name="StartMs">Since the start of the request.</param>
/// <param name="DurationMs">Of a drive: from the start of the first call to the end of the last one.</param>
public sealed record RequestSpan(string Step, double StartMs, double DurationMs)
{
    /// <summary>The node of the drive; null for the other steps.</summary>
    public string? Node { get; init; }

    /// <summary>The place of the drive in the layout's list for its node, from 1, as the console counts.</summary>
    public int? Drive { get; init; }

    public string? DriveId { get; init; }

    public int? Calls { get; init; }

    /// <summary>The mean time of a call. Unlike the duration, it includes no waiting for the client or for other drives.</summary>
    public double? CallMs { get; init; }

    /// <summary>The drive was asked because another one was slow or failed.</summary>
    public bool IsSubstitute { get; init; }

    /// <summary>The request ended without the drive's answer.</summary>
    public bool IsUnanswered { get; init; }

    /// <summary>Why a call of the drive failed.</summary>
    public string? Fault { get; init; }
}
