using Cairn.Objects.Sites;

namespace Cairn.Federation.Transfers;

/// <summary>One attempt to merge a version that needs more than its state.</summary>
/// <param name="name">The version.</param>
/// <param name="size">The bytes that may have to be fetched.</param>
internal sealed class Transfer(SlotName name, long size)
{
    public SlotName Name => name;

    public long Size => size;

    /// <summary>The state and MergeRequest.Drops, or null if the state must be looked up first.</summary>
    public (SlotState State, long Drops, DateTimeOffset Read)? Known { get; set; }

    /// <summary>The row that a successful merge ends, or null.</summary>
    public QueuedVersion? Row { get; set; }

    /// <summary>Its result is the outcome of a successful merge, or null.</summary>
    public TaskCompletionSource<MergeOutcome?> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Unlike the task of Ended, this one continues a combination of tasks in the caller's context.</summary>
    public async Task WaitAsync() => await Ended.Task;
}
