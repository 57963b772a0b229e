using Cairn.Client.S3;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>The model of a store's replication to the other store: what it may send, what it must send, and what it must spare.</summary>
internal sealed class Outbox
{
    /// <summary>The keys that have changed since the last delivery. No other key may change at the target.</summary>
    private readonly HashSet<string> _changed = [];

    /// <summary>The keys whose current state must arrive.</summary>
    private readonly HashSet<string> _due = [];

    /// <summary>The keys that anything but replication has changed. In two directions, such a key can be in conflict.</summary>
    private readonly HashSet<string> _edited = [];

    /// <summary>The new versions that have not been sent.</summary>
    private readonly HashSet<S3ListedVersion> _owed = [];

    /// <summary>The versions that a target has received. One that a migration imports again is not owed to it twice.</summary>
    private readonly HashSet<(string? Arn, S3ListedVersion Version)> _delivered = [];

    /// <summary>The replicas that the target has received, each with the ARN under which it was sent.</summary>
    private readonly Dictionary<S3ListedVersion, string?> _sent = [];

    /// <summary>The contents of those replicas. A client's copy of a replica onto its own key is deleted like the replica.</summary>
    private readonly HashSet<(string Key, int? Write)> _sentWrites = [];

    /// <summary>The versions of this store that are replicas.</summary>
    private readonly HashSet<S3ListedVersion> _received = [];

    /// <summary>The versions whose tags or locks a client has changed. A resync does not compare these properties.</summary>
    private readonly HashSet<S3ListedVersion> _amended = [];

    /// <summary>By key, the replicas that are newer than the state to which this store was restored.</summary>
    private Dictionary<string, SeenVersion> _newer = [];

    /// <summary>The keys that the last status named as rejected. They are retried only twice a minute.</summary>
    private string[] _refused = [];

    /// <summary>The target that the bucket's rule names, or null without a rule.</summary>
    public string? Arn { get; set; }

    public bool SendsDeletes { get; set; }

    /// <summary>Whether the store has gone back in time, after which it may hold keys back.</summary>
    public bool IsRestored { get; private set; }

    public bool Owes(SeenVersion version) => Arn is not null && _owed.Contains(version.Listed) && !version.IsLost;

    public bool IsRefused(string key) => _refused.Contains(key);

    public void NoteRefused(IEnumerable<string> keys) => _refused = [.. keys];

    public void Note(Difference difference, ChangeOrigin origin)
    {
        _amended.UnionWith(difference.Amended.Select(amended => amended.Listed));
        if (origin == ChangeOrigin.Replication)
        {
            _received.UnionWith(difference.Added.Select(added => added.Listed));
        }
        else if (origin != ChangeOrigin.Lifecycle)
        {
            Array.ForEach(difference.Keys, key => _newer.Remove(key));
        }

        if (Arn is null)
        {
            return;
        }

        _changed.UnionWith([.. difference.Keys, .. difference.Repaired.Select(repaired => repaired.Key)]);
        if (origin == ChangeOrigin.Replication)
        {
            return;
        }

        _edited.UnionWith(difference.Keys);
        _owed.UnionWith(difference.Added.Where(IsSent).Select(added => added.Listed).Where(own => !_delivered.Contains((Arn, own))));
        foreach (string key in difference.Keys)
        {
            SeenVersion? current = difference.After.FindCurrent(key);
            if (current?.Listed == difference.Before.FindCurrent(key)?.Listed)
            {
                continue;
            }

            // Without deletes, the target can have a newer replica than a version that is current again, or than a migrated one.
            _due.Remove(key);
            if (SendsDeletes || (origin == ChangeOrigin.Client && difference.Added.Contains(current)))
            {
                _due.Add(key);
            }
        }
    }

    /// <summary>Notes a comparison of both buckets. It need not replace a replica of other content, which may be newer.</summary>
    public void NoteComparison(BucketView source, BucketView target)
    {
        _changed.UnionWith(FeatureRun.Keys);
        _edited.UnionWith(FeatureRun.Keys);
        _due.UnionWith(source.CurrentObjects
            .Where(own => target.FindCurrent(own.Key) is not { } held || !_sent.ContainsKey(held.Listed) || held.Write == own.Write)
            .Select(own => own.Key));
    }

