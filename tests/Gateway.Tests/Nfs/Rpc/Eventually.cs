namespace Gateway.Tests.Nfs.Rpc;

/// <summary>Waits for a condition that another thread must fulfil. Fails if it does not come true.</summary>
internal static class Eventually
{
    public static Task HoldsAsync(Func<bool> condition) => HoldsAsync(() => Task.FromResult(condition()));

    public static async Task HoldsAsync(Func<Task<bool>> condition, Func<string>? describe = null)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!await condition())
        {
            Assert.That(patience.IsCancellationRequested, Is.False, () => $"the condition never held; {describe?.Invoke()}");
            await Task.Delay(5);
        }
    }
}
