namespace Cairn.FunctionalTests.Features.Model;

/// <summary>One feature of the product, as steps that a seed mixes with those of other features.</summary>
/// <remarks>
/// Purpose: a step acts as a user would, and then states with a <see cref="Permit"/> what it was allowed to change. Any other change
/// in either store fails the seed. Every subclass takes part, and each seed has its own instances.
/// </remarks>
internal abstract class Feature
{
    public string Name => GetType().Name[..^nameof(Feature).Length];

    /// <summary>The operations, commands and jobs that this feature exercises, as <see cref="ProductTables"/> names them.</summary>
    public abstract string[] Covers { get; }

    /// <summary>The number of steps in a seed that enables the feature.</summary>
    public virtual int StepCount => 2;

    public FeatureRun Run { get; set; } = null!;

    protected ModelStore Home => Run.Home;

    protected ModelStore Far => Run.Far;

    public static Feature[] CreateAll() =>
    [
        .. typeof(Feature).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Feature)) && !type.IsAbstract)
            .OrderBy(type => type.Name, StringComparer.Ordinal)
            .Select(type => (Feature)Activator.CreateInstance(type)!),
    ];

    /// <summary>Changes the settings of the nodes before they start.</summary>
    public virtual void Configure()
    {
    }

    /// <summary>Prepares the buckets before the first step. Features start in the order of their names.</summary>
    public virtual Task StartAsync() => Task.CompletedTask;

    /// <returns>False if the state of the stores left nothing to do.</returns>
    public abstract Task<bool> StepAsync();

    /// <summary>Uses the feature in a client's write, and returns whether it did.</summary>
    public virtual bool TryShape(ClientWrite write) => false;

    /// <summary>Runs a backup of the home store, and returns what takes this feature's model back to that backup.</summary>
    public virtual async Task<Action> SaveAsync(Func<Task> backUp)
    {
        await backUp();
        return () => { };
    }

    /// <summary>Checks what the steps have left unchecked.</summary>
    public virtual Task FinishAsync() => Task.CompletedTask;
}
