using Microsoft.Playwright;

namespace Gateway.Lab.Browser;

/// <summary>Debian's Chromium in the network of a lab.</summary>
internal sealed class LabBrowser(IPlaywright playwright, IBrowser browser) : IAsyncDisposable
{
    private const int WaitMilliseconds = 40_000;

    public static async Task<LabBrowser> StartAsync(LabNetwork network, LabDirectory directory)
    {
        var starter = directory["chromium"];
        await File.WriteAllTextAsync(starter, $"#!/bin/sh\nexec {string.Join(' ', network.Prefix)} env LANG=C.UTF-8 chromium \"$@\"\n");
        File.SetUnixFileMode(starter, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Microsoft.Playwright.Assertions.SetDefaultExpectTimeout(WaitMilliseconds);
        var playwright = await Playwright.CreateAsync();
        return new LabBrowser(playwright, await playwright.Chromium.LaunchAsync(new() { ExecutablePath = starter, Args = ["--no-proxy-server"] }));
    }

    /// <summary>A page of a new visitor, who has accepted the gateways' certificates.</summary>
    public async Task<ConsolePage> OpenAsync(string address, string? userAgent = null)
    {
        var context = await browser.NewContextAsync(new()
        {
            IgnoreHTTPSErrors = true,
            UserAgent = userAgent,
            Locale = "en-GB",
            TimezoneId = "UTC",
            ViewportSize = new() { Width = ConsolePage.Wide, Height = 800 },
            Permissions = ["clipboard-read", "clipboard-write"],
        });
        context.SetDefaultTimeout(WaitMilliseconds);
        var page = new ConsolePage(await context.NewPageAsync(), new Uri(address).Host);
        await page.Page.GotoAsync(address);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }
}
