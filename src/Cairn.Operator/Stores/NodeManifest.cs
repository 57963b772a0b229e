using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Cairn.Operator.Resources;
using Cairn.Operator.Stores.Planning;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>Builds the StatefulSet of one node.</summary>
/// <remarks>
/// Invariants: every pod meets the Pod Security Standard "restricted". It has a service account token only if it
/// verifies the tokens of others, because the API server does not give its signing keys to anonymous users.
/// </remarks>
internal sealed partial class NodeManifest(StoreNames names, StoreSpec spec, PodSettings settings)
{
    /// <summary>The revision of a pod or a template that the operator has not written in this form.</summary>
    public const string UnknownRevision = "unknown";

    private const string AccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";
    private const string DefaultMemoryLimit = "2Gi";
    private const string TemplateAnnotation = $"{ResourceKind.Group}/template";
    private const string CertificateFolder = "/etc/cairn/certs";
    private const string StateVolume = "state";
    private const long ImageUser = 10001;

    private static readonly JsonSerializerOptions Strict = new() { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    public static IReadOnlyList<(string Name, int Number)> ClientPorts { get; } =
        [("s3", StoreNames.Port), ("console", 9001), ("tables", 8081), ("tables-grpc", 8080)];

    private IEnumerable<string> Drives => Enumerable.Range(1, spec.DrivesPerNode).Select(drive => $"data{drive}");

    /// <summary>Reads the template of a pod. A pod that has lost its annotation is reported as outdated.</summary>
    public static NodeTemplate ReadTemplate(V1ObjectMeta pod)
    {
        NodeTemplate unknown = new(UnknownRevision, StoreNames.MaxNodes);
        if (pod.Annotations is null || !pod.Annotations.TryGetValue(TemplateAnnotation, out string? json))
        {
            return unknown;
        }

        try
        {
            return JsonSerializer.Deserialize<NodeTemplate>(json, Resource.JsonOptions) ?? unknown;
        }
        catch (JsonException)
        {
            return unknown;
        }
    }

    /// <summary>Returns the number of drives that the pod of a StatefulSet has.</summary>
    public static int CountDrives(V1StatefulSet set) => CountInitialDrives(set)
        + (set.Spec.Template.Spec.Volumes?.Count(volume => volume.PersistentVolumeClaim is not null) ?? 0);

    /// <summary>Returns the number of drives with which a StatefulSet was created.</summary>
    public static int CountInitialDrives(V1StatefulSet set) =>
        set.Spec.VolumeClaimTemplates.Count(claim => claim.Name() != StateVolume);

    /// <summary>Rejects variables that would contradict the operator or lock it out.</summary>
    public static void CheckVariables(string field, IEnumerable<string>? variables)
    {
        if (variables?.FirstOrDefault(name => ReservedVariable().IsMatch(name)) is { } reserved)
        {
            throw ResourceException.Invalid(field, $"The operator controls {reserved}. Remove this variable.");
        }
    }

    /// <exception cref="ResourceException">The settings are invalid.</exception>
    public void Validate()
    {
        CheckVariables("spec.environment", settings.Environment?.Keys);
        CheckKeys("spec.podLabels", settings.PodLabels);
        CheckKeys("spec.podAnnotations", settings.PodAnnotations);
        _ = Build(node: 0, new(UnknownRevision, spec.Nodes));
    }

    public V1StatefulSetSpec Build(int node, NodeTemplate template)
    {
        Dictionary<string, string> labels = new(names.Labels) { [$"{ResourceKind.Group}/node"] = $"{node}" };
        return new()
        {
            ServiceName = names.NodesService,
            Replicas = 1,
            UpdateStrategy = new() { Type = "OnDelete" },
            Selector = new() { MatchLabels = labels },
            Template = new()
            {
                Metadata = new()
                {
                    Labels = labels.Concat(settings.PodLabels ?? []).ToDictionary(),
                    Annotations = new Dictionary<string, string>(settings.PodAnnotations ?? [])
                    {
                        [TemplateAnnotation] = JsonSerializer.Serialize(template, Resource.JsonOptions),
                    },
                },
                Spec = BuildPod(BuildContainer(node, template)),
            },
            VolumeClaimTemplates = BuildClaims(),
        };
    }

    public List<V1PersistentVolumeClaim> BuildClaims()
    {
        ResourceQuantity size = Quantity.Parse("spec.driveSize", spec.DriveSize);
        ResourceQuantity stateSize = Quantity.Parse("spec.stateSize", spec.StateSize ?? "1Gi");
        return
        [
            .. Drives.Select(drive => BuildClaim(drive, size, spec.StorageClass)),
            BuildClaim(StateVolume, stateSize, spec.StateStorageClass ?? spec.StorageClass),
        ];
    }

    private V1PodSpec BuildPod(V1Container container)
    {
        List<V1Volume> volumes = [new() { Name = "cache", EmptyDir = new() }];
        if (spec.TlsSecret is not null)
        {
            V1KeyToPath[] files = [new() { Key = "tls.crt", Path = "public.crt" }, new() { Key = "tls.key", Path = "private.key" }];
            volumes.Add(new() { Name = "certs", Secret = new() { SecretName = spec.TlsSecret, Items = files } });
            container.VolumeMounts.Add(new() { Name = "certs", MountPath = CertificateFolder, ReadOnlyProperty = true });
        }

        return new()
        {
            AutomountServiceAccountToken = settings.ServiceAccounts is not null,

            // Service links are variables such as CAIRN_PORT, which look like settings.
            EnableServiceLinks = false,

            // A node serves for 5 s, waits up to 30 s for requests in flight, and then closes its drives.
            TerminationGracePeriodSeconds = 60,
            SecurityContext = BuildSecurityContext(),
            PriorityClassName = settings.PriorityClassName,
            ImagePullSecrets = settings.ImagePullSecrets?.Select(name => new V1LocalObjectReference { Name = name }).ToList(),
            NodeSelector = settings.NodeSelector,
            Tolerations = Parse<List<V1Toleration>>("spec.tolerations", settings.Tolerations),
            Affinity = BuildAffinity(),
            TopologySpreadConstraints = Parse<List<V1TopologySpreadConstraint>>(
                "spec.topologySpreadConstraints", settings.TopologySpreadConstraints) ??
            [
                new()
                {
                    TopologyKey = StoreZones.Label,
                    MaxSkew = 1,
                    WhenUnsatisfiable = "ScheduleAnyway",
                    LabelSelector = new() { MatchLabels = names.Labels },
                },
            ],
            Containers = [container],
            Volumes = volumes,
        };
    }

    // A context in the spec replaces the IDs, so an empty one leaves them to the platform.
    private V1PodSecurityContext BuildSecurityContext()
    {
        V1PodSecurityContext context =
            Parse<V1PodSecurityContext>("spec.podSecurityContext", settings.PodSecurityContext)
            ?? new() { RunAsUser = ImageUser, RunAsGroup = ImageUser, FsGroup = ImageUser };
        context.RunAsNonRoot = true;
        context.FsGroupChangePolicy ??= "OnRootMismatch";
        context.SeccompProfile ??= new() { Type = "RuntimeDefault" };
        return context;
    }

    private V1Affinity BuildAffinity()
    {
        V1PodAffinityTerm machine = new() { TopologyKey = "kubernetes.io/hostname", LabelSelector = new() { MatchLabels = names.Labels } };
        return new()
        {
            NodeAffinity = Parse<V1NodeAffinity>("spec.nodeAffinity", settings.NodeAffinity),
            PodAntiAffinity = settings.ShareMachines == true ? null : new() { RequiredDuringSchedulingIgnoredDuringExecution = [machine] },
        };
    }

    private V1Container BuildContainer(int node, NodeTemplate template) => new()
    {
        Name = "cairn",
        Image = settings.Image,
        ImagePullPolicy = settings.ImagePullPolicy,
        Args = ["server", names.Drives(template.Nodes, spec.DrivesPerNode)],
        EnvFrom =
        [
            .. new[] { settings.EnvironmentSecret, names.RootSecret }.OfType<string>()
                .Select(secret => new V1EnvFromSource { SecretRef = new() { Name = secret } }),
        ],
        Env = [.. BuildVariables(node, template), .. BuildZoneVariable(node, template), .. BuildStorageVariable()],
        Ports = [.. ClientPorts.Select(port => new V1ContainerPort { Name = port.Name, ContainerPort = port.Number })],

        // A node listens only once it is in the layout and has found the other nodes, which may take hours.
        StartupProbe = BuildProbe("/health/live", periodSeconds: 2, failures: 43200),
        LivenessProbe = BuildProbe("/health/live", periodSeconds: 10, failures: 6),
        ReadinessProbe = BuildProbe("/health/ready", periodSeconds: 2, failures: 2),
        TerminationMessagePolicy = "FallbackToLogsOnError",
        SecurityContext = new()
        {
            AllowPrivilegeEscalation = false,
            ReadOnlyRootFilesystem = true,
            Capabilities = new() { Drop = ["ALL"] },
        },
        Resources = BuildResources(),
        VolumeMounts =
        [
            .. Drives.Select(drive => new V1VolumeMount { Name = drive, MountPath = $"/{drive}" }),
            new() { Name = StateVolume, MountPath = "/var/lib/cairn" },
            new() { Name = "cache", MountPath = "/tmp" },
        ],
    };

    private List<V1EnvVar> BuildVariables(int node, NodeTemplate template)
    {
        Dictionary<string, string> variables = new(settings.Environment ?? [])
        {
            ["CAIRN_NODE"] = names.Node(node),
            ["CAIRN_REGION"] = spec.Region ?? "",
            ["CAIRN_CERTS_DIR"] = spec.TlsSecret is null ? "" : CertificateFolder,
            ["CAIRN_ERASE_DRIVES"] = template.ErasedDrives,
        };

        // The removal of an endpoint takes a few seconds to reach every kube-proxy.
        variables.TryAdd("CAIRN_LEAVE_SECONDS", "5");
        if (settings.ServiceAccounts is { } accounts)
        {
            const string Discovery = "https://kubernetes.default.svc/.well-known/openid-configuration";
            variables.TryAdd("CAIRN_IDENTITY_OPENID_CONFIG_URL_KUBERNETES", Discovery);
            variables.TryAdd("CAIRN_IDENTITY_OPENID_TOKEN_PATH_KUBERNETES", $"{AccountFolder}/token");
            variables["CAIRN_IDENTITY_OPENID_CLIENT_ID_KUBERNETES"] = accounts.Audience;
            string trusted = variables.GetValueOrDefault("SSL_CERT_DIR", "/etc/ssl/certs");
            variables["SSL_CERT_DIR"] = $"{AccountFolder}:{trusted}";
        }

        // Kubernetes would expand $(NAME) in a value.
        return
        [
            .. from variable in variables
               where variable.Value.Length > 0
               select new V1EnvVar { Name = variable.Key, Value = variable.Value.Replace("$", "$$", StringComparison.Ordinal) },
        ];
    }

    // The kubelet does not start the container until the key exists.
    private List<V1EnvVar> BuildZoneVariable(int node, NodeTemplate template)
    {
        if (!template.NeedsZone || !settings.UsesZoneLabels())
        {
            return [];
        }

        V1SecretKeySelector key = new() { Name = names.ZonesSecret, Key = names.Pod(node) };
        return [new() { Name = StoreZones.Variable, ValueFrom = new() { SecretKeyRef = key } }];
    }

    // A sizeLimit on the volume would not help, because the kubelet enforces it by evicting the pod.
    private List<V1EnvVar> BuildStorageVariable()
    {
        const string Name = "CAIRN_TABLES_EPHEMERAL_LIMIT";
        V1ResourceFieldSelector limit = new() { Resource = "limits.ephemeral-storage", Divisor = new("1Mi") };
        return settings.Environment?.ContainsKey(Name) == true
            ? []
            : [new() { Name = Name, ValueFrom = new() { ResourceFieldRef = limit } }];
    }

    private V1Probe BuildProbe(string path, int periodSeconds, int failures) => new()
    {
        HttpGet = new() { Path = path, Port = StoreNames.Port, Scheme = spec.TlsSecret is null ? "HTTP" : "HTTPS" },
        PeriodSeconds = periodSeconds,
        TimeoutSeconds = 5,
        FailureThreshold = failures,
    };

    private static V1PersistentVolumeClaim BuildClaim(string name, ResourceQuantity size, string? storageClass) => new()
    {
        Metadata = new() { Name = name },
        Spec = new()
        {
            AccessModes = ["ReadWriteOnce"],
            StorageClassName = storageClass,
            Resources = new() { Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = size } },
        },
    };

