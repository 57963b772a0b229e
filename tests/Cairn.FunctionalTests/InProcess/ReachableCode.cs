using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Cairn.FunctionalTests.InProcess;

/// <summary>Finds the methods of the package's assemblies that one of these assemblies can reach.</summary>
/// <remarks>
/// An instance method of a class counts only if the class is constructed somewhere, and then all its virtual methods count.
/// Calls through reflection are not followed.
/// See: Bacon and Sweeney, "Fast Static Analysis of C++ Virtual Function Calls", 1996, which also omits virtual methods without a caller.
/// </remarks>
internal sealed partial class ReachableCode : IDisposable
{
    private readonly DefaultAssemblyResolver _assemblies = new();
    private readonly HashSet<string> _bundled = [.. PackageContext.BundledAssemblies];
    private readonly Dictionary<MethodDefinition, MethodDefinition?> _callers = [];
    private readonly HashSet<TypeDefinition> _constructed = [];
    private readonly HashSet<MethodDefinition> _reached = [];

    public ReachableCode(string assembly)
    {
        _assemblies.AddSearchDirectory(AppContext.BaseDirectory);
        Add(_assemblies.Resolve(new AssemblyNameReference(assembly, null)).MainModule.GetTypes().SelectMany(type => type.Methods), null);
        while (_callers.Keys.Where(method => !_reached.Contains(method) && CanRun(method)).ToArray() is { Length: > 0 } next)
        {
            Array.ForEach(next, Visit);
        }
    }

    public bool Reaches(string type) => _reached.Any(method => method.DeclaringType.FullName == type);

    /// <summary>Lists the methods that are native, use Unix features or change the process, each with a chain of its callers.</summary>
    public IEnumerable<(string Type, string Path)> FindUnportable() =>
        from method in _reached
        where method.IsPInvokeImpl || OperandsOf(method).Any(used => used is string or MethodReference && Unportable().IsMatch($"{used}"))
        select (method.DeclaringType.Name, Describe(method));

    public void Dispose() => _assemblies.Dispose();

    private static IEnumerable<object> OperandsOf(MethodDefinition method) =>
        method.Body?.Instructions.Select(instruction => instruction.Operand) ?? [];

    private bool CanRun(MethodDefinition method) => method.IsStatic || method.IsConstructor
        || method.DeclaringType.IsValueType || method.DeclaringType.IsInterface || _constructed.Contains(method.DeclaringType);

    private void Visit(MethodDefinition method)
    {
        _reached.Add(method);
        if (method is { IsConstructor: true, IsStatic: false })
        {
            _constructed.Add(method.DeclaringType);
        }

        foreach (MemberReference used in OperandsOf(method).OfType<MemberReference>())
        {
            TypeReference type = used as TypeReference ?? used.DeclaringType;
            if (type.Scope is { } scope && _bundled.Contains(scope.Name.Replace(".dll", "", StringComparison.Ordinal)))
            {
                // This includes the state machines of asynchronous methods.
                Add(type.Resolve()?.Methods.Where(other => other.IsVirtual || other.Name == ".cctor") ?? [], method);
                Add((used as MethodReference)?.Resolve() is { } called ? [called] : [], method);
            }
        }
    }

    private void Add(IEnumerable<MethodDefinition> methods, MethodDefinition? caller)
    {
        foreach (MethodDefinition method in methods)
        {
            _callers.TryAdd(method, caller);
        }
    }

    private string Describe(MethodDefinition method) =>
        $"{method.DeclaringType.Name}.{method.Name}" + (_callers[method] is { } caller ? $" <- {Describe(caller)}" : "");

    [GeneratedRegex(@"^/(proc|sys|dev|etc)/|NativeLibrary::|PosixSignal|UnixFileMode|UnixDomainSocket|RawSocketOption|Process::Start"
        + @"|ThreadPool::Set|Threading\.Thread::\.ctor|SetEnvironmentVariable|AppContext::SetData|set_DefaultThreadCurrent")]
    private static partial Regex Unportable();
}
