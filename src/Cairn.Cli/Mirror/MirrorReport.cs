using Cairn.Cli.Output;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Mirror;

/// <summary>Prints the lines of <c>cairn mirror</c>, and remembers the names that have failed.</summary>
internal sealed class MirrorReport(TextWriter output) : TransferReport("mirror", output, output)
{
    /// <summary>With more failures than this, the cause is not in single objects.</summary>
    public const int MaxFailures = 1000;

    /// <summary>This bounds the memory to some tens of megabytes. Further names are repeated by each comparison.</summary>
    private const int MaxHeldNames = 100_000;

    private readonly TextWriter _output = output;
    private readonly List<string> _failedNames = [];
    private readonly HashSet<string> _heldNames = [];

    /// <summary>The sentences that say what the user can do about objects that are held back.</summary>
    public string HoldAdvice { get; set; } = "";

    /// <summary>Names an object whose copy is newer than the restored source, once.</summary>
    public void Hold(string name, bool isMissing)
    {
        lock (_heldNames)
        {
            if (_heldNames.Count == 0)
            {
                Warn($"The source was restored or created again, so copies that are newer than it are held back. {HoldAdvice}");
            }

            if (_heldNames.Count < MaxHeldNames ? _heldNames.Add(name) : !_heldNames.Contains(name))
            {
                _output.WriteLine(SafeText.Of($"HELD     {name}: {(isMissing ? "only the target has it" : "its copy is newer")}"));
            }
        }
    }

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
