namespace Cairn.Http.Errors;

/// <summary>An S3 error as a client sees it: code, HTTP status and text.</summary>
/// <remarks>
/// Purpose: the only place that knows codes and statuses. Texts imitate AWS's because some clients match on them.
/// Invariants: immutable; the table rows are shared, <see cref="Because"/> and <see cref="With"/> copy.
/// </remarks>
/// <param name="Code">S3's name of the error.</param>
/// <param name="Status">HTTP status.</param>
/// <param name="Message">For people.</param>
public sealed record S3Error(string Code, int Status, string Message)
{
    /// <summary>Further elements of the error document, in order.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Details { get; private init; } = [];

    /// <summary>Headers that go with the error.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; private init; } = [];

    /// <summary>The same error with a text that says more.</summary>
    public S3Error Because(string message) => this with { Message = message };

    /// <summary>The same error with one more element; one that it has already stays as it is.</summary>
    public S3Error With(string element, string? text) =>
        text is null || Has(element) ? this : this with { Details = [.. Details, new(element, text)] };

    public bool Has(string element) => Find(element) is not null;

    /// <summary>The text of an element; null when it has none.</summary>
    public string? Find(string element) => Details.FirstOrDefault(detail => detail.Key == element).Value;

    /// <summary>The same error with one more response header.</summary>
    public S3Error WithHeader(string name, string? value) =>
        value is null ? this : this with { Headers = [.. Headers, new(name, value)] };

    // Authentication and authorisation.
    public static readonly S3Error AccessDenied = new("AccessDenied", 403, "Access Denied");

    /// <summary>A browser's page of another origin has no rule that lets it in.</summary>
    public static readonly S3Error AccessForbidden = new("AccessForbidden", 403, "Access Forbidden");

    public static readonly S3Error AuthorizationHeaderMalformed = new(
        "AuthorizationHeaderMalformed", 400, "The authorization header that you provided is not valid.");

    public static readonly S3Error AuthorizationQueryParametersError = new(
        "AuthorizationQueryParametersError",
        400,
        "The authorization query parameters that you provided are not valid.");

    public static readonly S3Error ExpiredToken = new("ExpiredToken", 400, "The provided token has expired.");

    public static readonly S3Error InvalidAccessKeyId = new(
        "InvalidAccessKeyId", 403, "The AWS Access Key Id you provided does not exist in our records.");

    public static readonly S3Error InvalidToken = new(
        "InvalidToken", 400, "The provided token is malformed or otherwise invalid.");

    public static readonly S3Error RequestTimeTooSkewed = new(
        "RequestTimeTooSkewed", 403, "The difference between the request time and the current time is too large.");

    public static readonly S3Error SignatureDoesNotMatch = new(
        "SignatureDoesNotMatch",
        403,
        "The request signature we calculated does not match the signature you provided. "
        + "Check your key and signing method.");

    public static readonly S3Error XAmzContentSha256Mismatch = new(
        "XAmzContentSHA256Mismatch",
        400,
        "The provided 'x-amz-content-sha256' header does not match what was computed.");

    // Requests that cannot be understood.
    public static readonly S3Error BadRequest = new("BadRequest", 400, "Bad Request");

    public static readonly S3Error InvalidArgument = new("InvalidArgument", 400, "Invalid Argument");

    public static readonly S3Error InvalidPolicyDocument = new(
        "InvalidPolicyDocument", 400, "The content of the form does not meet the conditions specified in the policy document.");

    public static readonly S3Error InvalidRequest = new("InvalidRequest", 400, "Invalid Request");

    public static readonly S3Error InvalidUri = new("InvalidURI", 400, "Couldn't parse the specified URI.");

    public static readonly S3Error KeyTooLong = new("KeyTooLongError", 400, "Your key is too long");

    public static readonly S3Error MalformedPolicy = new(
        "MalformedPolicy", 400, "This policy contains invalid Json");

    public static readonly S3Error MalformedPostRequest = new(
        "MalformedPOSTRequest", 400, "The body of your POST request is not well-formed multipart/form-data.");

