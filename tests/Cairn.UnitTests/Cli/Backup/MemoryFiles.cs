using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Backup.Files;

namespace Cairn.UnitTests.Cli.Backup;

internal sealed class MemoryFiles(KillSwitch kill) : IBackupFiles
{
    public ConcurrentDictionary<string, byte[]> Content { get; } = new();

    /// <summary>What a lying target keeps of a file; null for nothing.</summary>
    public Func<string, byte[], byte[]?> Keep { get; set; } = (_, content) => content;

    /// <summary>Runs once, just before a run is committed.</summary>
    public Func<Task>? BeforeCommit { get; set; }

    /// <summary>Whether the target behaves like a server without conditional writes.</summary>
    public bool Overwrites { get; set; }

    /// <summary>Runs before each write and each listing.</summary>
    public Func<Task> BeforeStep { get; set; } = () => Task.CompletedTask;

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        TryWriteAsync(name, content, Overwrites);

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        TryWriteAsync(name, content, mayReplace: true);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
        Task.FromResult(Content.GetValueOrDefault(name)?.Skip((int)offset).Take(length).ToArray());

    public async IAsyncEnumerable<(string Name, long Size)> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await BeforeStep();
        foreach ((string name, byte[] content) in Content.ToArray().Where(file => file.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            yield return (name, content.Length);
        }
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        kill.Step();
        Content.TryRemove(name, out _);
        return Task.CompletedTask;
    }

    private async Task<bool> TryWriteAsync(string name, ReadOnlyMemory<byte> content, bool mayReplace)
    {
        if (name.StartsWith("runs/", StringComparison.Ordinal) && BeforeCommit is { } other)
        {
            BeforeCommit = null;
            await other();
        }

        await BeforeStep();
        kill.Step();
        bool isWritten = Keep(name, content.ToArray()) is not { } kept
            || Content.AddOrUpdate(name, kept, (_, present) => mayReplace ? kept : present) == kept;
        kill.Step();
        return isWritten;
    }
}
