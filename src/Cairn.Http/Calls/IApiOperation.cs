namespace Cairn.Http.Calls;

/// <summary>A row in the operation table of a protocol: S3, the token service or an admin API.</summary>
public interface IApiOperation
{
    string Name { get; }

    /// <summary>The audit log also records the method, path and parameters of an admin operation.</summary>
    bool IsAdministration => false;

    /// <summary>An authorized request is never refused because of a rate limit.</summary>
    bool IsExemptFromLimits => false;
}
