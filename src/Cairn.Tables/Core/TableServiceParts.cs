using Cairn.Primitives;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Engine;
using Cairn.Tables.Storage;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Core;

/// <summary>The dependencies of the table service: its environment and the SQL engine.</summary>
public sealed record TableServiceParts(
    ITableStore Store, ISqlEngine Engine, TableOptions Options, TimeProvider Time, IEntropy Entropy, IWorkScheduler Work)
    : TableEnvironment(Store, Options, Time, Entropy, Work)
{
    /// <summary>Null in a process that cannot read Kafka.</summary>
    public SourceEnvironment? Sources { get; init; }
}
