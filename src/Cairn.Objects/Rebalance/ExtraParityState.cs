using System.Globalization;
using System.Text;
using Cairn.Drives.Bays;
using Cairn.Drives.Marks;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Remembers across a restart whether this node knows of versions with extra parity.</summary>
/// <remarks>
/// Purpose: without this document, every start would have to list the index.
/// Invariants: a copy is valid only if it names the previous run of a drive. A release that ignores the document
/// begins a new run, and thereby voids it.
/// Failure: a lost document costs a listing. A lost update leaves some extra parity until its partition is due again.
/// Concurrency: any caller.
/// See: docs/formats/drive.md.
/// </remarks>
/// <param name="engine">The store's engine.</param>
/// <param name="bays">The drives of this node whose runs are recorded. Without any, nothing is remembered.</param>
internal sealed class ExtraParityState(StoreEngine engine, IReadOnlyList<DriveBay> bays)
{
    public const string FileName = "re-encode";

    private const string Due = "due";
    private const string Done = "done";

    /// <summary>A drive gets the number of its run when it is trusted, usually within this time after the start.</summary>
    private static readonly TimeSpan TrustPoll = TimeSpan.FromSeconds(1);

    private readonly NodeDocument _file = new(FileName, bays, engine.Environment.Time);
    private readonly AsyncLock _access = new();
    private volatile string? _wanted;

    /// <returns>Whether the previous run left work, or null if that is unknown.</returns>
    public async ValueTask<bool?> ReadAsync(CancellationToken cancellationToken)
    {
        using AsyncLock.Holder held = await _access.AcquireAsync(cancellationToken);
        string[] previous = ListRuns(^2);
        string[][] valid =
        [
            .. (await _file.ReadCopiesAsync(cancellationToken))
                .Select(copy => Encoding.ASCII.GetString(copy).Split('\n'))
                .Where(lines => lines.Intersect(previous).Any()),
        ];
        return valid.Length == 0 ? null : Array.Exists(valid, lines => lines[0] != Done);
    }

    /// <summary>Starts to store a change. The caller must not call this concurrently.</summary>
    public void Report(bool isDue)
    {
        string state = isDue ? Due : Done;
        if (bays.Count > 0 && state != _wanted)
        {
            _wanted = state;
            engine.Background.Start(WriteAsync);
        }
    }

    // Only the wait for a trusted drive is canceled, so an orderly stop keeps the last change.
    private async Task WriteAsync(CancellationToken stopping)
    {
        while (ListRuns(^1).Length == 0)
        {
            await Task.Delay(TrustPoll, engine.Environment.Time, stopping);
        }

        using AsyncLock.Holder held = await _access.AcquireAsync(CancellationToken.None);
        await _file.WriteAsync(Encoding.ASCII.GetBytes(string.Join('\n', ListRuns(^1).Prepend(_wanted))));
    }

    private string[] ListRuns(Index which) =>
    [
        .. from bay in bays
           let mark = bay.Drive?.Marks.Testify().Runs.ElementAtOrDefault(which) ?? default(DriveMark)
           where mark.Run != 0
           select mark.Run.ToString("x16", CultureInfo.InvariantCulture),
    ];
}
