namespace Gateway.Repository.Tests;

public sealed class FolderOrderTests
{
    private static readonly FolderOrder Order = new("a/B", "A.B", "Low", FolderOrder.Root, "High");

    [TestCase("using A.B.High;", "A.B.High")]
    [TestCase("using static A.B.High.Upper;", "A.B.High.Upper")]
    [TestCase("using A.B.High.Deeper;", "A.B.High.Deeper")]
    [TestCase("var x = High.Upper.Value;", "High.Upper.Value")]
    [TestCase("var x = B.High.Upper.Value;", "B.High.Upper.Value")]
    [TestCase("Middle x;", "Middle")]
    [TestCase("var x = $\"is {Middle.Value}\";", "Middle")]
    [TestCase("var x = '\"' + Middle.Value + \"\";", "Middle")]
    public void UseOfALaterFolderIsFound(string code, string name) => Assert.That(Check(code), Is.EqualTo([$"a/B/Low/File.cs: {name}"]));

    [TestCase("// Middle and High.Upper")]
    [TestCase("var x = \"Middle\";")]
    [TestCase("var x = other.Middle;")]
    [TestCase("var x = High.Count;")]
    [TestCase("using Other.High;")]
    [TestCase("internal sealed class Middle;")]
    public void OtherTextIsNoUse(string code) => Assert.That(Check(code), Is.Empty);

    private static IEnumerable<string> Check(string code) => Order.FindViolations(
    [
        ("a/B/Low/File.cs", code),
        ("a/B/Middle.cs", "using A.B.Low;\ninternal sealed class Middle;"),
        ("a/B/High/Upper.cs", "using A.B.Low;\npublic readonly record struct Upper(Middle Value);"),
    ]);
}