    public static readonly S3Error MalformedXml = new(
        "MalformedXML",
        400,
        "The XML you provided was not well-formed or did not validate against our published schema");

    public static readonly S3Error MaxMessageLengthExceeded = new(
        "MaxMessageLengthExceeded", 400, "Your request was too big.");

    public static readonly S3Error MaxPostPreDataLengthExceeded = new(
        "MaxPostPreDataLengthExceeded",
        400,
        "Your POST request fields preceding the upload file were too large.");

    public static readonly S3Error MetadataTooLarge = new(
        "MetadataTooLarge", 400, "Your metadata headers exceed the maximum allowed metadata size");

    public static readonly S3Error MethodNotAllowed = new(
        "MethodNotAllowed", 405, "The specified method is not allowed against this resource.");

    public static readonly S3Error MissingRequestBody = new(
        "MissingRequestBodyError", 400, "Request body is empty.");

    public static readonly S3Error NotImplemented = new(
        "NotImplemented", 501, "A header or query you provided requests functionality that is not implemented.");

    // Bodies.
    public static readonly S3Error BadDigest = new(
        "BadDigest",
        400,
        "The Content-MD5 or checksum value that you specified did not match what the server received.");

    public static readonly S3Error EntityTooLarge = new(
        "EntityTooLarge", 400, "Your proposed upload exceeds the maximum allowed object size.");

    public static readonly S3Error EntityTooSmall = new(
        "EntityTooSmall", 400, "Your proposed upload is smaller than the minimum allowed object size.");

    public static readonly S3Error IncompleteBody = new(
        "IncompleteBody",
        400,
        "You did not provide the number of bytes specified by the Content-Length HTTP header.");

    /// <summary>Broken aws-chunked framing, which S3 does not tell from a body that was cut off.</summary>
    public static readonly S3Error InvalidFraming = new(
        "IncompleteBody", 400, "The request body terminated unexpectedly");

    public static readonly S3Error InvalidDigest = new(
        "InvalidDigest", 400, "The Content-MD5 or checksum value that you specified is not valid.");

    public static readonly S3Error MalformedTrailer = new(
        "MalformedTrailerError",
        400,
        "The request contained trailing data that was not well-formed or did not conform.");

    public static readonly S3Error MissingContentLength = new(
        "MissingContentLength", 411, "You must provide the Content-Length HTTP header.");

    public static readonly S3Error RequestTimeout = new(
        "RequestTimeout",
        400,
        "Your socket connection to the server was not read from or written to within the timeout period.");

    // Buckets.
    public static readonly S3Error AccessControlListNotSupported = new(
        "AccessControlListNotSupported", 400, "The bucket does not allow ACLs");

    public static readonly S3Error BucketAlreadyExists = new(
        "BucketAlreadyExists",
        409,
        "The requested bucket name is not available. The bucket namespace is shared by all users of the system. Please select a "
            + "different name and try again.");

    public static readonly S3Error BucketAlreadyOwnedByYou = new(
        "BucketAlreadyOwnedByYou",
        409,
        "Your previous request to create the named bucket succeeded and you already own it.");

    public static readonly S3Error BucketNotEmpty = new(
        "BucketNotEmpty", 409, "The bucket you tried to delete is not empty");

    public static readonly S3Error IllegalVersioningConfiguration = new(
        "IllegalVersioningConfigurationException",
        400,
        "The Versioning element must be specified and must be Enabled or Suspended.");

    public static readonly S3Error InvalidBucketAclWithObjectOwnership = new(
        "InvalidBucketAclWithObjectOwnership",
        400,
        "Bucket cannot have ACLs set with ObjectOwnership's BucketOwnerEnforced setting");

    /// <summary>Object lock needs versioning.</summary>
    public static readonly S3Error InvalidBucketState = new(
        "InvalidBucketState",
        409,
        "An Object Lock configuration is present on this bucket, so the versioning state cannot be changed.");

