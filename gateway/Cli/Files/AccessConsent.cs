using System.Globalization;
using Gateway.Administration.Operations.Grants;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Security;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>Says whom a change gives access or takes it from, before it is made. It asks on a terminal; a script goes on.</summary>
internal static class AccessConsent
{
    /// <param name="isConfirmed">The user has said yes in advance.</param>
    /// <exception cref="SettingException">The user did not agree.</exception>
    public static async Task RequireAsync(Invocation run, FormattableString preview, object body, bool isConfirmed)
    {
        if (await TryAskAsync<AccessPreview>(run, preview, body) is not { } found) return;

        // The result names the restrictions too, so only a question needs them now.
        var asks = MayAsk(run, isConfirmed) && found.NeedsConsent;
        SharingText.Warn(found.Warnings);
        Tell(run, Describe(asks ? found : found with { Removed = [] }), asks);
    }

    /// <summary>For a change of the options of a share or an export. A script learns from the result what was removed.</summary>
    public static async Task RequireAsync<T>(Invocation run, FormattableString preview, object body, bool isConfirmed)
    {
        if (MayAsk(run, isConfirmed) && await TryAskAsync<SharingChange<T>>(run, preview, body) is { Removed: [_, ..] } found)
            Tell(run, Describe(new AccessPreview { Removed = found.Removed }), asks: true);
    }

    public static bool MayAsk(Invocation run, bool isConfirmed) => Consent.IsOnTerminal && !run.IsJson && !isConfirmed;

    /// <exception cref="SettingException">The user did not agree.</exception>
    public static void Tell(Invocation run, IEnumerable<string> lines, bool asks)
    {
        foreach (var line in lines) Console.Error.WriteLine(PlainText.Of(line));
        if (asks && !Consent.Ask("Continue?", run.Input, Console.Error)) throw new SettingException("nothing was changed");
    }

    public static IEnumerable<string> Describe(AccessPreview preview)
    {
        foreach (var share in preview.Shares) yield return $"This replaces the ACL of the share {share}.";
        foreach (var same in preview.Shifts.Where(one => one.To > one.From || !one.IsNamed).GroupBy(one => (one.From, one.To)))
            yield return $"{string.Join(", ", same.Select(one => one.Name))} will {Word(same.Key.From, same.Key.To)}.";
        foreach (var restriction in preview.Removed) yield return $"This removes {restriction}.";
        if (preview.OwnListCount > 0) yield return "These lose their own ACL, and open to all who are in the new one:";
        foreach (var path in preview.OwnLists) yield return $"  {path}";
        if (preview.OwnListCount - preview.OwnLists.Count is > 0 and var rest)
            yield return string.Create(CultureInfo.InvariantCulture, $"  and {rest:N0} more");
        if (!preview.IsComplete) yield return "The directory is too large to search to its end, so there may be more such files.";
    }

    private static string Word(AccessLevel from, AccessLevel to) => to switch
    {
        AccessLevel.Write => "be able to read and write",
        AccessLevel.Read => from == AccessLevel.Write ? "no longer be able to write" : "be able to read",
        _ => "lose access",
    };

    /// <summary>Null if the gateway is of an earlier version, which lacks the preview.</summary>
    public static async Task<T?> TryAskAsync<T>(Invocation run, FormattableString preview, object body)
        where T : class
    {
        try
        {
            return await run.AskAsync<T>(preview, body);
        }
        catch (OperationException error) when (error.Code == ErrorCode.Unsupported)
        {
            return null;
        }
    }
}
