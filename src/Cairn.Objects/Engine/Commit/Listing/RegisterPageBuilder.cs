using Cairn.Drives.Registers;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Collects the rows of a page. A row whose value is still being read keeps its place.</summary>
/// <remarks>
/// Purpose: uncertain registers are read concurrently, because a whole page may be uncertain after a crash.
/// Concurrency: one listing.
/// </remarks>
internal sealed class RegisterPageBuilder(RegisterReader reader, int limit)
{
    // More concurrent reads would only queue at the drives.
    private const int ReadsAtOnce = 32;

    private readonly List<RegisterRow?> _rows = new(Math.Min(limit, 1024));
    private readonly List<(int Index, ReadOnlyMemory<byte> Name, Task<ObjectResult<ResolvedRegister>> Read)> _reads = [];
    private int _count;

    /// <summary>The number of entries that still fit on the page.</summary>
    public int Room => limit - _count;

    public bool HasReads => _reads.Count > 0;

    public bool ReadsEnough => _reads.Count >= ReadsAtOnce;

    public void Add(RegisterRow row)
    {
        _rows.Add(row);
        _count += row.Values.Count;
    }

    /// <summary>Starts to read an uncertain register. The register is counted as live until the read ends.</summary>
    public void Read(RegisterKey key, ReadOnlyMemory<byte> name, CancellationToken cancellationToken)
    {
        _reads.Add((_rows.Count, name, reader.ReadAsync(key, null, withInline: false, cancellationToken).AsTask()));
        _rows.Add(null);
        _count++;
    }

    /// <summary>Waits for the reads. A register that has no live version gives up its place on the page.</summary>
    public async ValueTask<ObjectError> FinishReadsAsync()
    {
        ObjectError error = ObjectError.None;
        await Task.WhenAll(_reads.Select(read => read.Read));
        foreach ((int index, ReadOnlyMemory<byte> name, Task<ObjectResult<ResolvedRegister>> read) in _reads)
        {
            ObjectResult<ResolvedRegister> result = await read;
            if (!result.IsOk)
            {
                error = result.Error;
            }
            else if (result.Value.Current is { } current)
            {
                _rows[index] = new RegisterRow(name, [current], IsCut: false);
            }
            else
            {
                _count--;
            }
        }

        _reads.Clear();
        return error;
    }

    public RegisterPage Build(bool isEnd)
    {
        _rows.RemoveAll(static row => row is null);
        return new RegisterPage(_rows!, isEnd);
    }
}
