using System.Reflection;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Replication.Control;

namespace Gateway.Tests.Cluster.Records;

public sealed class ControlKeysTests
{
    private static readonly Assembly[] Product = [typeof(ControlKeys).Assembly, typeof(IControlPlane).Assembly];

    /// <summary>A record whose key is missing would be treated like one of a later version.</summary>
    [Test]
    public void The_key_of_every_record_is_in_the_table()
    {
        var keys =
            from type in Product.SelectMany(assembly => assembly.GetTypes())
            where type.Namespace?.Split('.') is [_, _, "Records" or "Machines" or "Addresses" or "Users", ..] or [_, _, "Control"]
            where type.Namespace != "Gateway.Cluster.Machines.Etcd"
            from constant in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            where constant.IsLiteral && constant.GetRawConstantValue() is string
            let text = (string)constant.GetRawConstantValue()!
            where constant.Name == "Key" || (text.EndsWith('/') && !text.StartsWith('/'))
            select text;

        Assert.That(keys.Count(), Is.GreaterThan(20));
        Assert.That(keys.Where(key => ControlKeys.Of(key).Name.Length == 0), Is.Empty);
    }

    [Test]
    public void Only_what_describes_machines_stays_behind_when_one_continues_alone() => Assert.That(
        ControlKeys.All.Where(key => key.Life == KeyLife.OfMachines).Select(key => key.Name),
        Is.EquivalentTo(["nodes/", "machines/", "certificates/", "invitations"]));

    [TestCase("claim-access", true, true, false)]
    [TestCase("balance", true, true, true)]
    [TestCase("reads", true, true, true)]
    [TestCase("certificates/revoked", true, true, false)]
    [TestCase("placement/files", true, false, false)]
    [TestCase("alive/volumes/files", false, false, false)]
    [TestCase("of-a-later-version", true, true, false)]
    public void A_key_is_exported_saved_and_readable_without_the_secret_as_the_table_says(string key, bool isExported, bool isSaved, bool isPublic)
    {
        var values = ControlValues.Of(new ControlView(new Dictionary<string, ControlValue> { [key] = new(1, "{}") }));
        Assert.That(
            (values.All.ContainsKey(key), SavedRecords.IsKept(key), PublicValues.Of(values).All.ContainsKey(key)),
            Is.EqualTo((isExported, isSaved, isPublic)));
    }
}
