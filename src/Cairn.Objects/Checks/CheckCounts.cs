namespace Cairn.Objects.Checks;

/// <summary>Counts what a check does; written by its workers, read by anyone.</summary>
internal sealed class CheckCounts
{
    private const int MostNamed = 20;

    // A report travels in one message, also when every key has the greatest length.
    private const int MaxDamagedNamed = 1000;

    private readonly Lock _gate = new();
    private readonly List<string> _unrepaired = [];
    private readonly HashSet<string> _absent = [];
    private readonly List<DamagedVersion> _damaged = [];
    private readonly Dictionary<ContentVerdict, long> _verdicts = [];
    private long _damagedCount;
    private long _expected;
    private long _looks;
    private long _bytes;
    private long _repaired;
    private long _unrepairedCount;

    public void Expect(long looks) => Interlocked.Add(ref _expected, looks);

    public void CountLook(long bytes)
    {
        Interlocked.Increment(ref _looks);
        Interlocked.Add(ref _bytes, bytes);
    }

    public void CountRepaired(int repaired) => Interlocked.Add(ref _repaired, repaired);

    public void CountUnrepaired(string name)
    {
        lock (_gate)
        {
            _unrepairedCount++;
            if (_unrepaired.Count < MostNamed)
            {
                _unrepaired.Add(name);
            }
        }
    }

    /// <summary>Counts a version in which no damage was found.</summary>
    public void CountContent(ContentVerdict verdict)
    {
        lock (_gate)
        {
            _verdicts[verdict] = _verdicts.GetValueOrDefault(verdict) + 1;
        }
    }

    /// <summary>The version also counts as unrepaired, so that nodes and clients that know nothing of contents report it.</summary>
    public void CountDamaged(DamagedVersion version)
    {
        lock (_gate)
        {
            CountUnrepaired($"{version.Bucket}/{version.Key}");
            if (++_damagedCount <= MaxDamagedNamed)
            {
                _damaged.Add(version);
            }
        }
    }

    public void NoteAbsent(string drive)
    {
        lock (_gate)
        {
            _absent.Add(drive);
        }
    }

    /// <summary>The report with what was counted so far.</summary>
    public CheckReport Fill(CheckReport report)
    {
        long expected = Interlocked.Read(ref _expected);
        long looks = Interlocked.Read(ref _looks);
        lock (_gate)
        {
            return report with
            {
                Progress = !report.IsRunning ? 1 : expected == 0 ? null : Math.Min(0.99, (double)looks / expected),
                Looks = looks,
                Bytes = Interlocked.Read(ref _bytes),
                Repaired = Interlocked.Read(ref _repaired),
                Unrepaired = _unrepairedCount,
                UnrepairedNames = [.. _unrepaired],
                AbsentDrives = [.. _absent.Order(StringComparer.Ordinal)],
                Contents = report.Request.Contents is null ? null : new ContentReport
                {
                    Intact = _verdicts.GetValueOrDefault(ContentVerdict.Intact),
                    Damaged = _damagedCount,
                    CustomerKey = _verdicts.GetValueOrDefault(ContentVerdict.CustomerKey),
                    MissingMasterKey = _verdicts.GetValueOrDefault(ContentVerdict.MissingMasterKey),
                    ForeignETag = _verdicts.GetValueOrDefault(ContentVerdict.ForeignETag),
                    Unreadable = _verdicts.GetValueOrDefault(ContentVerdict.Unreadable),
                    DamagedVersions = [.. _damaged],
                },
            };
        }
    }
}