    public static readonly S3Error InvalidBucketName = new(
        "InvalidBucketName",
        400,
        "The specified bucket is not valid. A name has 3 to 63 lowercase letters, digits, periods and hyphens, "
            + "and begins and ends with a letter or digit.");

    public static readonly S3Error InvalidBucketOwner = new(
        "InvalidBucketOwnerAWSAccountID",
        400,
        "The value of the expected bucket owner parameter must be an AWS Account ID of 12 digits.");

    public static readonly S3Error InvalidLocationConstraint = new(
        "InvalidLocationConstraint", 400, "The specified location-constraint is not valid");

    public static readonly S3Error NoSuchBucket = new("NoSuchBucket", 404, "The specified bucket does not exist");

    public static readonly S3Error NoSuchBucketPolicy = new(
        "NoSuchBucketPolicy", 404, "The bucket policy does not exist");

    public static readonly S3Error NoSuchLifecycleConfiguration = new(
        "NoSuchLifecycleConfiguration", 404, "The lifecycle configuration does not exist");

    public static readonly S3Error NoSuchReplicationConfiguration = new(
        "ReplicationConfigurationNotFoundError", 404, "The replication configuration was not found");

    public static readonly S3Error NoSuchCorsConfiguration = new(
        "NoSuchCORSConfiguration", 404, "The CORS configuration does not exist");

    public static readonly S3Error NoSuchEncryptionConfiguration = new(
        "ServerSideEncryptionConfigurationNotFoundError", 404, "The server side encryption configuration was not found");

    /// <summary>AWS's name for a master key that is not there.</summary>
    public static readonly S3Error KmsKeyNotFound = new(
        "KMS.NotFoundException",
        400,
        "This node has no master key with the requested name. Name a key that 'cairn admin encryption status' "
        + "lists, or add the output of 'cairn admin encryption create-key NAME' to every node's master key file. "
        + "To accept any key ARN of AWS, start the nodes with --aws-labels on.");

    public static readonly S3Error NoSuchPublicAccessBlock = new(
        "NoSuchPublicAccessBlockConfiguration", 404, "The public access block configuration was not found");

    /// <summary>A version was to be locked, or its lock asked for, where none can be locked.</summary>
    public static readonly S3Error NoBucketLock = InvalidRequest.Because("Bucket is missing Object Lock Configuration");

    public static readonly S3Error ObjectLockConfigurationNotFound = new(
        "ObjectLockConfigurationNotFoundError", 404, "Object Lock configuration does not exist for this bucket");

    public static readonly S3Error OwnershipControlsNotFound = new(
        "OwnershipControlsNotFoundError", 404, "The bucket ownership controls were not found");

    public static readonly S3Error UnresolvableGrantByEmailAddress = new(
        "UnresolvableGrantByEmailAddress",
        400,
        "The email address you provided does not match any account on record. Specify accounts by their canonical ID.");

    public static readonly S3Error MetadataConfigurationNotFound = new(
        "MetadataConfigurationNotFound", 404, "The bucket has no metadata configuration.");

    public static readonly S3Error MetadataConfigurationAlreadyExists = new(
        "MetadataConfigurationAlreadyExists", 409, "The bucket already has a metadata configuration. Update or delete it.");

    public static readonly S3Error NoSuchTagSet = new("NoSuchTagSet", 404, "The TagSet does not exist");

    // Objects and uploads.
    public static readonly S3Error ConditionalRequestConflict = new(
        "ConditionalRequestConflict",
        409,
        "The conditional request cannot succeed due to a conflicting operation against this resource.");

    public static readonly S3Error InvalidPart = new(
        "InvalidPart",
        400,
        "One or more of the specified parts could not be found. The part may not have been uploaded, or the specified "
        + "entity tag may not match the part's entity tag.");

    public static readonly S3Error InvalidPartNumber = new(
        "InvalidPartNumber", 416, "The requested partnumber is not satisfiable");

