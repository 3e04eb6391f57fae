using Gateway.SmbClient;
using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Office;

/// <summary>The connections of one user. They stay open through changes, as those of a real computer do.</summary>
internal sealed class Desk(TestGateway gateway, Member member) : IDisposable
{
    private SmbMount? _smb;

    public Member Member => member;

    public ApiSession Api { get; } = gateway.LogOn(member.Name);

    /// <summary>It sends no groups, so the server must add them.</summary>
    public NfsMount Nfs { get; } = gateway.Mount("/files", "", PersonOf(member));

    /// <summary>Logs on again if the server has ended the session.</summary>
    public void OverSmb(Action<SmbMount> call)
    {
        try
        {
            call(_smb ??= gateway.OpenSmb(PersonOf(member)));
        }
        catch (Exception error) when (error is (IOException and not SmbStatusException) or RefusedException { Refusal: Refusal.Other })
        {
            _smb?.Dispose();
            call(_smb = gateway.OpenSmb(PersonOf(member)));
        }
    }

    public void Dispose()
    {
        Nfs.Dispose();
        _smb?.Dispose();
    }

    private static Person PersonOf(Member member) => new(member.Name, member.Uid, 100);
}
