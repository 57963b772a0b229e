using System.Reflection;

namespace Cairn.FunctionalTests.Hosting;

/// <summary>Wraps a bucket, and runs an action just before the first call of a method with a key that has a prefix.</summary>
public class CallHook : DispatchProxy
{
    private object _bucket = null!;
    private string _method = "";
    private string _prefix = "";
    private Func<Task>? _action;

    public static T Wrap<T>(T bucket, string prefix, Func<Task> action, string method = "PutAsync")
        where T : class
    {
        T wrapped = Create<T, CallHook>();
        CallHook hook = (CallHook)(object)wrapped;
        (hook._bucket, hook._method, hook._prefix, hook._action) = (bucket, method, prefix, action);
        return wrapped;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name == _method && args is [string key, ..] && key.StartsWith(_prefix, StringComparison.Ordinal)
            && Interlocked.Exchange(ref _action, null) is { } action)
        {
            Task.Run(action).GetAwaiter().GetResult();
        }

        return targetMethod.Invoke(_bucket, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