    // Without a limit, a node would plan with the memory of the whole machine.
    private V1ResourceRequirements BuildResources()
    {
        Dictionary<string, ResourceQuantity> requests = ReadQuantities("requests");
        Dictionary<string, ResourceQuantity> limits = ReadQuantities("limits");
        ResourceQuantity memory = new(DefaultMemoryLimit);
        if (requests.GetValueOrDefault("memory") is { } requested && requested.ToDecimal() > memory.ToDecimal())
        {
            memory = requested;
        }

        limits.TryAdd("memory", memory);
        return new() { Requests = requests, Limits = limits };
    }

    private Dictionary<string, ResourceQuantity> ReadQuantities(string kind) =>
        (settings.Resources?.GetValueOrDefault(kind) ?? []).ToDictionary(
            pair => pair.Key, pair => Quantity.Parse($"spec.resources.{kind}.{pair.Key}", pair.Value.ToString()));

    private static void CheckKeys(string field, Dictionary<string, string>? values)
    {
        const string Prefix = $"{ResourceKind.Group}/";
        if (values?.Keys.FirstOrDefault(key => key.StartsWith(Prefix, StringComparison.Ordinal)) is { } reserved)
        {
            throw ResourceException.Invalid(field, $"The operator controls keys with {Prefix}. Remove {reserved}.");
        }
    }

    private static T? Parse<T>(string field, JsonElement? json)
        where T : class
    {
        try
        {
            return json?.Deserialize<T>(Strict);
        }
        catch (JsonException failure)
        {
            throw ResourceException.Invalid(field + failure.Path?.TrimStart('$'), "The field is unknown, incomplete or of the wrong type.");
        }
    }

    [GeneratedRegex(
        "^(CAIRN|MINIO|RUSTFS)_(VOLUMES|ADDRESS|NODE|(SITE_)?REGION(_NAME)?|CERTS_DIR|TLS_PATH|CLUSTER_.*|ROOT_(USER|PASSWORD)(_FILE)?"
            + "|(API_)?ROOT_ACCESS|MASTER_KEY(_FILE)?|WAL_DIR|AUTO_DRAIN_SECONDS|ERASE_DRIVES|FORGET_STORE)$")]
    private static partial Regex ReservedVariable();
}