    /// <summary>Returns what takes the model back to a backup that is made now, given the step of the backup and both buckets.</summary>
    public Action<int, BucketView, BucketView> Save()
    {
        string? arn = Arn;
        Dictionary<string, SeenVersion> newer = new(_newer);
        return (step, restored, target) =>
        {
            Arn = arn;
            IsRestored = true;
            Forget();
            _delivered.Clear();
            _changed.UnionWith(FeatureRun.Keys);
            _edited.UnionWith(FeatureRun.Keys);
            _newer = target.CurrentObjects
                .Where(held => _sent.ContainsKey(held.Listed) && restored[held.Key].All(own => own.Write != held.Write))
                .Where(held => held.Arrival > step || newer.GetValueOrDefault(held.Key)?.Listed == held.Listed)
                .ToDictionary(held => held.Key);
        };
    }

    /// <summary>Drops all obligations. What was under way may still arrive.</summary>
    public void Forget()
    {
        _due.Clear();
        _owed.Clear();
    }

    /// <summary>Returns what a delivery may do to the target.</summary>
    public Permit Permit(BucketView source, BucketView target, Outbox reverse)
    {
        string[] changed = [.. _changed];
        Permit copies = new()
        {
            Origin = ChangeOrigin.Replication,
            MayAdd = added => changed.Contains(added.Key) && source[added.Key].Any(own => IsSent(own) && added.IsCopyOf(own)),
        };

        // The other direction can delete the source's object first.
        return copies.WithDeletes(target, key => SendsDeletes && changed.Contains(key)
            && (source.FindCurrent(key) is null || reverse._changed.Contains(key))
            && (target[key].Any(held => _sentWrites.Contains((key, held.Write))) || source[key].Any(IsSent)));
    }

    /// <summary>Checks a delivery that the status has reported as complete, except for the keys that it names.</summary>
    public void CheckDelivery(BucketView source, Difference target, Outbox reverse, ICollection<string> named)
    {
        Array.ForEach(target.Added, added => _sent[added.Listed] = Arn);
        SeenVersion[] unsent = Array.FindAll(source.Versions, own => !_delivered.Contains((Arn, own.Listed)));
        foreach (SeenVersion added in target.Added)
        {
            // Equal versions cannot be told apart at the target, so they count only if all of them have arrived.
            SeenVersion[] equal = Array.FindAll(unsent, own => own.Key == added.Key && added.IsCopyOf(own));
            _delivered.UnionWith(equal.Where(own => target.Added.Count(copy => copy.IsCopyOf(own)) >= equal.Length)
                .Select(own => (Arn, own.Listed)));
        }

        _sentWrites.UnionWith(target.Added.Select(added => (added.Key, added.Write)));
        foreach (SeenVersion newer in _newer.Values.Where(newer => target.Before.FindCurrent(newer.Key)?.Listed == newer.Listed))
        {
            Assert.True(
                target.After.FindCurrent(newer.Key)?.Listed == newer.Listed, $"The restored store has rolled back its replica {newer}.");
        }

        foreach (string key in _due.Except(_newer.Keys).Except(named).Except(reverse._edited))
        {
            SeenVersion? held = target.After.FindCurrent(key);
            if (source.FindCurrent(key) is not { } own)
            {
                Assert.True(held is null || _sent.GetValueOrDefault(held.Listed) != Arn, $"The replica {held} of a deleted object stays.");
            }
            else if (IsSent(own))
            {
                Assert.True(
                    held is { IsLost: false }
                        && (held.IsCopyOf(own) || (held.Write == own.Write && reverse._amended.Contains(held.Listed))),
                    $"The status is ok, but the replica of {own} is {held}.");
            }
        }
    }

    /// <summary>Begins the next period. The keys that the other direction has just changed can still cause requests.</summary>
    public void EndDelivery(IEnumerable<string> stillChanged)
    {
        Forget();
        _edited.Clear();
        _changed.Clear();
        _changed.UnionWith(stillChanged);
    }

    private bool IsSent(SeenVersion version) => !version.IsMarker && version.CanBeCopied && !_received.Contains(version.Listed);
}
