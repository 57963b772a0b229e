using Cairn.Primitives;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Engine;
using Cairn.Tables.Storage;

namespace Cairn.Tables;

public sealed record TableServiceParts(
    ITableStore Store, ISqlEngine Engine, TableOptions Options, TimeProvider Time, IEntropy Entropy, IWorkScheduler Work);
