using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Documents;
using Cairn.Objects.Multipart;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Store;

/// <summary>The components of a store that its background jobs read and change.</summary>
internal sealed record JobParts(
    DocumentCatalog Documents,
    BucketCatalog Catalog,
    BucketSettingsCatalog Settings,
    BucketWrites Buckets,
    ObjectWrites Writes,
    ObjectKeys Keys,
    UploadCatalog Uploads,
    UploadAbort Abort);
