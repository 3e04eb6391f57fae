using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary>The RPC server and the exports do not depend on a version of NFS, so that another version can be added beside them.</summary>
public sealed partial class NfsLayeringTests
{
    [TestCase("Rpc")]
    [TestCase("Portmap", "Rpc")]
    [TestCase("Exports", "Rpc")]
    [TestCase("Locks", "Rpc", "Exports")]
    [TestCase("V3", "Rpc", "Exports")]
    [TestCase("AccessLists", "Rpc", "Exports", "V3")]
    public void FolderUsesOnly(string folder, params string[] allowed)
    {
        var files = SourceTree.CSharp.Where(file => file.IsUnder($"gateway/Nfs/{folder}")).ToList();
        var offenders =
            from file in files
            from line in file.Lines
            from Match name in NfsNamespace().Matches(line)
            where name.Groups[1].Value != folder && !allowed.Contains(name.Groups[1].Value)
            select $"{file}: {line.Trim()}";

        Assert.That(files, Is.Not.Empty);
        Assert.That(offenders, Is.Empty);
    }

    [GeneratedRegex(@"\bGateway\.Nfs\.(\w+)")]
    private static partial Regex NfsNamespace();
}
