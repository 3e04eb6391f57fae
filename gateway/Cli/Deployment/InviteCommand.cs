using System.CommandLine;
using Gateway.Administration.Operations.Machines;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>invite</c>.</summary>
internal sealed class InviteCommand(Verbs verbs)
{
    private static readonly TimeSpan RestartMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Option<int?> _machines = Verbs.Option<int?>("--machines", "how many machines may use the token [default: 2]", "COUNT");
    private readonly Option<bool> _cancel = Verbs.Option<bool>("--cancel", "cancel all open invitations instead");

    private readonly Option<string?> _name = Verbs.Option<string?>(
        "--name", "at the first invitation: this machine's name in the cluster [default: its host name]", "NAME");

    private readonly Option<string?> _address = Verbs.Option<string?>(
        "--address", "at the first invitation: this machine's fixed IP address, if it has several", "ADDRESS");

    private readonly Option<int?> _port = Verbs.Option<int?>(
        "--port",
        $"at the first invitation: the first of {MachinePorts.Count} TCP ports for the other machines [default: {MachinePorts.UsualFirst}]",
        "PORT");

    public Command Invite() => verbs.Make(
        "invite", "Print the command with which other machines join this one",
        [_machines, _name, _address, _port, _cancel, verbs.Json], run => run.Get(_cancel) ? CancelAsync(run) : InviteAsync(run));

    private static async Task CancelAsync(Invocation run)
    {
        await run.SendAsync($"DELETE invitations");
        run.Report(new { Done = true }, "cancelled all invitations");
    }

    // After the first invitation the gateway restarts as a member. The token is of no use before that, or if that fails.
    private static async Task WaitForMemberAsync(Invocation run)
    {
        var time = TimeProvider.System;
        var began = time.GetTimestamp();
        while (!await AcceptsMachinesAsync(run))
        {
            if (time.GetElapsedTime(began) > RestartMax)
            {
                throw new OperationException(
                    ErrorCode.Unavailable, "the gateway has not restarted as a cluster member: see its log, then run nasgate invite again");
            }

            await Task.Delay(PollInterval, time, run.Stop);
        }
    }

    private static async Task<bool> AcceptsMachinesAsync(Invocation run)
    {
        try
        {
            var list = await run.AskAsync<InvitationList>($"GET invitations");
            return list.AcceptsMachines;
        }
        catch (Exception error) when (Failure.IsOfCall(error) || error is IOException)
        {
            // Its ports close and open again.
            return false;
        }
    }

    private async Task InviteAsync(Invocation run)
    {
        var wanted = new NewInvitation(run.Get(_machines) ?? 2, run.Get(_name), run.Get(_address), run.Get(_port));
        var invitation = await run.AskAsync<Invitation>($"POST invitations", wanted);
        await WaitForMemberAsync(run);
        run.Report(
            invitation,
            $"Run this within an hour on {(invitation.Machines == 1 ? "the new machine" : $"up to {invitation.Machines} new machines")}:",
            "",
            $"  {invitation.Command}",
            "",
            "Add --witness on a small machine that should only vote. Keep the token secret: it gives access to all files.");
    }
}
