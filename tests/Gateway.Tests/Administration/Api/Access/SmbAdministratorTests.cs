using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Administration.Api.Access;

/// <summary>The role administrator over SMB. Ann has closed a folder, in which is a file that admits everybody.</summary>
public sealed class SmbAdministratorTests : JoinedFixture
{
    private const uint Managing = (uint)SecurityToken.ManagingRights;
    private const uint Read = 0x120089;
    private const uint OpenOnly = 1;
    private const uint Overwrite = 4;

    [OneTimeSetUp]
    public async Task AddUsersAsync()
    {
        await AskAsync("PATCH users/nas", new { role = "administrator" });
        await AddPersonAsync("ann", "none");
    }

    [Test]
    public async Task An_administrator_manages_lists_and_owners_and_reads_only_what_they_allow()
    {
        var folder = MakeClosed("a");
        await AddPersonAsync("adam", "administrator");
        using var adam = OpenSmb("adam");
        SmbReply[] refused = [Open(adam, "a", Read), Open(adam, folder, Read), Open(adam, folder, (uint)AccessMask.MaximumAllowed), Open(adam, folder, Managing, Overwrite)];
        Assert.That(refused.Select(one => one.Status), Has.All.EqualTo(NtStatus.AccessDenied));

        var file = Open(adam, folder, Managing).Require(NtStatus.Success).FileId;
        Assert.That(adam.Ask(Smb2Command.Read, Bodies.Read(file, 0, 4)).Status, Is.EqualTo(NtStatus.AccessDenied));
        var owner = Parts.Users.SidsOf(Secret.Cluster).OfUser((await Parts.Users.FindAsync("adam", default))!.Uid);
        adam.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, 3, 0, new SecurityDescriptor { Owner = owner }.ToBytes(), (uint)SecurityInformation.Owner)).Require(NtStatus.Success);
        Assert.That(await RunAsync("permission show /a/f"), Does.Contain("adam"));

        Allow(adam, Open(adam, "a", Managing).Require(NtStatus.Success).FileId, WellKnownSids.Administrators);
        Assert.That(adam.ReadAll(folder, 4), Is.EqualTo("text"u8.ToArray()));
        Assert.That($"{(await AskAsync("GET volumes/files/access?path=/a&user=adam"))["access"]}", Is.EqualTo("write"));
    }

    [Test]
    public async Task A_hard_link_does_not_lead_past_a_closed_folder()
    {
        var closed = MakeClosed("linked");
        await AddPersonAsync("lena", "administrator");
        using var lena = OpenSmb("lena");
        lena.WriteAll("own", "text"u8);

        Assert.That((Link(closed, "way out"), Link("own", "second")), Is.EqualTo((NtStatus.AccessDenied, NtStatus.Success)));

        NtStatus Link(string from, string to) => lena.Ask(
            Smb2Command.SetInfo, Bodies.SetInfo(Open(lena, from, (uint)AccessMask.ReadAttributes).Require(NtStatus.Success).FileId, 1, 11, Bodies.RenameContent(to, replace: false))).Status;
    }

    [Test]
    public async Task A_running_session_loses_that_with([Values("role", "factor", "rule")] string cause)
    {
        var (path, token) = (MakeClosed(cause), await AddPersonAsync(cause, "operator"));
        using var session = OpenSmb(cause);
        Assert.That(Open(session, path, Managing).Status, Is.EqualTo(NtStatus.AccessDenied));
        await AskAsync($"PATCH users/{cause}", new { role = "administrator" });
        await UntilAsync(() => Task.FromResult(Open(session, path, Managing).Status == NtStatus.Success));
        var file = Open(session, path, Managing).Require(NtStatus.Success).FileId;

        var key = $"{(await AskAsync("POST account/keys", null, token))["key"]}";
        await (cause switch
        {
            "role" => AskAsync("PATCH users/role", new { role = "operator" }),
            "factor" => AskAsync("PUT account/second-factor", new { password = Password, key, otp = AuthenticatorApp.CodeOf(key) }, token),
            _ => AskAsync("PUT settings/second-factor", new { requiredFor = "administrators" }),
        });
        await UntilAsync(() => Task.FromResult(Open(session, path, Managing).Status == NtStatus.AccessDenied));
        await UntilAsync(() => Task.FromResult(session.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(file, 3, 0, additional: 4)).Status == NtStatus.FileClosed));
        await AskAsync("PUT settings/second-factor", new { requiredFor = "off" });
    }

    [Test]
    public async Task A_group_of_the_domain_has_it_by_its_role()
    {
        Accounts.AddUser("dora", Accounts.AddGroup("admins"));
        var dora = (await Accounts.LogOnAsync("dora", Password, System.Net.IPAddress.Loopback, default))!;
        Assert.That(Parts.Users.Renew(dora)!.ManagesPermissions, Is.False);

        await RunAsync("domain role set admins@corp.test --role administrator");
        var token = Parts.Users.Renew(dora)!.ToToken(Parts.Users.SidsOf(Secret.Cluster));
        Assert.That((token.Contains(WellKnownSids.Administrators), token.IsAdministrator), Is.EqualTo((true, false)));
    }

    private static SmbReply Open(SmbSession session, string name, uint access, uint disposition = OpenOnly) => session.Ask(Smb2Command.Create, Bodies.Create(name, access, disposition));

    private static void Allow(SmbSession session, SmbFileId file, Sid who)
    {
        var list = new SecurityDescriptor { Dacl = new(new AccessControlEntry(AceType.AccessAllowed, default, AccessMask.FileAll, who)) };
        session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, 3, 0, list.ToBytes(), (uint)SecurityInformation.Dacl)).Require(NtStatus.Success);
        session.CloseFile(file);
    }

    private string MakeClosed(string folder)
    {
        using var ann = OpenSmb("ann");
        ann.CloseFile(ann.CreateDirectory(folder));
        ann.WriteAll($@"{folder}\f", "text"u8);
        Allow(ann, Open(ann, $@"{folder}\f", 0x60000).Require(NtStatus.Success).FileId, WellKnownSids.Everyone);
        Allow(ann, Open(ann, folder, 0x60000).Require(NtStatus.Success).FileId, WellKnownSids.OwnerRights);
        return $@"{folder}\f";
    }
}
