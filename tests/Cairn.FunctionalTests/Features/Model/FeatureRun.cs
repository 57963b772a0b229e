using System.Collections.Concurrent;
using Cairn.FunctionalTests.Damage;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>One seed: two stores, a backup folder, a random subset of the features, and their steps in a random order.</summary>
/// <remarks>Concurrency: one step at a time. Replication acts only within a step, so a seed repeats its history.</remarks>
internal sealed class FeatureRun : IAsyncDisposable
{
    public const string Bucket = "files";

    /// <summary>There are few keys, so that the features meet on them.</summary>
    public static readonly string[] Keys = ["a", "b", "old/c", "old/d"];

    private const int MaxShownWarnings = 15;

    private readonly Random _random;
    private readonly ConcurrentQueue<string> _history = [];

    /// <param name="seed">Decides everything that the model does.</param>
    /// <param name="required">The names of features that are enabled in any case. A minus before a name disables that feature.</param>
    public FeatureRun(ulong seed, string[] required)
    {
        _random = new Random((int)(seed % int.MaxValue));
        int percent = Pick(20, 35, 50);
        Features =
        [
            .. Feature.CreateAll().Where(feature => Chance(percent) || feature is ObjectsFeature || required.Contains(feature.Name))
                .Where(feature => !required.Contains($"-{feature.Name}")),
        ];
        Array.ForEach(Features, feature => feature.Run = this);
        MasterKeys = new MasterKeyList(Path.Combine(Folder, "master-keys"));
        Home = new ModelStore(this, "home");
        Far = new ModelStore(this, "far");
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("cairn-features-").FullName;

    public Feature[] Features { get; }

    /// <summary>The names of the features that have done something.</summary>
    public SortedSet<string> Used { get; } = new(StringComparer.Ordinal);

    /// <summary>The store that is backed up, and on which the commands run.</summary>
    public ModelStore Home { get; }

    public ModelStore Far { get; }

    /// <summary>The other site of the home store, if that is a site.</summary>
    public ModelStore? Twin { get; set; }

    /// <summary>The two stores that replicate, migrate and sync with each other.</summary>
    public ModelStore[] Stores => [Home, Far];

    public ModelStore[] AllStores => Twin is null ? Stores : [.. Stores, Twin];

    public Contents Contents { get; } = new();

    public MasterKeyList MasterKeys { get; }

    public Transcript NodeLog { get; } = new();

    /// <summary>The model's time, which no clock affects.</summary>
    public int Step { get; private set; }

    public bool Chance(int percent) => _random.Next(100) < percent;

    public T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    public ModelStore PickStore() => Twin is not null && Chance(30) ? Twin : Chance(70) ? Home : Far;

    /// <summary>Picks a store whose clock, drives and jobs the test can reach.</summary>
    public ModelStore PickNode() => PickStore() is { Kind: StoreKind.Node } store ? store : Home;

    public ModelStore GetOther(ModelStore store) => store == Home ? Far : Home;

    public T? Find<T>()
        where T : Feature => Features.OfType<T>().FirstOrDefault();

    public void Log(string line) => _history.Enqueue($"{Step,3} {line}");

    /// <summary>Every look at a lost version causes a warning, and those would displace all others.</summary>
    public string Describe() => string.Join('\n', (string[])
    [
        .. _history,
        "The last warnings:",
        .. NodeLog.Warnings.Where(text => !text.Contains("could not read the data", StringComparison.Ordinal)).TakeLast(MaxShownWarnings),
    ]);

    public async Task RunAsync()
    {
        Log($"features: {string.Join(", ", Features.Select(feature => feature.Name))}");
        Array.ForEach(Features, feature => feature.Configure());
        await Task.WhenAll(Stores.Select(store => store.CreateAsync()));
        foreach (Feature feature in Features)
        {
            await feature.StartAsync();
        }

        Feature[] steps = [.. Features.SelectMany(feature => Enumerable.Repeat(feature, feature.StepCount))];
        _random.Shuffle(steps);
        foreach (Feature feature in steps)
        {
            Step++;
            if (await feature.StepAsync())
            {
                Used.Add(feature.Name);
            }

            await ExpectNoChangeAsync(Permit.Nothing with { Reread = _ => false });
        }

        foreach (Feature feature in Features)
        {
            Step++;
            await feature.FinishAsync();
        }

        await ExpectNoChangeAsync(Permit.Nothing);
        ProductTables.CheckJobs(Stores.SelectMany(store => store.Node.Parts.Store.Jobs.GetStatus()).Select(job => job.Name));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Features.OfType<IAsyncDisposable>().Concat(AllStores).Select(part => part.DisposeAsync().AsTask()));
        Directory.Delete(Folder, recursive: true);
    }

    public async Task ExpectNoChangeAsync(Permit nothing)
    {
        foreach (ModelStore store in AllStores)
        {
            await store.ExpectAsync(nothing);
        }
    }
}
