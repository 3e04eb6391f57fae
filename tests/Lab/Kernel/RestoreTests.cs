using System.Globalization;

namespace Gateway.Lab.Kernel;

/// <summary>Files come back from the past: those of a share that a program has encrypted, and those of a snapshot.</summary>
[TestFixture, Category("Lab")]
public sealed class RestoreTests
{
    private const int Files = 10_000;
    private const int FilesPerDirectory = 500;

    private static readonly string[] Directories = [.. Enumerable.Range(0, Files / FilesPerDirectory).Select(number => $"d{number}")];

    [Test]
    public async Task AShareIsAsItWasBeforeItWasEncrypted()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        var switched = await nasgate.RunAsync("history", "on");
        Assert.That(switched.Code, Is.Zero, switched.Output);
        var user = await nasgate.AddUserAsync("lab");
        var client = new Smbclient(network, directory);

        MakeFiles(client["original"], "plan");
        MakeFiles(client["encrypted"], "noise");
        MustDo("mkdir work; " + string.Join("; ", Directories.Select(name => $"mkdir work/{name}")));
        Transfer("original", "mput");
        var before = await TellTimeAsync();

        Transfer("encrypted", "mput");
        foreach (var some in Enumerable.Range(0, Files).Chunk(FilesPerDirectory))
            MustDo("cd work; " + string.Join("; ", some.Select(i => $"rename {PathOf(i)} {PathOf(i)}.locked")));
        MustDo("cd work; put original/d0/f0 READ-ME-TO-PAY");

        var restored = await nasgate.RunAsync("restore", "/work", "--at", before);
        Assert.That(restored.Code, Is.Zero, restored.Output);
        Assert.That(restored.Output, Does.Contain("Restored /work as of ").And.Contain("Undo: nasgate restore /work --at 20"));
        TestContext.Progress.WriteLine("measured: " + restored.Output.Split('\n')[0]);

        Compare("restored", "original");
        var undo = restored.Output.Split("--at ")[1].Split(' ')[0].Trim();
        var undone = await nasgate.RunAsync("restore", "/work", "--at", undo);
        Assert.That(undone.Code, Is.Zero, undone.Output);
        Assert.That(client.Do(user, "ls work/*").Output, Does.Contain("READ-ME-TO-PAY"));

        void MustDo(string commands)
        {
            var (code, output) = client.Do(user, commands);
            Assert.That(code, Is.Zero, output);
            Assert.That(output, Does.Not.Contain("NT_STATUS"));
        }

        // One directory at a time, as each command has a time limit.
        void Transfer(string local, string command)
        {
            foreach (var name in Directories) MustDo($"cd work/{name}; lcd {local}/{name}; prompt off; {command} *");
        }

        void Compare(string got, string wanted)
        {
            foreach (var name in Directories) Directory.CreateDirectory(client[$"{got}/{name}"]);
            Transfer(got, "mget");
            Assert.That(client.Do(user, "ls work/*").Output, Does.Not.Contain("READ-ME-TO-PAY"));
            var (code, output) = HostCommand.Try("diff", ["-r", client[wanted], client[got]]);
            Assert.That(code, Is.Zero, output);
        }
    }

    [Test]
    public async Task ASnapshotIsTakenReadRestoredAndDeleted()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        var user = await nasgate.AddUserAsync("lab");
        var client = new Smbclient(network, directory);
        await RunAsync("history", "on");
        File.WriteAllText(client["plan"], "first");
        Assert.That(client.Do(user, "put plan").Code, Is.Zero);
        Assert.That(await RunAsync("snapshot", "create", "before upgrade"), Does.Contain("ls '.snapshots/before upgrade'"));
        File.WriteAllText(client["plan"], "other");
        Assert.That(client.Do(user, "put plan").Code, Is.Zero);

        var got = client.Do(user, "get \".snapshots\\before upgrade\\plan\" got");
        Assert.That(got.Code, Is.Zero, got.Output);
        Assert.That(File.ReadAllText(client["got"]), Is.EqualTo("first"));
        Assert.That(await RunAsync("snapshot", "list"), Does.Contain("before upgrade").And.Contain("total: "));
        await RunAsync("restore", "plan", "--at", "before upgrade");
        Assert.That(client.Do(user, "get plan got").Code, Is.Zero);
        Assert.That(File.ReadAllText(client["got"]), Is.EqualTo("first"));

        Assert.That(client.Do(user, "del plan").Code, Is.Zero);
        Assert.That(await RunAsync("deleted", "/"), Does.Contain(" plan").And.Contain("nasgate restore /NAME --at"));

        Assert.That(await RunAsync("snapshot", "schedule", "--daily", "7"), Does.Contain("0 hourly, 7 daily"));
        await RunAsync("snapshot", "delete", "before upgrade");
        Assert.That((await nasgate.RunAsync("snapshot", "delete", "before upgrade")).Code, Is.EqualTo(1));

        async Task<string> RunAsync(params string[] arguments)
        {
            var (code, output) = await nasgate.RunAsync(arguments);
            Assert.That(code, Is.Zero, output);
            return output;
        }
    }

    [Test]
    public async Task WhatWasDeletedIsCopiedBack()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        var switched = await nasgate.RunAsync("history", "on");
        Assert.That(switched.Code, Is.Zero, switched.Output);
        var refused = await nasgate.RunAsync("snapshot", "create", "deleted");
        Assert.That(refused.Code, Is.EqualTo(1));
        Assert.That(refused.Output, Does.Contain("give the snapshot another name"));

        var user = await nasgate.AddUserAsync("lab");
        var client = new Smbclient(network, directory);
        foreach (var name in new[] { "Note", "Plans/First Draft", "Plans/old/a" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName(client[$"original/{name}"])!);
            File.WriteAllText(client[$"original/{name}"], name);
        }

        MustDo("mkdir work; cd work; lcd original; prompt off; recurse on; mput *");
        await TellTimeAsync();
        MustDo("cd work; del Note; deltree Plans");
        Assert.That(MustDo("ls work\\.snapshots\\deleted\\*"), Does.Contain("  Note ").And.Contain("  Plans "));

        Directory.CreateDirectory(client["got"]);
        MustDo("cd work\\.snapshots\\deleted; lcd got; prompt off; recurse on; mget *");
        var (code, output) = HostCommand.Try("diff", ["-r", client["original"], client["got"]]);
        Assert.That(code, Is.Zero, output);

        string MustDo(string commands)
        {
            var done = client.Do(user, commands);
            Assert.That(done.Code, Is.Zero, done.Output);
            Assert.That(done.Output, Does.Not.Contain("NT_STATUS"));
            return done.Output;
        }
    }

    // The next second: it shows everything up to now.
    private static async Task<string> TellTimeAsync()
    {
        var clock = TimeProvider.System;
        var now = clock.GetUtcNow().ToUnixTimeSeconds();
        await Poll.UntilAsync(() => clock.GetUtcNow().ToUnixTimeSeconds() > now, TimeSpan.FromSeconds(5));
        return clock.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
    }

    private static void MakeFiles(string directory, string content)
    {
        for (var i = 0; i < Files; i++)
        {
            var path = Path.Combine(directory, PathOf(i).Replace('\\', '/'));
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, $"{content} {i}\n");
        }
    }

    private static string PathOf(int file) => $"d{file / FilesPerDirectory}\\f{file}";
}
