namespace Cairn.Http.Targets;

/// <summary>What a request's address names.</summary>
public enum ResourceLevel
{
    Service,
    Bucket,
    Object,
}
