using System.Text.Json;
using Gateway.Administration.Api;
using Gateway.Cluster.Reports;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Store;

namespace Gateway.Tests.Cluster.Reports;

/// <summary>Scripts read the output of <c>status --json</c>, so no byte of it may change.</summary>
public sealed class StatusJsonTests
{
    private static readonly JsonSerializerOptions Indented = new(ApiJson.Options) { WriteIndented = true };

    private const string Expected = """
        {
          "clusterId": "cluster",
          "uptimeSeconds": 1.5,
          "volumes": [
            {
              "name": "files",
              "epoch": 7,
              "state": "serving",
              "gateway": "gw1",
              "role": "owner",
              "owner": "gw1",
              "address": "10.0.0.50:2049",
              "exports": [
                "/files"
              ],
              "behindEntries": 8,
              "behindMilliseconds": 9,
              "lastTakeover": {
                "epoch": 7,
                "cause": "silent",
                "servedAt": "2026-01-02T03:04:05+00:00",
                "detectMilliseconds": 1,
                "recordMilliseconds": 2,
                "fenceMilliseconds": 3,
                "fetchMilliseconds": 4,
                "establishMilliseconds": 5,
                "leaseMilliseconds": 6,
                "serveMilliseconds": 7,
                "totalMilliseconds": 28
              },
              "waits": "its nodes",
              "committedIndex": 10,
              "appliedIndex": 11,
              "checkpointIndex": 12,
              "leaseRemainingSeconds": 1.235,
              "totalBytes": 14,
              "availableBytes": 16,
              "reclaimableBytes": 3,
              "owedSlices": 64,
              "spilledSlices": 27,
              "spilledBytes": 28,
              "spillReason": "n3 does not answer",
              "damageFound": 72,
              "damageRepaired": 74,
              "nodes": [
                {
                  "id": "n1",
                  "address": "10.0.0.1:7000",
                  "role": "member",
                  "state": "up",
                  "problem": "",
                  "matchIndex": 30,
                  "committedIndex": 31,
                  "owedSlices": 32,
                  "pendingBytes": 4096,
                  "lastAnswerSeconds": 0.123,
                  "availableBytes": 33,
                  "damageFound": 36,
                  "damageRepaired": 37
                },
                {
                  "id": "n2",
                  "address": "10.0.0.1:7000",
                  "role": "witness",
                  "state": "up",
                  "problem": "",
                  "matchIndex": 30,
                  "committedIndex": 31,
                  "owedSlices": 32,
                  "pendingBytes": 4096,
                  "lastAnswerSeconds": 0.123,
                  "availableBytes": 33,
                  "damageFound": 36,
                  "damageRepaired": 37
                }
              ],
              "change": {
                "phase": "copying",
                "members": [
                  "n1",
                  "n2"
                ],
                "bytesLeft": 100,
                "bytesPerSecond": 30,
                "secondsLeft": 3,
                "reason": "n2"
              }
            }
          ],
          "clients": {
            "connections": 2,
            "mounts": [
              "10.0.0.9:/files"
            ]
          },
          "rates": {
            "requests": 3.5,
            "readBytes": 4,
            "writtenBytes": 5
          },
          "residentBytes": 6,
          "certificates": []
        }
        """;

    [Test]
    public void The_status_of_a_volume_is_printed_as_ever()
    {
        var volume = Status().ToReport() with { Address = "10.0.0.50:2049", Exports = ["/files"] };
        var report = new StatusReport
        {
            ClusterId = "cluster",
            UptimeSeconds = 1.5,
            Volumes = [volume],
            Clients = new ClientsReport { Connections = 2, Mounts = ["10.0.0.9:/files"] },
            Rates = new RatesReport { Requests = 3.5, ReadBytes = 4, WrittenBytes = 5 },
            ResidentBytes = 6,
        };
        var served = JsonSerializer.Serialize(report, Indented);
        Assert.That(served, Is.EqualTo(Expected));

        // The command parses the gateway's answer and prints it again.
        var read = JsonSerializer.Deserialize<StatusReport>(served, Indented)!;
        Assert.That(JsonSerializer.Serialize(read, Indented), Is.EqualTo(Expected));
    }

    private static VolumeStatus Status() => new()
    {
        Volume = "files",
        Epoch = 7,
        State = "serving",
        Gateway = "gw1",
        Role = "owner",
        Owner = "gw1",
        OwnerAddress = "not printed",
        EpochAge = TimeSpan.FromSeconds(1),
        Wanted = "not printed",
        BehindEntries = 8,
        BehindMilliseconds = 9,
        LastTakeover = new TakeoverReport
        {
            Epoch = 7,
            Cause = "silent",
            ServedAt = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            DetectMilliseconds = 1,
            RecordMilliseconds = 2,
            FenceMilliseconds = 3,
            FetchMilliseconds = 4,
            EstablishMilliseconds = 5,
            LeaseMilliseconds = 6,
            ServeMilliseconds = 7,
        },
        Waits = "its nodes",
        CommitIndex = 10,
        AppliedIndex = 11,
        CheckpointIndex = 12,
        Rows = 13,
        LeaseRemaining = TimeSpan.FromTicks(12_345_678),
        Space = new StoreSpace(14, 15, 16),
        ReclaimableBytes = 3,
        WrittenBytes = 17,
        ReadBytes = 18,
        HealedSlices = 22,
        HealedBytes = 23,
        OrphansFreed = 24,
        ScrubbedBytes = 25,
        ScrubRounds = 26,
        SpilledSlices = 27,
        SpilledBytes = 28,
        SpillReason = "n3 does not answer",
        Nodes = [Node("n1", isWitness: false), Node("n2", isWitness: true)],
        Change = new ChangeProgress
        {
            Phase = "copying",
            Members = ["n1", "n2"],
            BytesLeft = 100,
            BytesPerSecond = 30.4,
            Reason = "n2",
        },
    };

    private static NodeStanding Node(string name, bool isWitness) => new()
    {
        Node = name,
        Address = "10.0.0.1:7000",
        IsWitness = isWitness,
        IsLearner = false,
        State = "up",
        Problem = "",
        MatchIndex = 30,
        CommitHint = 31,
        OwedSlices = 32,
        PendingBytes = 4096,
        LastAnswerSeconds = 0.12345,
        AvailableBytes = 33,
        SliceCount = 34,
        SliceBytes = 35,
        DamageFound = 36,
        DamageRepaired = 37,
        DamagedEntries = 38,
    };
}
