using System.Net;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Cli;

/// <summary>Four users, who try over SMB what commands have set: ann and bob in sales, carl in auditors, and dora in no group.</summary>
public abstract class OfficeFixture : CommandFixture
{
    protected const string SalesOnly = "ann write, bob write, carl none, dora none";

    private IPEndPoint Server => new(IPAddress.Loopback, Options.Smb.Port!.Value);

    [OneTimeSetUp]
    public async Task AddPeople()
    {
        await RunAsync("group add sales --gid 200");
        await RunAsync("group add auditors --gid 201");
        foreach (var (name, groups) in new (string, int[])[] { ("ann", [200]), ("bob", [200]), ("carl", [201]), ("dora", []) })
            await AskAsync("POST users", new { name, password = Password, groups });
    }

    protected SmbSession Open(string user, string share)
    {
        if (user != "guest") return SmbSession.Open(Server, user, Password, share, new() { ReplyMax = Patience });

        var session = new SmbSession(Server, new() { ReplyMax = Patience });
        try
        {
            session.Negotiate();
            session.LogOn(user, "").Require(NtStatus.Success);
            session.Connect(share).Require(NtStatus.Success);
            return session;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    protected string Try(string share, string path, params string[] users) =>
        string.Join(", ", (users.Length > 0 ? users : ["ann", "bob", "carl", "dora"]).Select(user => $"{user} {AccessOf(user, share, path)}"));

    /// <param name="paths">One that ends in a slash is a directory.</param>
    protected async Task PutAsync(params string[] paths)
    {
        foreach (var path in paths)
            await (path.EndsWith('/') ? AskAsync($"POST volumes/files/directories?path={path}") : AskAsync($"PUT volumes/files/content?path={path}", new StringContent("x")));
    }

    private string AccessOf(string user, string share, string path)
    {
        var access = "none";
        try
        {
            using var session = Open(user, share);
            session.ReadAll(path, 1);
            access = "read";
            session.WriteAll(path, "x"u8);
            return "write";
        }
        catch (SmbStatusException)
        {
            return access;
        }
    }
}
