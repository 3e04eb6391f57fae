using Gateway.Replication.Store;
using static Gateway.NfsClient.V4.Compound;

namespace Gateway.Tests.Nfs.V4;

/// <summary>The other tests do the work of the background themselves. This one leaves it to the loop of the server.</summary>
public sealed class BackgroundTests : Nfs4Fixture
{
    protected override bool RunsInBackground => true;

    [Test]
    public async Task An_open_is_saved_without_a_request()
    {
        Run(At(MakeFile("file")).Open());
        var saving = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Store.Interfere = call =>
        {
            if (call == StoreCall.Execute) saving.TrySetResult();
            return null;
        };

        Time.Advance(TimeSpan.FromSeconds(1));
        await saving.Task;
        await Server.DisposeAsync();

        Assert.That(Rows('o'), Is.EqualTo(1));
    }
}
