using Microsoft.Extensions.Logging;

namespace Cairn.Security.Keys;

/// <summary>What an operator hears of master keys. Event ids from 5000.</summary>
internal static partial class Log
{
    [LoggerMessage(
        5000, LogLevel.Information, "Read the master keys from {Source} ({Count} in all); the default for encrypted objects is {Name}")]
    public static partial void Read(ILogger logger, string source, int count, string name);

    [LoggerMessage(
        5001,
        LogLevel.Warning,
        "Created a master key for encrypted objects: {File}. Keep a copy in a safe place, separate from the drives: without it, encrypted "
            + "objects are lost")]
    public static partial void Made(ILogger logger, string file);

    [LoggerMessage(
        5002,
        LogLevel.Warning,
        "Objects cannot be encrypted because no master key was created: {Reason}. To encrypt objects, store a key in a persistent file "
            + "and pass it with --master-key-file")]
    public static partial void NotMade(ILogger logger, string reason);

    [LoggerMessage(5003, LogLevel.Error, "There is no master key, so encrypted objects cannot be read: {Problem}")]
    public static partial void NoKey(ILogger logger, string problem);

    [LoggerMessage(
        5004, LogLevel.Error, "The previously loaded master keys remain in use, but a restart would lose them: {Problem}")]
    public static partial void Stale(ILogger logger, string problem);

    [LoggerMessage(
        5005,
        LogLevel.Error,
        "The master key {Name} ({Fingerprint}) is missing: objects that are encrypted with it cannot be read. Restore the key to "
            + "{Source}, or start the node with the master keys that it had before")]
    public static partial void Missing(ILogger logger, string name, string fingerprint, string source);

    [LoggerMessage(
        5006,
        LogLevel.Error,
        "The master key {Name} in {Source} differs from the key of the same name that objects are encrypted with. Add "
            + "the original key, whose fingerprint is {Fingerprint}, to the file")]
    public static partial void Exchanged(ILogger logger, string name, string fingerprint, string source);

    [LoggerMessage(
        5007,
        LogLevel.Warning,
        "{Node} and this node have different master keys ({Names}): objects encrypted by one node may be unreadable on the other. "
            + "Use the same master key file on all nodes")]
    public static partial void Differ(ILogger logger, string node, string names);

    [LoggerMessage(5008, LogLevel.Error, "{Problem}")]
    public static partial void Unidentified(ILogger logger, string problem);
}
