using System.Security.Cryptography;
using System.Text.Json;
using Gateway.Cluster.Recovery;
using Gateway.Identity.Users;
using Gateway.Replication.Links;

namespace Gateway.Tests.Cluster.Recovery;

public sealed class RecordsSealTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.FromKey(new byte[32]);
    private static readonly ClusterSecret Other = ClusterSecret.FromKey("the secret of another cluster"u8);

    [Test]
    public void The_secret_opens_everything_and_another_one_only_what_is_public()
    {
        var records = Records(users: 1);
        var row = new RecordsSeal(Secret).Seal(records);

        Assert.That(new RecordsSeal(Secret).Open(row)!.HasSameContentAs(records), Is.True);

        var partial = new RecordsSeal(Other).Open(row)!;
        var user = UserList.Parse(partial.Values.Find("users")!.Json).Users.Single();
        Assert.That(partial.IsPartial, Is.True);
        Assert.That(partial.Values.All.Keys, Is.EqualTo(["administration", "cluster", "users"]));
        Assert.That((user.Uid, user.Role, user.Secret.Length), Is.EqualTo((1000u, Role.None, 0)));
        Assert.That(partial.Values.Find("administration")!.Json, Does.Contain("sales").And.Not.Contain("hook address"));
    }

    [Test]
    public void No_altered_or_truncated_row_is_taken_for_authentic()
    {
        var seal = new RecordsSeal(Secret);
        var row = seal.Seal(Records(users: 1))!;
        for (var at = 0; at < row.Length; at++)
        {
            var altered = (byte[])row.Clone();
            altered[at] ^= 1;
            Assert.That(seal.Open(altered) is null or { IsPartial: true }, Is.True, $"byte {at}");
            Assert.That(seal.Open(row.AsSpan(0, at)), Is.Null, $"{at} bytes");
        }
    }

    [Test]
    public void The_most_users_fit_and_more_than_a_row_does_not()
    {
        var records = Records(UserList.UsersMax);
        var large = records.Values.With("other", $"\"{Convert.ToBase64String(RandomNumberGenerator.GetBytes(1 << 20))}\"");

        Assert.That(new RecordsSeal(Secret).Seal(records), Is.Not.Null);
        Assert.That(new RecordsSeal(Secret).Seal(records with { Values = large }), Is.Null);
    }

    private static SavedRecords Records(int users)
    {
        var list = new UserList([.. Enumerable.Range(0, users).Select(at => new UserRecord
        {
            Name = $"user{at}", Uid = 1000 + (uint)at, Gid = 100, Role = Role.Administrator, Secret = RandomNumberGenerator.GetBytes(44),
        })]);
        var values = ControlValues.None.With("cluster", $$"""{ "format": 1, "cluster": "{{Secret.Cluster}}" }""")
            .With("users", JsonSerializer.Serialize(list, UserJson.Default.UserList))
            .With("administration", """{ "groups": { "sales": 10000 }, "webhook": "hook address" }""")
            .With("certificates/authority", "\"a key\"");
        return new SavedRecords(DateTimeOffset.UnixEpoch, values, ControlValues.None);
    }
}
