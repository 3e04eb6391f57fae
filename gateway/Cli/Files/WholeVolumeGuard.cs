using System.Text.Json.Nodes;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>
/// A new share or export without a directory has the whole volume. Scripts rely on that, but people often mean the folder of that name.
/// And under a mistyped name, <c>set</c> adds one instead of changing one.
/// </summary>
/// <param name="Kind">"share" or "export".</param>
/// <param name="Name">The name, which does not exist.</param>
/// <param name="Volume">Null if none was specified.</param>
internal sealed record WholeVolumeGuard(string Kind, string Name, string? Volume)
{
    /// <param name="fields">Those of the request that would add it.</param>
    public static void Check(string name, JsonObject fields, IEnumerable<ShareOptions> shares) =>
        Check("share", name, fields, shares.Select(one => (one.Name, one.Volume, one.Directory)));

    public static void Check(string path, JsonObject fields, IEnumerable<ExportOptions> exports) =>
        Check("export", path, fields, exports.Select(one => (one.Path, one.Volume, one.Directory)));

    /// <summary>Asks on a terminal, and warns elsewhere. One that has the name of its volume is meant as it is.</summary>
    /// <exception cref="SettingException">The user did not agree.</exception>
    public static async Task<T> AddAsync<T>(Invocation run, string kind, string name, JsonObject fields)
    {
        var volume = (string?)fields["volume"] ?? GatewayOptions.FirstVolume;
        var isDoubtful = !fields.ContainsKey("directory") && name.Trim('/') != volume && !run.IsJson;
        if (isDoubtful && Consent.IsOnTerminal) new WholeVolumeGuard(kind, name, volume).Confirm(run.Input, Console.Error);
        var added = await run.AskAsync<T>($"POST {kind}s", fields);
        var option = kind == "share" ? "--write" : "--directory";
        if (isDoubtful) SharingText.Warn([$"it serves the whole volume; for one folder, remove it, and add it with {option}"]);
        return added;
    }

    /// <exception cref="SettingException">The name is close to an existing one.</exception>
    public void RefuseTypo(IEnumerable<(string Name, string Volume, string Directory)> existing)
    {
        var others = existing.Where(other => (Volume is null || other.Volume == Volume) && !IsOfSeries(other.Name)).ToList();

        // A second name for a whole volume is often derived from the first, such as files-ro. So only a single slip counts there.
        var meant = others.Select(other => other.Name).FirstOrDefault(other => Misspelling.IsSlip(Name, other))
            ?? Misspelling.Nearest(Name, others.Where(other => other.Directory.Length > 0).Select(other => other.Name));
        if (meant is not null) throw Refuse($"{Kind} {Name} does not exist; did you mean {meant}?");
    }

    /// <exception cref="SettingException">The user did not agree.</exception>
    public void Confirm(TextReader input, TextWriter output)
    {
        var volume = Volume ?? GatewayOptions.FirstVolume;
        var question = $"Add a new {Kind} {Name}, with access to the whole volume {volume}?";
        if (!Consent.Ask(question, input, output)) throw Refuse("nothing was changed.");
    }

    private static void Check(string kind, string name, JsonObject fields, IEnumerable<(string, string, string)> existing)
    {
        if (!fields.ContainsKey("directory")) new WholeVolumeGuard(kind, name, (string?)fields["volume"]).RefuseTypo(existing);
    }

    // Names that differ only in their numbers are a series, not typos.
    private bool IsOfSeries(string other) => other.Where(char.IsLetter).SequenceEqual(Name.Where(char.IsLetter))
        && !other.Where(char.IsDigit).SequenceEqual(Name.Where(char.IsDigit));

    private SettingException Refuse(string reason) =>
        new($"{reason} To add a new {Kind}, specify its directory with --directory (/ for the whole volume)", ErrorCode.NotFound);
}
