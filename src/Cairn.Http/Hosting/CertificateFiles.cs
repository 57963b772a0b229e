namespace Cairn.Http.Hosting;

/// <summary>A certificate chain and its private key, both in PEM.</summary>
public sealed record CertificateFiles(string ChainPath, string KeyPath);
