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
    public void A_narrowed_list_gives_nobody_more_than_either_list([Values] bool hasAnyBits)
    {
        for (var seed = 0; seed < 20_000; seed++)
        {
            var random = new Random(seed);
            var (earlier, later) = (Draw(random, hasAnyBits), Draw(random, hasAnyBits));
            var narrowed = new GrantList(earlier.ToAcl()!, OwningGroup);
            foreach (var grant in earlier.NarrowTo(later)) narrowed.Set(grant.Trustee, grant.Level is null ? null : grant.Bits);

            var gainers = Callers.Where(one => narrowed.LevelOf(one) > earlier.LevelOf(one) || narrowed.LevelOf(one) > later.LevelOf(one));
            var (before, after, now) = (BitsOf(earlier), BitsOf(later), BitsOf(narrowed));
            gainers = gainers.Concat(Callers.Where(one => (now(one) & ~(before(one) & after(one))) != 0));
            if (gainers.Any()) Assert.Fail($"Seed {seed}: {earlier.ToAcl()} and {later.ToAcl()} became {narrowed.ToAcl()}.");
            if (earlier.NarrowTo(earlier).Count > 0) Assert.Fail($"Seed {seed}: {earlier.ToAcl()} narrows itself.");
        }
    }

    // By the check that clients meet, because a level hides that a drop box may be written and not read.
    private static Func<Caller, uint> BitsOf(GrantList list)
    {
        var entries = list.ToAcl()!.Entries;
        var row = new byte[entries.Length * PosixEntry.Bytes];
        for (var at = 0; at < entries.Length; at++) entries[at].Write(row.AsSpan(at * PosixEntry.Bytes));
        return caller => ((uint[])[1, 2, 4]).Where(bit => PosixCheck.Allows(row, 0, OwningGroup, caller, bit)).Aggregate(0u, (all, bit) => all | bit);
    }

    private static GrantList Draw(Random random, bool hasAnyBits)
    {
        var list = new GrantList(PosixAcl.OfMode(0x1C0), OwningGroup);
        foreach (var trustee in Trustees.Where(_ => random.Next(2) == 0))
            list.Set(trustee, hasAnyBits ? (uint)random.Next(8) : new Grant(trustee, (AccessLevel)random.Next(3)).Bits);
        return list;
    }
}
