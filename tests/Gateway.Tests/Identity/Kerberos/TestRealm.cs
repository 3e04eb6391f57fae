using System.Security.Cryptography;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Kerberos;

namespace Gateway.Tests.Identity.Kerberos;

/// <summary>The realm CORP.TEST without a KDC: <see cref="TestTicket"/> issues its tickets.</summary>
internal static class TestRealm
{
    public const string Name = "CORP.TEST";

    public static readonly DomainIds Ids = new(Sid.Parse("S-1-5-21-1-2-3"), 400_000);

    public static readonly KeytabEntry Key = new(Name, "cifs/files.corp.test", 1, KeytabEntry.Aes256, RandomNumberGenerator.GetBytes(32));

    /// <summary>A user whose primary group is Domain Users.</summary>
    public static PacLogon Logon(string account, uint rid, params uint[] groups) => new(account, Ids.Domain.ToBytes(), rid, 513) { GroupRids = groups };

    /// <param name="isPlain">A realm without SIDs, whose principals are the cluster's own users.</param>
    public static async Task JoinAsync(UserDirectory users, bool isPlain = false)
    {
        var plain = new DomainRecord { Realm = Name, Names = ["files.corp.test"], Keytab = users.Domain.Secrets.SealForDomain(Keytab.Write([Key])) };
        await users.Domain.ChangeAsync(_ => isPlain ? plain : plain with { Sid = $"{Ids.Domain}", ShortName = "CORP", FirstId = Ids.First }, default);
    }
}
