using System.Net;
using Cairn.Http.Hosting;
using Cairn.Objects.Encryption;
using Cairn.Objects.Store;
using Cairn.Primitives;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Topics;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Stores;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Hosting;

/// <summary>What the tables of a process are made of. The properties are for a process that is also a node of a store.</summary>
public sealed record TableHostParts(ServiceModel Model, IEntropy Entropy, IWorkScheduler Work, ILoggerFactory Logs)
{
    /// <summary>The memory budget of the process.</summary>
    public MemoryBudget Memory { get; init; } = MemoryBudget.CreateAmple(TimeProvider.System);

    /// <summary>The clock of the node.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The limit that all ports of the process share; null if connections are not limited.</summary>
    public ConnectionLimit? Connections { get; init; }

    /// <summary>Receives the check of the space for temporary files.</summary>
    public NodeResources Resources { get; init; } = new();

    /// <summary>Null if the process cannot read from Kafka. The host adds the check of the nodes' versions.</summary>
    public SourceEnvironment? Sources { get; init; }

    public ObjectStore? Store { get; init; }

    /// <summary>Takes this node's ID, and returns the IDs of the store's nodes that serve tables now.</summary>
    public Func<string, CancellationToken, Task<IEnumerable<string>>>? AskNodesAsync { get; init; }

    public Func<string>? RootPassword { get; init; }

    /// <summary>Where people reach the S3 API of this node.</summary>
    public StoreUrl? StoreAddress { get; init; }

    /// <summary>Tells this node from the others of its cluster.</summary>
    public string? NodeName { get; init; }

    /// <summary>The host of the S3 API, which ports without a host of their own take; null: all interfaces.</summary>
    public IPAddress? Host { get; init; }

    /// <summary>The certificate of the S3 API; null: it has none.</summary>
    public HttpsConnectionAdapterOptions? Https { get; init; }

    /// <summary>As in S3Options.</summary>
    public EncryptionRequest? DefaultEncryption { get; init; }

    /// <summary>Adds the default encryption and the quota of the bucket to a write. Required together with Store.</summary>
    public PutPreparation? ApplyBucketSettings { get; init; }
}
