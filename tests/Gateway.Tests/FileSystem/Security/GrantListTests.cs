using Gateway.FileSystem;
using Gateway.FileSystem.Security;

namespace Gateway.Tests.FileSystem.Security;

public sealed class GrantListTests
{
    private const uint OwningGroup = 10;

    private static readonly Trustee[] Trustees =
        [Trustee.Everyone, Trustee.Group(OwningGroup), Trustee.Group(11), Trustee.Group(12), Trustee.User(1), Trustee.User(2)];

    private static readonly Caller[] Callers =
    [
        .. from uid in (uint[])[1, 2, 3]
           from groups in (uint[][])[[], [10], [11], [12], [10, 11], [10, 12], [11, 12], [10, 11, 12]]
           select new Caller(uid, 99, groups),
    ];

    [Test]
    public void A_narrowed_list_gives_nobody_more_than_either_list()
    {
        for (var seed = 0; seed < 20_000; seed++)
        {
            var random = new Random(seed);
            var (earlier, later) = (Draw(random), Draw(random));
            var narrowed = new GrantList(earlier.ToAcl()!, OwningGroup);
            foreach (var grant in earlier.NarrowTo(later)) narrowed.Set(grant.Trustee, grant.Level is null ? null : grant.Bits);

            var gainers = Callers.Where(one => narrowed.LevelOf(one) > earlier.LevelOf(one) || narrowed.LevelOf(one) > later.LevelOf(one));
            if (gainers.Any()) Assert.Fail($"Seed {seed}: {earlier.ToAcl()} and {later.ToAcl()} became {narrowed.ToAcl()}.");
            if (earlier.NarrowTo(earlier).Count > 0) Assert.Fail($"Seed {seed}: {earlier.ToAcl()} narrows itself.");
        }
    }

    private static GrantList Draw(Random random)
    {
        var list = new GrantList(PosixAcl.OfMode(0x1C0), OwningGroup);
        foreach (var trustee in Trustees.Where(_ => random.Next(2) == 0)) list.Set(trustee, new Grant(trustee, (AccessLevel)random.Next(3)).Bits);
        return list;
    }
}
