using Gateway.FileSystem;
using Gateway.FileSystem.Audit;
using Gateway.Replication.Tests.Store;
using Gateway.Telemetry.Audit;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Telemetry.Audit;

public sealed class AuditTrailTests
{
    [Test]
    public async Task A_full_queue_holds_nobody_up_and_the_loss_is_recorded()
    {
        using var control = new ControlDirectory();
        var store = new AuditStore(Path.Combine(control.Path, "audit"), 1 << 30);
        await using var trail = new AuditTrail(store, "gw", control.Users().Lookup, new ManualTime(), NullLogger.Instance);
        for (var i = 0; i < AuditTrail.QueuedMax + 5; i++) trail.Note(Origin.Unknown, "logon", "ok");

        await trail.FlushAsync();
        Assert.That(store.Find(new AuditQuery { Did = "lose" }, default).Single().Detail, Is.EqualTo("5 records"));
    }

    [Test]
    public void Verbs_begin_with_the_kinds_of_acts() =>
        Assert.That(AuditRecord.Verbs.Take(Enum.GetNames<AuditAction>().Length), Is.EqualTo(Enum.GetNames<AuditAction>()).IgnoreCase);
}