    public static readonly S3Error InvalidPartOrder = new(
        "InvalidPartOrder",
        400,
        "The list of parts was not in ascending order. Parts must be ordered by part number.");

    public static readonly S3Error InvalidRange = new(
        "InvalidRange", 416, "The requested range is not satisfiable");

    public static readonly S3Error InvalidRedirectLocation = new(
        "InvalidRedirectLocation",
        400,
        "The website redirect location must have a prefix of 'http://' or 'https://' or '/'.");

    public static readonly S3Error InvalidStorageClass = new(
        "InvalidStorageClass", 400, "The storage class you specified is not valid");

    public static readonly S3Error InvalidTag = new("InvalidTag", 400, "The tag provided was not a valid tag.");

    public static readonly S3Error NoSuchKey = new("NoSuchKey", 404, "The specified key does not exist.");

    public static readonly S3Error NoSuchObjectLock = new(
        "NoSuchObjectLockConfiguration", 404, "The specified object does not have a ObjectLock configuration");

    public static readonly S3Error ObjectLocked =
        AccessDenied.Because("Access Denied because object protected by object lock.");

    public static readonly S3Error NoSuchUpload = new(
        "NoSuchUpload",
        404,
        "The specified upload does not exist. The upload ID may be invalid, or the upload may have been aborted or "
        + "completed.");

    public static readonly S3Error NoSuchVersion = new(
        "NoSuchVersion", 404, "The specified version does not exist.");

    public static readonly S3Error NoSuchWebsiteConfiguration = new(
        "NoSuchWebsiteConfiguration", 404, "The specified bucket does not have a website configuration");

    public static readonly S3Error NotModified = new("NotModified", 304, "Not Modified");

    public static readonly S3Error PreconditionFailed = new(
        "PreconditionFailed", 412, "At least one of the pre-conditions you specified did not hold");

    /// <summary>No client sees it: the audit log says that the client did not wait for its answer.</summary>
    public static readonly S3Error ClientDisconnected = new("ClientDisconnected", 499, "The client disconnected.");

    // The store's own state.
    public static readonly S3Error OutcomeUnknown = new(
        "ServiceUnavailable",
        503,
        "Too few drives confirmed the write. It may or may not have taken effect; check with a read before you retry.");

    public static readonly S3Error InternalError = new(
        "InternalError", 500, "We encountered an internal error. Please try again.");

    public static readonly S3Error OperationAborted = new(
        "OperationAborted",
        409,
        "A conflicting conditional operation is currently in progress against this resource. Try again.");

    public static readonly S3Error ServiceUnavailable = new(
        "ServiceUnavailable", 503, "Service is unable to handle request.");

    public static readonly S3Error SlowDown = new("SlowDown", 503, "Please reduce your request rate.");

    /// <summary>The memory budget stayed used up while the request waited. Nothing happened.</summary>
    public static readonly S3Error NoMemory = SlowDown
        .Because("Please reduce your request rate. The node does not have enough free memory for another request.")
        .WithHeader("Retry-After", "1");

    public static readonly S3Error NoDescriptors = NoMemory
        .Because("Please reduce your request rate. The node's limit on open files does not allow another transfer.");

    public static readonly S3Error NoConnections = NoMemory
        .Because("Please reduce your request rate. The node is at its limit of connections.");

    /// <summary>An allocation failed in the middle of the request.</summary>
    public static readonly S3Error OutOfMemory = NoMemory
        .Because("Please reduce your request rate. The node ran out of memory; a write may or may not have taken effect.");

    public static readonly S3Error StorageFull = new(
        "XMinioStorageFull",
        507,
        "Storage backend has reached its minimum free drive threshold. Please delete a few objects to proceed. "
            + "The drives have run out of free space or of inodes. If deletes fail too, remove other files from their file systems.");

    /// <summary>S3 has no quotas. Clients know MinIO's code, and some compare its message.</summary>
    public static readonly S3Error QuotaExceeded = new("XMinioAdminBucketQuotaExceeded", 400, "Bucket quota exceeded");
}
