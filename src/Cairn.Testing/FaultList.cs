using Cairn.Primitives.Settings;
using Cairn.S3.Requests;
using Cairn.S3.Routing;

namespace Cairn.Testing;

/// <summary>The active faults of a node, oldest first.</summary>
/// <remarks>Concurrency: any caller. A fault affects exactly its number of requests, even if they arrive together.</remarks>
internal sealed class FaultList
{
    private readonly Lock _gate = new();
    private readonly List<Entry> _entries = [];

    public IDisposable Add(S3Fault fault)
    {
        ArgumentNullException.ThrowIfNull(fault);
        if (fault.Times <= 0)
        {
            throw new ArgumentException("Times must be at least 1, or null for no limit.", nameof(fault));
        }

        if (fault.Operation is { } name && !Array.Exists(OperationTable.Rows, row => row.Name == name))
        {
            string example = NearestName.Find(name, OperationTable.Rows.Select(row => row.Name)) ?? "GetObject";
            throw new ArgumentException($"'{name}' is not an operation of the S3 API. Use a name such as '{example}'.", nameof(fault));
        }

        lock (_gate)
        {
            _entries.Add(new Entry(this, fault));
            return _entries[^1];
        }
    }

    /// <summary>Returns the first fault that matches a request and counts that use, or returns null.</summary>
    public S3Fault? TryTake(S3Call call)
    {
        lock (_gate)
        {
            Entry? entry = _entries.Find(candidate => Matches(candidate.Fault, call));
            if (entry is not null && ++entry.Uses == entry.Fault.Times)
            {
                _entries.Remove(entry);
            }

            return entry?.Fault;
        }
    }

    private static bool Matches(S3Fault fault, S3Call call) => call.Operation is { } operation
        && (fault.Operation is null || fault.Operation == operation.Name)
        && (fault.Bucket is null || fault.Bucket == call.Bucket)
        && (fault.Key is null || fault.Key == call.Key);

    private sealed class Entry(FaultList list, S3Fault fault) : IDisposable
    {
        public S3Fault Fault => fault;

        public long Uses { get; set; }

        public void Dispose()
        {
            lock (list._gate)
            {
                list._entries.Remove(this);
            }
        }
    }
}
