using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>Hashes the batches of several bodies at the same moment, so that they share the lanes of one core.</summary>
/// <remarks>
/// Purpose: hashing eight bodies in lanes costs about as much as hashing one, but bodies rarely deliver a batch at the
/// same time. A batch is therefore queued until some body needs its hashes. A group then takes the oldest batch of
/// every body. No body ever waits for another one's bytes.
/// Invariants: the batches of a body are hashed one at a time, in order.
/// Concurrency: any caller.
/// </remarks>
/// <param name="work">Runs the groups.</param>
/// <param name="maxGroups">How many are hashed at once. Fewer groups are larger, and so fill more lanes.</param>
internal sealed class HashGroups(IWorkScheduler work, int maxGroups)
{
    private readonly Lock _gate = new();

    // The queues that have a batch, none of which is being hashed.
    private readonly List<BodyQueue> _ready = [];
    private int _bodies;
    private int _running;

    /// <summary>Creates the queue of a body. Dispose it when all of its batches have been hashed.</summary>
    public BodyQueue Open(IObjectBody body)
    {
        Interlocked.Increment(ref _bodies);
        return new BodyQueue(this, body);
    }

    // One piece of work begins all batches, so that each has entered the lanes before the first is hashed.
    private static async Task HashTogetherAsync(Batch[] group)
    {
        Array.ForEach(group, static batch => batch.Begin());
        foreach (Batch batch in group)
        {
            await batch.Hashing!.WithoutThrowing();
        }
    }

    private void StartIfDue()
    {
        Batch[] group;
        lock (_gate)
        {
            if (_running >= maxGroups || !_ready.Exists(static queue => queue.Batches.Peek().IsDue))
            {
                return;
            }

            group = [.. _ready.Select(static queue => queue.Batches.Peek())];
            _running++;
            _ready.Clear();
        }

        _ = RunAsync(group);
    }

    private async Task RunAsync(Batch[] group)
    {
        Task running = RunOnSchedulerAsync(group);
        await running.WithoutThrowing();
        lock (_gate)
        {
            _running--;
            foreach (Batch batch in group)
            {
                batch.Queue.Batches.Dequeue();
                if (batch.Queue.Batches.Count > 0)
                {
                    _ready.Add(batch.Queue);
                }
            }
        }

        foreach (Batch batch in group)
        {
            // Without a task of its own, the batch was never begun, and the scheduler's task has the reason.
            batch.Ended.SetFromTask(batch.Hashing ?? running);
        }

        StartIfDue();
    }

    private async Task RunOnSchedulerAsync(Batch[] group) => await work.RunAsync(() => HashTogetherAsync(group));

    /// <summary>The batches of one body that are waiting or being hashed.</summary>
    internal sealed class BodyQueue(HashGroups groups, IObjectBody body) : IDisposable
    {
        internal IObjectBody Body => body;

        internal Queue<Batch> Batches { get; } = new();

        /// <summary>Queues the next bytes. Call <see cref="Hurry"/> before waiting for the task.</summary>
        public Task Add(ReadOnlyMemory<byte> bytes)
        {
            // A body that is alone gains nothing by waiting.
            Batch batch = new(this, bytes) { IsDue = Volatile.Read(ref groups._bodies) == 1 };
            lock (groups._gate)
            {
                Batches.Enqueue(batch);
                if (Batches.Count == 1)
                {
                    groups._ready.Add(this);
                }
            }

            groups.StartIfDue();
            return batch.Ended.Task;
        }

        /// <summary>Has the queued batches hashed without further delay.</summary>
        public void Hurry()
        {
            lock (groups._gate)
            {
                foreach (Batch batch in Batches)
                {
                    batch.IsDue = true;
                }
            }

            groups.StartIfDue();
        }

        public void Dispose() => Interlocked.Decrement(ref groups._bodies);
    }

    internal sealed class Batch(BodyQueue queue, ReadOnlyMemory<byte> bytes)
    {
        public BodyQueue Queue => queue;

        public bool IsDue { get; set; }

        /// <summary>Ends with the body's own exception, which must not fail the other batches of the group.</summary>
        public Task? Hashing { get; private set; }

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Begin() => Hashing = HashAsync();

        private async Task HashAsync() => await queue.Body.HashAsync(bytes);
    }
}
