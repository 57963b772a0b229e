using Cairn.Cli.Output;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Mirror;

/// <summary>Prints the lines of <c>cairn mirror</c>, and remembers the names that have failed.</summary>
internal sealed class MirrorReport(TextWriter output) : TransferReport("mirror", output, output)
{
    /// <summary>With more failures than this, the cause is not in single objects.</summary>
    public const int MaxFailures = 1000;

    private readonly TextWriter _output = output;
    private readonly List<string> _failedNames = [];

    /// <summary>Returns the names that have failed since the last call. No transfer may be running.</summary>
    public string[] TakeFailedNames()
    {
        string[] names = [.. _failedNames];
        _failedNames.Clear();
        return names;
    }

    public override bool CanContinueAfter(Exception failure) => _failedNames.Count < MaxFailures && base.CanContinueAfter(failure);

    public override void Warn(string message) => _output.WriteLine(SafeText.Of($"note     {message}"));

    protected override string Format(string action, string path, long? size, string? target) =>
        SafeText.Of(action == TreeDeletion.Action ? $"removed  {path}" : $"copied   {path} ({ByteSize.Format(size ?? 0)})");

    protected override void WriteFailure(string path, string reason)
    {
        // The empty name stands for the whole source.
        _failedNames.Add(path);
        _output.WriteLine(SafeText.Of($"FAILED   {(path.Length == 0 ? "SOURCE" : path)}: {reason}"));
    }
}
