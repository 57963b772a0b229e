using Amazon.S3;
using Amazon.S3.Model;

const string Bucket = "photos";

var builder = WebApplication.CreateBuilder(args);

// The client takes its endpoint, region and credentials from the variables that the AppHost sets.
builder.Services.AddSingleton<IAmazonS3>(_ => new AmazonS3Client());

var app = builder.Build();

app.MapGet("/", () => "PUT a photo to /photos/NAME. Then GET /photos/NAME or /photos/NAME/link.");

app.MapPut("/photos/{name}", async (string name, Stream body, IAmazonS3 s3, CancellationToken cancellationToken) =>
{
    // The SDK can retry an upload only from a seekable stream. Kestrel limits the body to 30 MB.
    using MemoryStream photo = new();
    await body.CopyToAsync(photo, cancellationToken);
    await s3.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = name, InputStream = photo }, cancellationToken);
    return Results.NoContent();
});

app.MapGet("/photos/{name}", async (string name, IAmazonS3 s3, CancellationToken cancellationToken) =>
{
    try
    {
        GetObjectResponse photo = await s3.GetObjectAsync(Bucket, name, cancellationToken);
        return Results.Stream(photo.ResponseStream);
    }
    catch (NoSuchKeyException)
    {
        return Results.NotFound();
    }
});

app.MapGet("/photos/{name}/link", (string name, IAmazonS3 s3) => s3.GetPreSignedURLAsync(new GetPreSignedUrlRequest
{
    BucketName = Bucket,
    Key = name,
    Expires = DateTime.UtcNow.AddHours(1),
    Protocol = s3.Config.ServiceURL?.StartsWith("http:", StringComparison.Ordinal) == true ? Protocol.HTTP : Protocol.HTTPS,
}));

app.Run();
