using System.Collections.Concurrent;
using System.Diagnostics;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal.ExecutionHooks;

namespace Gateway.Assertions;

/// <summary>Ends the run, and names the test, when a test or the set-up or tear-down of a fixture takes too long.</summary>
/// <remarks>
/// .NET cannot stop one thread, so the process ends. <c>NASGATE_TEST_SECONDS_MAX</c> replaces the limit. There is none under a debugger,
/// and none for explicit tests.
/// </remarks>
/// <param name="seconds">The limit.</param>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class HangLimitAttribute(int seconds) : ExecutionHookAttribute, ITestAction
{
    /// <summary>For what <c>./test</c> runs. With the end of the process it is less than three minutes.</summary>
    public const int Short = 170;

    /// <summary>For the long parts. Less than the limit of a whole suite, which names no test.</summary>
    public const int Long = 1400;

    private static readonly ConcurrentDictionary<string, (Timer Timer, TimeSpan Limit)> Running = new();

    public int Seconds { get; } = int.TryParse(Environment.GetEnvironmentVariable("NASGATE_TEST_SECONDS_MAX"), out var given) ? given : seconds;

    public ActionTargets Targets => ActionTargets.Test;

    /// <summary>Whether a limit runs for the test or fixture with this id.</summary>
    public static bool Watches(string id) => Running.ContainsKey(id);

    /// <summary>Restarts the limit of the current test. For one with a fixed number of steps, which are slow on busy cores.</summary>
    public static void NoteProgress()
    {
        if (Running.TryGetValue(TestContext.CurrentContext.Test.ID, out var watch)) watch.Timer.Change(watch.Limit, Timeout.InfiniteTimeSpan);
    }

    public void BeforeTest(ITest test)
    {
        if (test.RunState != RunState.Explicit && test.Parent?.RunState != RunState.Explicit) Begin(test.Id, test.FullName);
    }

    public void AfterTest(ITest test) => End(test.Id);

    public override void BeforeEverySetUpHook(HookData hookData) => BeginFixture(hookData);

    public override void AfterEverySetUpHook(HookData hookData) => EndFixture(hookData);

    public override void BeforeEveryTearDownHook(HookData hookData) => BeginFixture(hookData);

    public override void AfterEveryTearDownHook(HookData hookData) => EndFixture(hookData);

    private static void End(string id)
    {
        if (Running.TryRemove(id, out var watch)) watch.Timer.Dispose();
    }

    private static void EndFixture(HookData hook) => End($"{hook.Context.Test.ID} fixture");

    private void BeginFixture(HookData hook) => Begin($"{hook.Context.Test.ID} fixture", $"{hook.Context.Test.FullName}, in {hook.HookedMethod?.Name},");

    private void Begin(string id, string name)
    {
        End(id);
        var limit = TimeSpan.FromSeconds(Seconds);
        Running[id] = (new Timer(_ => Fail(name), null, limit, Timeout.InfiniteTimeSpan), limit);
    }

    private void Fail(string name)
    {
        if (!Debugger.IsAttached) Environment.FailFast($"hung: {name} has not ended in {Seconds} s");
    }
}
