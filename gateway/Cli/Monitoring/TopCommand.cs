using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Api.Transport;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Telemetry.Metrics;
using Spectre.Console;

namespace Gateway.Cli.Monitoring;

/// <summary>The command <c>top</c>.</summary>
internal static class TopCommand
{
    private const int ClientsShown = 15;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    public static Command Top(Verbs verbs) =>
        verbs.Make("top", "Show rates, latency and the busiest clients; live on a terminal, once in a pipe", [verbs.Json], RunAsync);

    private static async Task RunAsync(Invocation run)
    {
        var (console, time) = (Terminal.Open(Console.IsOutputRedirected, Console.Out), TimeProvider.System);
        var (clients, second) = (await ListClientsAsync(run), 0L);
        do
        {
            var (before, began) = (clients.ToDictionary(client => client.Id, client => client.Requests), time.GetTimestamp());
            await Task.Delay(Period, run.Stop);
            var health = (await run.AskAsync<Overview>($"GET overview")).Health;

            // The newest second may still lack the part of another gateway.
            var load = (await run.AskAsync<Gathered<LoadSample>>($"GET load?after={second - 1}")).Items.SkipLast(1).LastOrDefault();
            (clients, second) = (await ListClientsAsync(run), load.Second);
            var seconds = time.GetElapsedTime(began).TotalSeconds;
            if (run.IsJson)
            {
                run.Report(new { Health = health, Load = load, Clients = clients });
                return;
            }

            var rows =
                from client in clients
                let rate = Math.Round(Math.Max(0, client.Requests - before.GetValueOrDefault(client.Id)) / seconds)
                orderby rate descending
                select new object[] { rate, client.Opens, client.Protocol, client.From, client.User };

            if (!Console.IsOutputRedirected) console.Clear();
            console.WriteLine(PlainText.Of($"{health.Summary}. {health.Reason}"));
            console.WriteLine($"{load.Requests:0} requests/s");
            console.WriteLine($"read {StatusTables.Size(load.ReadBytes)}/s, written {StatusTables.Size(load.WrittenBytes)}/s");
            console.WriteLine($"latency {load.TypicalWait:0.0} ms, slowest 1 % {load.SlowWait:0.0} ms\n");
            console.Write(TextTable.Filled("requests/s,opens,protocol,address,user", rows.Take(ClientsShown)));
        }
        while (!Console.IsOutputRedirected);
    }

    private static async Task<IReadOnlyList<ClientReport>> ListClientsAsync(Invocation run) =>
        (await run.AskAsync<Gathered<ClientReport>>($"GET clients")).Items;
}
