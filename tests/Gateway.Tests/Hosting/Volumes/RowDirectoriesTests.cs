using Gateway.Hosting.Volumes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting.Volumes;

public sealed class RowDirectoriesTests
{
    private static readonly Guid First = new("6f1d7a35-4fd0-4b8c-bc60-0b6f1f0a6c01");
    private static readonly Guid Second = new("6f1d7a35-4fd0-4b8c-bc60-0b6f1f0a6c02");

    private string _root = null!;
    private RowDirectories _rows = null!;

    [SetUp]
    public void SetUp()
    {
        _root = Directory.CreateTempSubdirectory("rows-").FullName;
        _rows = new RowDirectories(_root, NullLogger.Instance);
    }

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public void Each_volume_has_rows_of_its_own()
    {
        Write(_rows.Of(First));
        Write(_rows.Of(Second));
        Assert.That(_rows.Volumes(), Is.EquivalentTo(new[] { First, Second }));
        _rows.Delete(First);
        _rows.Delete(First);
        Assert.That(_rows.Volumes(), Is.EqualTo(new[] { Second }));
    }

    [TestCase(false, true)]
    [TestCase(true, false)]
    public void Rows_that_are_kept_by_a_name_are_taken_over_unless_another_volume_had_it(bool isReused, bool isKept)
    {
        var named = Path.Combine(_root, "more");
        Write(named);
        _rows.Adopt("more", First, isReused);
        Assert.That(Directory.Exists(named), Is.False);
        Assert.That(File.Exists(Path.Combine(_rows.Of(First), "data.mdb")), Is.EqualTo(isKept));
        _rows.Adopt("more", First, isReused);
        Assert.That(_rows.Volumes().Count(), Is.EqualTo(isKept ? 1 : 0));
    }

    private static void Write(string directory)
    {
        Directory.CreateDirectory(directory);
        File.WriteAllText(Path.Combine(directory, "data.mdb"), "rows");
    }
}
