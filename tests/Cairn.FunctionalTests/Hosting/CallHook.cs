using System.Reflection;

namespace Cairn.FunctionalTests.Hosting;

/// <summary>Wraps a bucket, and runs an action just before one call of a method with a key that has a prefix.</summary>
public class CallHook : DispatchProxy
{
    private object _bucket = null!;
    private string _method = "";
    private string _prefix = "";
    private Func<Task> _action = null!;
    private int _remaining;

    public static T Wrap<T>(T bucket, string prefix, Func<Task> action, string method = "PutAsync", int call = 1)
        where T : class
    {
        T wrapped = Create<T, CallHook>();
        CallHook hook = (CallHook)(object)wrapped;
        (hook._bucket, hook._method, hook._prefix, hook._action, hook._remaining) = (bucket, method, prefix, action, call);
        return wrapped;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name == _method && args is [string key, ..] && key.StartsWith(_prefix, StringComparison.Ordinal)
            && Interlocked.Decrement(ref _remaining) == 0)
        {
            Task.Run(_action).GetAwaiter().GetResult();
        }

        return targetMethod.Invoke(_bucket, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
