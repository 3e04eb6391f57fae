using Gateway.Administration.Operations.Machines;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Tokens with which machines join the cluster.</summary>
internal static class InvitationRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET invitations", Role.Administrator, "invite", "List the open invitations, without their tokens")
            .Answers(call => call.Operations.Invitations.ListAsync(call.Aborted)),
        new Route(
                "POST invitations", Role.Administrator, "invite",
                "Invite machines. The token is returned only once. After the first invitation the gateway restarts as a cluster member")
            .Answers<NewInvitation, Invitation>(AddAsync),
        new Route("DELETE invitations", Role.Administrator, "invite", "Cancel all invitations")
            .Does(call => call.Operations.Invitations.CancelAsync(call.Aborted)),
    ];

    private static async Task<Invitation> AddAsync(ApiCall call, NewInvitation wanted)
    {
        call.Subject = $"machines: {wanted.Machines}";
        var invitations = call.Operations.Invitations;
        var invitation = await invitations.AddAsync(wanted, call.Aborted);
        call.Http.Response.OnCompleted(() =>
        {
            invitations.Complete();
            return Task.CompletedTask;
        });
        return invitation;
    }
}
