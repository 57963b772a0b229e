namespace Cairn.SystemTests.Chaos;

/// <summary>The cluster broke a promise, such as the order of writes or a claim of its verdict.</summary>
internal sealed class ChaosViolationException(string message) : Exception(message);
