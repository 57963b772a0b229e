using System.Collections.Concurrent;
using Cairn.Backup.Files;

namespace Cairn.UnitTests.Cli.Backup;

internal sealed class MemoryFiles(KillSwitch kill) : IBackupFiles
{
    public ConcurrentDictionary<string, byte[]> Content { get; } = new();

    /// <summary>What a lying target keeps of a file; null for nothing.</summary>
    public Func<string, byte[], byte[]?> Keep { get; set; } = (_, content) => content;

    /// <summary>Runs once, just before a run is committed.</summary>
    public Func<Task>? BeforeCommit { get; set; }

    public async Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        if (name.StartsWith("runs/", StringComparison.Ordinal) && BeforeCommit is { } other)
        {
            BeforeCommit = null;
            await other();
        }

        kill.Step();
        bool isNew = Keep(name, content.ToArray()) is not { } kept || Content.TryAdd(name, kept);
        kill.Step();
        return isNew;
    }

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
        Task.FromResult(Content.GetValueOrDefault(name)?.Skip((int)offset).Take(length).ToArray());

    public IAsyncEnumerable<(string Name, long Size)> ListAsync(string prefix, CancellationToken cancellationToken) => Content
        .Where(file => file.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Select(file => (file.Key, (long)file.Value.Length)).ToArray().ToAsyncEnumerable();

    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        kill.Step();
        Content.TryRemove(name, out _);
        return Task.CompletedTask;
    }
}
