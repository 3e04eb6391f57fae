using Gateway.Cluster.Records;

namespace Gateway.Tests.Cli;

public sealed class LostSecretTests : DisasterFixture
{
    [Test]
    public async Task No_secret_is_created_beside_data_and_the_old_one_brings_all_files_back()
    {
        await using (Up()) await WriteFilesAsync();
        File.Move(SecretFile, SecretFile + ".saved");

        var ports = $"--nfs-port {NfsPort} --http-port {HttpPort} --smb-port none";
        var missing = $"the secret file {SecretFile} is missing";
        Assert.That(await RunAsync(ExitCode.Usage, $"up {ports}"), Does.Contain(missing).And.Contain("restore the file"));
        Assert.That(await RunAsync(ExitCode.Usage, $"serve {ports} --nodes a=127.0.0.1:{NfsPort} --secret-file {SecretFile}"), Does.Contain(missing));
        Assert.That(await RunAsync(ExitCode.Failure, $"check {ports}"), Does.Contain(missing));
        Assert.That(
            () => LostSecret.LoadUnlessLost(SecretFile, LostSecret.FindNodeData(Path.Combine(Data, "node1"))),
            Throws.TypeOf<StartException>().With.Message.Contains(missing));
        Assert.That(SecretFile, Does.Not.Exist);

        File.Move(SecretFile + ".saved", SecretFile);
        await using (Up()) await CompareFilesAsync();
    }

    [Test]
    public void Directories_without_data_get_a_secret()
    {
        foreach (var path in new[] { "logs", "lost+found", "node1/volumes", "gateway/control", "gateway/rows/lost+found" })
            Directory.CreateDirectory(Path.Combine(Data, path));

        Assert.That(LostSecret.LoadUnlessLost(SecretFile, LostSecret.FindUpData(Data)), Has.Length.EqualTo(32));
    }
}
