namespace Cairn.Http.Calls;

/// <summary>Where a request carries its signature.</summary>
public enum SignatureMechanism
{
    /// <summary>It has none.</summary>
    None = 0,
    HeaderV4,
    QueryV4,
    HeaderV2,
    QueryV2,

    /// <summary>Fields of an upload form, which cover its policy.</summary>
    FormV4,

    /// <summary>The same by version 2.</summary>
    FormV2,

    /// <summary>The cookie of a browser that is signed in to the web console.</summary>
    Cookie,

    /// <summary>The secret key itself. Only the ports of the tables accept it.</summary>
    Secret,
}
