namespace Cairn.TestRunner;

/// <summary>Marks a test class that takes minutes, for <see cref="LongClassesFirst"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class StartFirstAttribute : Attribute;
