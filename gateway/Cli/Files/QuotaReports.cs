using System.Globalization;
using Gateway.Administration.Api;
using Gateway.Administration.Operations.Quotas;
using Gateway.Cli.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cli.Files;

/// <summary>Prints <c>quota list</c> and <c>quota show</c>.</summary>
internal static class QuotaReports
{
    public static async Task ListAsync(Invocation run)
    {
        var list = await AskAsync(run);
        run.Print(list, "kind,name,used,soft,hard,files,soft,hard,grace ends", list.Items.Select(Row));
    }

    public static async Task ShowAsync(Invocation run, string kind, string name)
    {
        var listed = await FindListedNameAsync(run, kind, name);
        var quota = (await AskAsync(run)).Items.FirstOrDefault(one => ApiJson.NameOf(one.Kind) == kind && one.Name == listed)
            ?? throw new OperationException(ErrorCode.NotFound, $"{kind} '{name}' has no quota and no recorded usage");
        string[] titles = ["kind", "name", "used", "soft limit", "hard limit", "files", "soft file limit", "hard file limit", "grace ends"];
        run.PrintFields(quota, [.. titles.Zip(Row(quota))]);
    }

    private static async Task<QuotaList> AskAsync(Invocation run)
    {
        var list = await run.AskAsync<QuotaList>($"GET volumes/{run.Volume}/quotas");
        if (list.IsCounting) Console.Error.WriteLine("nasgate: the files are still being counted");
        return list;
    }

    // The list has a user or group under its name if it has one, and otherwise under its number.
    private static async Task<string> FindListedNameAsync(Invocation run, string kind, string name)
    {
        if (kind == "directory") return "/" + string.Join('/', name.Split('/', StringSplitOptions.RemoveEmptyEntries));
        if (kind == "group") return (await GroupCommands.FindAsync(run, name))?.Name ?? await FindInDomainAsync(run, name);

        var users = await new UserCalls(run).ListAsync();
        var user = users.Find(one => UserName.Comparer.Equals(one.Name, name))
            ?? users.Find(one => one.Uid.ToString(CultureInfo.InvariantCulture) == name);
        return user?.Name ?? (name == "0" ? UserSnapshot.RootName : await FindInDomainAsync(run, name));
    }

    private static async Task<string> FindInDomainAsync(Invocation run, string name)
    {
        try
        {
            return (await run.AskAsync<DomainAccount>($"GET domain/account?name={name}")).Name;
        }
        catch (OperationException error) when (error.Code is ErrorCode.NotFound or ErrorCode.Unsupported)
        {
            return name;
        }
    }

    private static object?[] Row(QuotaReport quota) =>
    [
        quota.Kind, quota.Name, quota.IsMissing ? "removed" : StatusTables.Size(quota.Bytes),
        Size(quota.Limits.SoftBytes), Size(quota.Limits.HardBytes),
        quota.Files, $"{quota.Limits.SoftFiles:#}", $"{quota.Limits.HardFiles:#}", quota.GraceEnds,
    ];

    private static string Size(long limit) => limit == 0 ? "" : StatusTables.Size(limit);
}
