var builder = DistributedApplication.CreateBuilder(args);

var s3 = builder.AddCairn("s3").AddBucket("photos");

builder.AddDotnetProject("web", "../Photos.Web")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/")
    .WithReference(s3)
    .WaitFor(s3);

builder.Build().Run();
