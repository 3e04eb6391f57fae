using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Answers a <see cref="MoveRequest"/>. <see cref="JoinReplies"/> turns the exceptions into refusals.</summary>
internal static class MoveReply
{
    /// <returns>The name of the machine.</returns>
    public static async Task<string> WriteAsync(HttpContext http, Admission admission)
    {
        var (address, aborted) = (http.Connection.RemoteIpAddress!, http.RequestAborted);
        var request = await JsonSerializer.DeserializeAsync(http.Request.Body, JoinJson.Default.MoveRequest, aborted)
            ?? throw new JsonException();
        var grant = await admission.Readdressing.GrantAsync(request, address, aborted);
        await http.Response.WriteAsJsonAsync(grant, JoinJson.Default.MoveGrant, null, aborted);
        return grant.Issued.Machine;
    }
}
