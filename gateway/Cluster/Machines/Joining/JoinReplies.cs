using System.Net;
using System.Text.Json;
using Gateway.FileSystem;
using Gateway.Replication.Control;
using Gateway.Telemetry.Audit;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Answers the requests on the <see cref="JoinEndpoint"/>, and audits them.</summary>
internal sealed class JoinReplies(Admission admission, AuditTrail audit, ILogger logger)
{
    private const int RefusalsPerMinuteMax = 30;

    private readonly Lock _gate = new();
    private (long Minute, int Count) _refusals;

    public async Task ReplyAsync(HttpContext http)
    {
        var address = http.Connection.RemoteIpAddress!;
        try
        {
            await RouteAsync(http, address, http.RequestAborted);
        }
        catch (OperationException error)
        {
            NoteRefusal(address, error);
            await RefuseAsync(http, error.Code, error.Message);
        }
        catch (Exception error) when (error is ControlPlaneException or StartException)
        {
            await RefuseAsync(http, ErrorCode.Unavailable, $"the cluster cannot admit a machine now: {error.Message}");
        }
        catch (Exception error) when (error is JsonException or BadHttpRequestException)
        {
            await RefuseAsync(http, ErrorCode.Invalid, "the request is invalid: use the same version of nasgate on both machines");
        }
    }

    private static Task RefuseAsync(HttpContext http, ErrorCode code, string detail)
    {
        http.Response.StatusCode = code == ErrorCode.Unavailable ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status403Forbidden;
        return http.Response.WriteAsJsonAsync(new JoinRefusal(code, detail), JoinJson.Default.JoinRefusal);
    }

    private static string Describe(JoinRequest request) =>
        $"join {request.Name}{(request.Witness ? ", witness" : "")}{(request.AcceptsLoss ? ", accepts loss" : "")}";

    private static async Task<JoinRequest> ReadAsync(HttpContext http) =>
        await JsonSerializer.DeserializeAsync(http.Request.Body, JoinJson.Default.JoinRequest, http.RequestAborted)
        ?? throw new JsonException();

    private async Task RouteAsync(HttpContext http, IPAddress address, CancellationToken aborted)
    {
        switch (http.Request.Method, http.Request.Path.Value ?? "")
        {
            case ("GET", JoinEndpoint.AuthorityPath):
                await http.Response.WriteAsync(admission.AuthorityCertificate, aborted);
                break;
            case ("GET", var path) when path.StartsWith(JoinEndpoint.RevokedPath, StringComparison.Ordinal):
                var isRevoked = await admission.IsRevokedAsync(path[JoinEndpoint.RevokedPath.Length..], aborted);
                await http.Response.WriteAsJsonAsync(isRevoked, JoinJson.Default.Boolean, null, aborted);
                break;
            case ("POST", JoinEndpoint.CheckPath):
                var check = await admission.CheckAsync(await ReadAsync(http), address, aborted);
                await http.Response.WriteAsJsonAsync(check, JoinJson.Default.JoinCheck, null, aborted);
                break;
            case ("POST", JoinEndpoint.JoinPath):
                var request = await ReadAsync(http);
                var grant = await admission.AdmitAsync(request, address, aborted);
                Log.Joined(logger, grant.Identity.Name, grant.Identity.Own.Address);
                Audit(address, "ok", Describe(request));
                await http.Response.WriteAsJsonAsync(grant, JoinJson.Default.JoinGrant, null, aborted);
                break;
            case ("POST", JoinEndpoint.MovePath):
                NoteMove(await WriteMoveAsync(http, admission), address);
                break;
            default:
                await RefuseAsync(http, ErrorCode.Unsupported, "unknown request: use the same version of nasgate on both machines");
                break;
        }
    }

    private void NoteMove(string machine, IPAddress address)
    {
        Log.Moved(logger, machine, address.ToString());
        Audit(address, "ok", $"new address of {machine}");
    }

    private void NoteRefusal(IPAddress address, OperationException error)
    {
        // Anyone can cause refusals. They must not displace the rest of the log and the audit trail.
        lock (_gate)
        {
            var minute = admission.Time.GetUtcNow().ToUnixTimeSeconds() / 60;
            _refusals = (minute, _refusals.Minute == minute ? _refusals.Count + 1 : 1);
            if (_refusals.Count > RefusalsPerMinuteMax) return;
        }

        Log.JoinRefused(logger, address.ToString(), error.Message);
        Audit(address, error.Code == ErrorCode.Unauthenticated ? "denied" : "failed", $"join: {error.Message}");
    }

    private void Audit(IPAddress address, string result, string detail) =>
        audit.Note(new Origin("HTTP", null, address.ToString()), "administer", result, detail);

    /// <summary>Answers a <see cref="MoveRequest"/>.</summary>
    /// <returns>The name of the machine.</returns>
    private static async Task<string> WriteMoveAsync(HttpContext http, Admission admission)
    {
        var (address, aborted) = (http.Connection.RemoteIpAddress!, http.RequestAborted);
        var request = await JsonSerializer.DeserializeAsync(http.Request.Body, JoinJson.Default.MoveRequest, aborted)
            ?? throw new JsonException();
        var grant = await admission.Readdressing.GrantAsync(request, address, aborted);
        await http.Response.WriteAsJsonAsync(grant, JoinJson.Default.MoveGrant, null, aborted);
        return grant.Issued.Machine;
    }
}
