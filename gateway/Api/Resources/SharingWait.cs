using Gateway.Settings;

namespace Gateway.Api.Resources;

/// <summary>Gateways follow the shares and exports of the control plane a moment after they were written.</summary>
internal static class SharingWait
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until this gateway serves a change.</summary>
    public static async Task UntilAsync(ApiCall call, Func<GatewayOptions, bool> isServed)
    {
        var time = call.Gateway.Time;
        for (var began = time.GetTimestamp(); !isServed(call.Gateway.Options); await Task.Delay(LookAgain, time, call.Aborted))
        {
            if (time.GetElapsedTime(began) > WaitMax)
                throw new OperationException(ErrorCode.Unavailable, "the change is recorded, but not in effect yet", "see the log");
        }
    }
}
