using System.Diagnostics;
using System.Net;
using Gateway.Smb.Authentication;
using Gateway.Tests.Smb.Authentication;

namespace Gateway.Bench.Micro;

/// <summary>Measures whether the time of a refused logon reveals that the user exists.</summary>
public sealed class LogonCost : LogonFixture
{
    private const int Rounds = 2000;

    [Test]
    public async Task Time_of_an_unknown_user_and_of_a_wrong_password()
    {
        var known = new double[Rounds];
        var unknown = new double[Rounds];
        for (var round = -Rounds; round < Rounds; round++)
        {
            // In turns, each from an address of its own, so that neither warms up for the other nor is slowed down.
            var ofKnown = await TimeAsync(Attempt("alice", "wrong"), Address((2 * round) & 0xFFFFFF));
            var ofUnknown = await TimeAsync(Attempt("nobody", "wrong"), Address(((2 * round) + 1) & 0xFFFFFF));
            if (round < 0) continue;
            (known[round], unknown[round]) = (ofKnown, ofUnknown);
        }

        foreach (var (name, times) in new[] { ("wrong password", known), ("unknown user", unknown) })
        {
            Array.Sort(times);
            TestContext.Out.WriteLine(
                $"{name}: median {times[Rounds / 2]:N1} us, quartiles {times[Rounds / 4]:N1} and {times[3 * Rounds / 4]:N1} us");
        }
    }

    private async Task<double> TimeAsync(LogonAttempt attempt, IPAddress client)
    {
        var began = Stopwatch.GetTimestamp();
        await Authenticator.Ntlm.LogOnAsync(attempt, client, default);
        return Stopwatch.GetElapsedTime(began).TotalMicroseconds;
    }
}
