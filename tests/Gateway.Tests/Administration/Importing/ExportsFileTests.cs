using System.Text.RegularExpressions;
using Gateway.Administration.Importing;
using Gateway.Nfs.Exports;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Model;

namespace Gateway.Tests.Administration.Importing;

public sealed class ExportsFileTests
{
    private static readonly string[] Options =
        ["ro", "rw", "rw", "root_squash", "no_root_squash", "all_squash", "no_all_squash", "insecure", "secure", "sync", "sec=krb5p", "sec=sys", "sec=krb5:sys"];

    [TestCase("/a -sec=krb5p -rw 10.0.0.1", "10.0.0.1,ro,root_squash,secure", "krb5p")]
    [TestCase("/a -all_squash 10.0.0.1 -rw 10.0.0.2", "10.0.0.1,ro,all_squash,secure 10.0.0.2,all_squash,secure", "sys")]
    [TestCase("/a -network 10.0.0.0 -mask 255.255.255.0", "10.0.0.0/24,root_squash,secure", "sys")]
    [TestCase("/a /b -ro,alldirs -maproot=root -network=10.0.0.0/24", "10.0.0.0/24,ro,secure", "sys")]
    [TestCase("/a -mapall=501:20 10.0.0.1 # caf\uFFFD", "10.0.0.1,all_squash,secure,anonuid=501,anongid=20", "sys")]
    public void A_line_keeps_its_meaning(string line, string clients, string flavors)
    {
        foreach (var item in ExportsFile.Read(line))
        {
            Assert.That((string.Join(' ', item.Clients.Select(ExportClientText.Format)), item.Protection!.FlavorText), Is.EqualTo((clients, flavors)));
            Assert.That(item.Losses, Is.Empty);
        }
    }

    [TestCase("/a -mapall=backup 10.0.0.1")]
    [TestCase("/a 10.0.0.1(rw,bogus) 10.0.0.2(rw)")]
    [TestCase("/a 10.0.0.1(rw, ro) 10.0.0.2(rw)")]
    public void What_cannot_be_kept_needs_force(string line) => Assert.That(ExportsFile.Read(line).Single().Losses, Is.Not.Empty);

    [Test]
    public void Clients_of_version_4_are_told_the_paths_that_fsid_0_has_shortened([Values("fsid=0", "fsid=root")] string option)
    {
        var items = ExportsFile.Read($"/srv/nfs/work 10.0.0.0/24(rw,nohide)\n/srv/nfs 10.0.0.0/24(ro,{option})\n/srv/nfs2 10.0.0.0/24(fsid=1)");
        Assert.That(items.Select(item => string.Join(' ', item.Notes)), Is.EqualTo(
        [
            "with fsid=0, clients of NFS version 4 mount it as /work. Here they must mount /srv/nfs/work",
            "with fsid=0, clients of NFS version 4 mount it as /. Here they must mount /srv/nfs",
            "",
        ]));
    }

    [Test]
    public async Task No_client_gets_more_than_from_exportfs([Range(1, 3)] int seed)
    {
        var exportfs = ApiFixture.InRepository("artifacts/exportfs/usr/sbin/exportfs");
        if (!Environment.IsPrivilegedProcess || !File.Exists(exportfs)) Assert.Ignore("./test unpacks exportfs when it runs as root");

        var (random, place) = (new Random(seed), Directory.CreateTempSubdirectory("nasgate-exportfs"));
        try
        {
            var lines = Enumerable.Range(0, 100).Select(at => $"{place.CreateSubdirectory($"e{at}").FullName} {MakeClients(random)}").ToList();
            await File.WriteAllLinesAsync(Path.Join(place.CreateSubdirectory("etc").FullName, "exports"), lines);

            // In namespaces of its own it sees no files of this machine's NFS server, and no name server.
            const string script = "mount -t tmpfs none /var/lib; mkdir /var/lib/nfs; : >/var/lib/nfs/etab; mount --bind \"$1/etc\" /etc; \"$0\" -r; cat /var/lib/nfs/etab";
            var table = await Peer.RunAsync("unshare", "-mnpf", "--mount-proc", "sh", "-c", script, exportfs, place.FullName);

            var made = ExportsFile.Read(string.Join('\n', lines)).Where(item => item is { Refusal: null, Losses: [] }).ToList();
            Assert.That(made, Has.Count.GreaterThan(50));
            foreach (var item in made) Assert.That(FindExcess(item, table), Is.Empty, lines.Single(line => line.StartsWith(item.Path + " ", StringComparison.Ordinal)));
        }
        finally
        {
            place.Delete(recursive: true);
        }
    }

    private static string MakeClients(Random random)
    {
        return string.Join(' ', Enumerable.Range(1, random.Next(1, 4)).SelectMany(host => Enumerable.Range(0, random.Next(5) / 2).Select(_ => $"-{List()}")
            .Append($"10.0.0.{host}{(random.Chance(60) ? $"({List()})" : "")}")));

        string List() => string.Join(',', Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Pick(Options)));
    }

    // An entry of the table has the general options, and then each list of flavors with its own.
    private static IEnumerable<string> FindExcess(ImportedItem item, string table)
    {
        foreach (var client in item.Clients)
        {
            var parts = Regex.Match(table, $@"^{item.Path}\s{client.Match}\((.*)\)$", RegexOptions.Multiline).Groups[1].Value.Split(",sec=");
            foreach (var flavor in item.Protection!.FlavorText.Split(',', ':'))
            {
                var theirs = parts.Skip(1).Select(part => part.Split(',')).FirstOrDefault(part => part[0].Split(':').Contains(flavor));
                if (theirs is null) yield return $"{client.Match} gets {flavor}";
                else if (theirs.Contains("ro") && !client.ReadOnly) yield return $"{client.Match} writes";
                else if (theirs.Contains("all_squash") && client.Squash != Squash.All) yield return $"{client.Match} is not squashed";
                else if (theirs.Contains("root_squash") && client.Squash == Squash.None) yield return $"{client.Match} is root";
                else if (parts[0].Split(',').Contains("secure") && !client.PrivilegedPortsOnly) yield return $"{client.Match} may use any port";
            }
        }
    }
}
