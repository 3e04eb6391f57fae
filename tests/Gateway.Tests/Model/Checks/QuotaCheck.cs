using System.Text.Json.Nodes;
using Gateway.Protocol.Nfs3;
using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Checks;

/// <summary>Compares the quotas of directories with the model.</summary>
internal sealed class QuotaCheck(World world)
{
    /// <summary>The right directories have the right limits.</summary>
    public void Run(Tree before)
    {
        var listed = List();
        foreach (var (path, right) in world.Quotas.Follow(before, world.Present))
        {
            var limit = listed.TryGetValue(path, out var quota) ? (long)quota["limits"]!["hardBytes"]! : 0;
            if (!right.Contains(limit))
                world.Report.Add(Violation.Quota, $"the limit of {path.Shown()} is {limit}, not {string.Join(" or ", right)}");
            world.Quotas.Set(world.Present[path], limit);
        }
    }

    /// <summary>Each quota counts the files below it, and binds them. This waits for the counting in the background.</summary>
    public void RunSettled()
    {
        // A file with hard links may count for the directory of any of them.
        var present = world.Present;
        var linked = present.Nodes.Distinct().Where(node => world.HistoryRules.WasLinked(node.Id)).Sum(node => node.Content!.Value.Length);
        foreach (var directory in present.Directories.Where(path => world.Quotas.Of(present[path]) != 0))
        {
            var sure = present.Files.Where(path => path.IsWithin(directory) && !world.HistoryRules.WasLinked(present[path].Id)).ToList();
            var least = sure.Sum(path => present[path].Content!.Value.Length);
            var most = least + linked;
            long? used = null;
            if (!Patience.Until(() => (used = UsedBytes(directory)) >= least && used <= most))
                world.Report.Add(Violation.Quota, $"{directory} counts {used} bytes, not {least} to {most}");
            else if (sure.Count > 0) RequireBound(sure[0], world.Quotas.Of(present[directory]));
        }
    }

    private void RequireBound(string file, long limit)
    {
        var refused = RefusedException.Catch(() => world.Gateway.Nfs.Set(file, new Nfs3SetAttributes { Size = (ulong)limit + 1 }));
        if (refused?.Refusal != Refusal.QuotaExceeded)
            world.Report.Add(Violation.Quota, $"{file} is to grow beyond {limit}: {refused?.Message ?? "it does"}");
    }

    private long? UsedBytes(string directory) => (bool)Ask()["isCounting"]! ? null : (long?)List().GetValueOrDefault(directory)?["bytes"];

    private JsonNode Ask() => world.Gateway.Api.Ask($"GET {ApiSession.Volume}/quotas");

    private Dictionary<string, JsonNode> List() => Ask()["items"]!.AsArray().Where(quota => (string)quota!["kind"]! == "directory")
        .ToDictionary(quota => ((string)quota!["name"]!).TrimEnd('/'), quota => quota!);
}
